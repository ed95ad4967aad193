package org.morphogen.coordinator.feed.block;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.Rlp;
import org.morphogen.rlp.RlpException;
import org.morphogen.rlp.RlpReader;
import org.morphogen.runtime.ethereum.HeaderFields;
import org.morphogen.runtime.ethereum.ListTrie;

/** The RLP of a block's header, whose hash is the block's. */
public final class HeaderRlp {
    static final String ACCESS_LIST_HASH = HeaderFields.ACCESS_LIST_HASH;
    static final List<String> FIELDS = HeaderFields.NAMES;

    private static final int FRONTIER_FIELDS = 15;

    private HeaderRlp() {}

    /** Whether these JSON fields are those of an Ethereum header, maybe of a fork that has more than we know. */
    public static boolean isHeader(Map<String, String> fields) {
        return fields.keySet().containsAll(FIELDS.subList(0, FRONTIER_FIELDS));
    }

    /** Encodes a header from its JSON fields; empty if the result does not have the block's hash. */
    public static Optional<ByteString> encode(Map<String, String> fields, Bytes32 blockHash) {
        List<byte[]> items = new ArrayList<>();
        try {
            for (String name : FIELDS) {
                @Nullable String text = fields.get(name);
                if (text != null) {
                    items.add(
                            HeaderFields.NUMBERS.contains(name)
                                    ? Rlp.number(JsonHex.word(name, text).bytes())
                                    : Rlp.string(JsonHex.bytes(name, text)));
                }
            }
        } catch (InvalidJsonException e) {
            return Optional.empty();
        }
        return Optional.of(ByteString.copyFrom(Rlp.list(items.toArray(byte[][]::new))))
                .filter(rlp -> RawBlock.hash(rlp).equals(blockHash));
    }

    /** Returns the number of a header's block; fails with RlpException if the header is malformed. */
    public static long number(ByteString header) {
        return at(header, "number").number();
    }

    /** Returns the timestamp of a header's block; fails likewise. */
    public static Instant time(ByteString header) {
        return Instant.ofEpochSecond(Math.clamp(at(header, "timestamp").number(), 0, Instant.MAX.getEpochSecond()));
    }

    /** Returns whether these are the receipts to which a header commits. */
    public static boolean commitsTo(ByteString header, List<byte[]> receipts) {
        return Arrays.equals(
                at(header, "receiptsRoot").string(), ListTrie.root(receipts).bytes());
    }

    private static RlpReader at(ByteString header, String field) {
        RlpReader fields = new RlpReader(header.toByteArray()).list();
        for (int before = FIELDS.indexOf(field); before > 0; before--) {
            fields.skip();
        }
        return fields;
    }

    /** Returns the hash of the block access list that a header states; empty before Amsterdam. */
    static Optional<Bytes32> accessListHash(ByteString header) {
        try {
            RlpReader fields = new RlpReader(header.toByteArray()).list();
            for (int before = FIELDS.indexOf(ACCESS_LIST_HASH); before > 0 && fields.hasNext(); before--) {
                fields.skip();
            }
            return fields.hasNext()
                    ? Optional.of(fields.string())
                            .filter(hash -> hash.length == Bytes32.LENGTH)
                            .map(Bytes32::of)
                    : Optional.empty();
        } catch (RlpException e) {
            return Optional.empty();
        }
    }
}
