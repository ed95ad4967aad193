package org.morphogen.client.proof;

import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.RlpException;
import org.morphogen.rlp.RlpReader;
import org.morphogen.snapshot.BlockInfo;

/** A block's header: the RLP whose Keccak-256 is the block's hash. Immutable. */
public final class BlockHeader {
    private static final int MAX_BYTES = 16 << 10;
    private static final int PARENT_HASH = 0;
    private static final int STATE_ROOT = 3;
    private static final int NUMBER = 8;
    private static final int GAS_USED = 10;
    private static final int TIMESTAMP = 11;
    private static final int ACCESS_LIST_HASH = 21;
    private static final int FRONTIER_FIELDS = 15;

    private final byte[] rlp;
    private final BlockInfo block;
    private final Bytes32 parentHash;
    private final Instant time;

    private BlockHeader(byte[] rlp) {
        this.rlp = rlp;
        List<byte[]> fields = fields();
        if (fields.size() < FRONTIER_FIELDS) {
            throw new IllegalArgumentException("too few fields");
        }
        this.block = new BlockInfo(number(fields.get(NUMBER)), Keccak256.of(rlp), Bytes32.of(fields.get(STATE_ROOT)));
        this.parentHash = Bytes32.of(fields.get(PARENT_HASH));
        this.time = Instant.ofEpochSecond(number(fields.get(TIMESTAMP)));
    }

    /** Reads a header of any fork; empty if the bytes are none. */
    public static Optional<BlockHeader> parse(byte[] rlp) {
        try {
            return rlp.length > MAX_BYTES ? Optional.empty() : Optional.of(new BlockHeader(rlp.clone()));
        } catch (RlpException | IllegalArgumentException | ArithmeticException | DateTimeException e) {
            return Optional.empty();
        }
    }

    private static long number(byte[] field) {
        return new BigInteger(1, field).longValueExact();
    }

    /** Returns the block's number, hash and state root. */
    public BlockInfo block() {
        return block;
    }

    /** Returns the hash of the block before. */
    public Bytes32 parentHash() {
        return parentHash;
    }

    /** Returns the block's timestamp. */
    public Instant time() {
        return time;
    }

    /** Returns the gas that the block's transactions have used. */
    public BigInteger gasUsed() {
        return new BigInteger(1, fields().get(GAS_USED));
    }

    /** Returns the Keccak-256 of the block's access list (EIP-7928); empty before Amsterdam. */
    public Optional<Bytes32> accessListHash() {
        return fields().stream()
                .skip(ACCESS_LIST_HASH)
                .findFirst()
                .filter(field -> field.length == Bytes32.LENGTH)
                .map(Bytes32::of);
    }

    /** Returns the bytes of each field, in Ethereum's order; later forks have more. */
    public List<byte[]> fields() {
        RlpReader whole = new RlpReader(rlp);
        RlpReader reader = whole.list();
        whole.expectEnd();
        List<byte[]> fields = new ArrayList<>();
        while (reader.hasNext()) {
            fields.add(reader.string());
        }
        return fields;
    }

    /** Returns a copy of the RLP. */
    public byte[] rlp() {
        return rlp.clone();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof BlockHeader header && block.equals(header.block);
    }

    @Override
    public int hashCode() {
        return block.hashCode();
    }

    @Override
    public String toString() {
        return "BlockHeader[" + block + "]";
    }
}
