package org.morphogen.hash;

import static org.morphogen.hash.Keccak256.RATE_BYTES;

/** The state of Keccak-256 after a prefix, so that messages which share it hash it once. Immutable. */
public final class KeccakPrefix {
    public static final KeccakPrefix EMPTY = new KeccakPrefix(new long[Keccak256.LANES], 0);

    private final long[] lanes;
    private final int bytesInBlock;

    private KeccakPrefix(long[] lanes, int bytesInBlock) {
        this.lanes = lanes;
        this.bytesInBlock = bytesInBlock;
    }

    public KeccakPrefix append(byte[] data) {
        long[] next = lanes.clone();
        int at = bytesInBlock;
        for (byte value : data) {
            absorb(next, at++, value);
            if (at == RATE_BYTES) {
                Keccak256.permute(next);
                at = 0;
            }
        }
        return new KeccakPrefix(next, at);
    }

    /** Returns the hash of the prefix itself. */
    public Bytes32 hash() {
        long[] padded = lanes.clone();
        absorb(padded, bytesInBlock, (byte) 1);
        padded[RATE_BYTES / Long.BYTES - 1] ^= Keccak256.LAST_BIT;
        Keccak256.permute(padded);
        byte[] hash = new byte[Keccak256.HASH_BYTES];
        for (int i = 0; i < hash.length / Long.BYTES; i++) {
            Keccak256.writeWord(padded[i], hash, i * Long.BYTES);
        }
        return Bytes32.of(hash);
    }

    private static void absorb(long[] lanes, int at, byte value) {
        lanes[at / Long.BYTES] ^= (value & 0xffL) << (Byte.SIZE * (at % Long.BYTES));
    }
}
