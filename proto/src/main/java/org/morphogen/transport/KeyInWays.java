package org.morphogen.transport;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.PlainEntry;
import org.morphogen.row.BytesN;

/**
 * A key of a plain read. Requests have them front-coded, since a contract's pieces and a code's pages differ only at the end.
 *
 * @param ways bit j is set if the node is to look in way j
 */
public record KeyInWays(ByteString key, int ways) {
    public static List<PlainEntry> encode(List<KeyInWays> keys) {
        List<PlainEntry> entries = new ArrayList<>();
        ByteString before = ByteString.EMPTY;
        for (KeyInWays one : keys) {
            int shared = sharedBytes(before, one.key);
            entries.add(PlainEntry.newBuilder()
                    .setShared(shared)
                    .setSuffix(one.key.substring(shared))
                    .setWays(one.ways)
                    .build());
            before = one.key;
        }
        return entries;
    }

    /** Fails with REQUEST_INVALID for a key that no table can have. */
    public static List<KeyInWays> decode(List<PlainEntry> entries) {
        List<KeyInWays> keys = new ArrayList<>();
        ByteString key = ByteString.EMPTY;
        for (PlainEntry entry : entries) {
            if (Integer.compareUnsigned(entry.getShared(), key.size()) > 0) {
                throw FailureReason.REQUEST_INVALID.because("shared: exceeds the length of the previous key.");
            }
            key = key.substring(0, entry.getShared()).concat(entry.getSuffix());
            if (key.isEmpty() || key.size() > BytesN.MAX_KEY_BYTES) {
                throw FailureReason.REQUEST_INVALID.because("keys: must have 1 to " + BytesN.MAX_KEY_BYTES + " bytes.");
            }
            keys.add(new KeyInWays(key, entry.getWays()));
        }
        return keys;
    }

    /** Returns whether the node is to look in this way. */
    public boolean has(int way) {
        return way < Integer.SIZE && (ways >>> way & 1) == 1;
    }

    private static int sharedBytes(ByteString one, ByteString other) {
        int shared = 0;
        while (shared < Math.min(one.size(), other.size()) && one.byteAt(shared) == other.byteAt(shared)) {
            shared++;
        }
        return shared;
    }
}
