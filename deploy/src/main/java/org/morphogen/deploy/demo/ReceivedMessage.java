package org.morphogen.deploy.demo;

import java.util.Comparator;
import java.util.HexFormat;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.WayKeys;

/**
 * What a shard node received for one lookup of the demo: the size of the message, and the beginning of its first key.
 *
 * @param party 0 or 1
 * @param node id of the node
 * @param table the table that the message asks for
 * @param messageBytes length of the message
 * @param keys number of DPF keys in the message
 * @param firstBytes start of the first key's root seed in hex; random bytes
 */
record ReceivedMessage(int party, String node, String table, int messageBytes, int keys, String firstBytes) {
    static final Comparator<ReceivedMessage> ORDER = Comparator.comparingInt(ReceivedMessage::party)
            .thenComparing(ReceivedMessage::node)
            .thenComparingInt(ReceivedMessage::messageBytes);

    private static final int SEED_OFFSET = 3;
    private static final int SHOWN_BYTES = 8;

    static ReceivedMessage of(int party, String node, QueryRequest request) {
        int keys =
                request.getWaysList().stream().mapToInt(WayKeys::getKeysCount).sum();
        byte[] key = request.getWays(0).getKeys(0).toByteArray();
        String shown = HexFormat.of().formatHex(key, SEED_OFFSET, SEED_OFFSET + SHOWN_BYTES);
        return new ReceivedMessage(party, node, request.getTable(), request.getSerializedSize(), keys, shown);
    }

    /** Returns this message without the random bytes. The result must be the same whichever account is looked up. */
    ReceivedMessage shape() {
        return new ReceivedMessage(party, node, table, messageBytes, keys, "");
    }
}
