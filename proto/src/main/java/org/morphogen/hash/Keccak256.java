package org.morphogen.hash;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Computes Keccak-256 as Ethereum uses it: the Keccak team's submission of 2011, whose padding differs from that of
 * SHA3-256. An instance can compute any number of hashes and allocates nothing for them. It is not thread-safe: each
 * thread needs its own.
 */
public final class Keccak256 {
    /** Number of bytes in a hash. */
    public static final int HASH_BYTES = 32;

    static final int LANES = 25;
    static final int RATE_BYTES = 136;
    static final long LAST_BIT = 1L << 63;
    static final long[] ROUND_CONSTANTS = roundConstants();
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final long[] lanes = new long[LANES];

    /** Returns the hash of all the data. */
    public static Bytes32 of(byte[] data) {
        byte[] hash = new byte[HASH_BYTES];
        new Keccak256().hash(data, 0, data.length, hash, 0);
        return Bytes32.of(hash);
    }

    /**
     * Writes the hash of {@code length} bytes from {@code offset} on into the 32 bytes of {@code into} from
     * {@code at} on. Both arrays may be the same.
     */
    public void hash(byte[] data, int offset, int length, byte[] into, int at) {
        Arrays.fill(lanes, 0);
        int next = offset;
        int left = length;
        for (; left >= RATE_BYTES; left -= RATE_BYTES) {
            absorb(data, next, RATE_BYTES / Long.BYTES);
            permute(lanes);
            next += RATE_BYTES;
        }
        int words = left / Long.BYTES;
        absorb(data, next, words);
        lanes[words] ^= lastWord(data, next + words * Long.BYTES, left % Long.BYTES);
        lanes[RATE_BYTES / Long.BYTES - 1] ^= LAST_BIT;
        permute(lanes);
        for (int i = 0; i < HASH_BYTES / Long.BYTES; i++) {
            writeWord(lanes[i], into, at + i * Long.BYTES);
        }
    }

    private void absorb(byte[] data, int offset, int words) {
        for (int i = 0; i < words; i++) {
            lanes[i] ^= word(data, offset + i * Long.BYTES);
        }
    }

    static long word(byte[] data, int offset) {
        return (long) LONGS.get(data, offset);
    }

    static void writeWord(long word, byte[] into, int at) {
        LONGS.set(into, at, word);
    }

    /** Returns the last bytes of the data, fewer than eight, with the first bit of the padding behind them. */
    static long lastWord(byte[] data, int offset, int length) {
        int end = offset + length;
        if (length > 0 && end >= Long.BYTES) {
            long last = word(data, end - Long.BYTES) >>> (Byte.SIZE * (Long.BYTES - length));
            return last | (1L << (Byte.SIZE * length));
        }
        long word = 1;
        for (int i = length - 1; i >= 0; i--) {
            word = word << Byte.SIZE | (data[offset + i] & 0xff);
        }
        return word;
    }

    /** Returns the constants of the 24 rounds, which a shift register of 8 bits generates. */
    private static long[] roundConstants() {
        long[] constants = new long[24];
        int register = 1;
        for (int round = 0; round < constants.length; round++) {
            for (int i = 0; i < 7; i++) {
                constants[round] |= (long) (register & 1) << ((1 << i) - 1);
                register = (register << 1) ^ (register >> 7) * 0x171;
            }
        }
        return constants;
    }

    /**
     * Applies Keccak-f[1600]. Lane x, y of the specification is number x + 5 y here. All lanes are local variables, and
     * a round is written out: the compiler then keeps most of them in registers.
     */
    static void permute(long[] lanes) {
        long a0 = lanes[0];
        long a1 = lanes[1];
        long a2 = lanes[2];
        long a3 = lanes[3];
        long a4 = lanes[4];
        long a5 = lanes[5];
        long a6 = lanes[6];
        long a7 = lanes[7];
        long a8 = lanes[8];
        long a9 = lanes[9];
        long a10 = lanes[10];
        long a11 = lanes[11];
        long a12 = lanes[12];
        long a13 = lanes[13];
        long a14 = lanes[14];
        long a15 = lanes[15];
        long a16 = lanes[16];
        long a17 = lanes[17];
        long a18 = lanes[18];
        long a19 = lanes[19];
        long a20 = lanes[20];
        long a21 = lanes[21];
        long a22 = lanes[22];
        long a23 = lanes[23];
        long a24 = lanes[24];
        for (long constant : ROUND_CONSTANTS) {
            long c0 = a0 ^ a5 ^ a10 ^ a15 ^ a20;
            long c1 = a1 ^ a6 ^ a11 ^ a16 ^ a21;
            long c2 = a2 ^ a7 ^ a12 ^ a17 ^ a22;
            long c3 = a3 ^ a8 ^ a13 ^ a18 ^ a23;
            long c4 = a4 ^ a9 ^ a14 ^ a19 ^ a24;
            long d0 = c4 ^ Long.rotateLeft(c1, 1);
            long d1 = c0 ^ Long.rotateLeft(c2, 1);
            long d2 = c1 ^ Long.rotateLeft(c3, 1);
            long d3 = c2 ^ Long.rotateLeft(c4, 1);
            long d4 = c3 ^ Long.rotateLeft(c0, 1);

            long b0 = a0 ^ d0;
            long b1 = Long.rotateLeft(a6 ^ d1, 44);
            long b2 = Long.rotateLeft(a12 ^ d2, 43);
            long b3 = Long.rotateLeft(a18 ^ d3, 21);
            long b4 = Long.rotateLeft(a24 ^ d4, 14);
            long e0 = b0 ^ (~b1 & b2) ^ constant;
            long e1 = b1 ^ (~b2 & b3);
            long e2 = b2 ^ (~b3 & b4);
            long e3 = b3 ^ (~b4 & b0);
            long e4 = b4 ^ (~b0 & b1);

            b0 = Long.rotateLeft(a3 ^ d3, 28);
            b1 = Long.rotateLeft(a9 ^ d4, 20);
            b2 = Long.rotateLeft(a10 ^ d0, 3);
            b3 = Long.rotateLeft(a16 ^ d1, 45);
            b4 = Long.rotateLeft(a22 ^ d2, 61);
            long e5 = b0 ^ (~b1 & b2);
            long e6 = b1 ^ (~b2 & b3);
            long e7 = b2 ^ (~b3 & b4);
            long e8 = b3 ^ (~b4 & b0);
            long e9 = b4 ^ (~b0 & b1);

            b0 = Long.rotateLeft(a1 ^ d1, 1);
            b1 = Long.rotateLeft(a7 ^ d2, 6);
            b2 = Long.rotateLeft(a13 ^ d3, 25);
            b3 = Long.rotateLeft(a19 ^ d4, 8);
            b4 = Long.rotateLeft(a20 ^ d0, 18);
            long e10 = b0 ^ (~b1 & b2);
            long e11 = b1 ^ (~b2 & b3);
            long e12 = b2 ^ (~b3 & b4);
            long e13 = b3 ^ (~b4 & b0);
            long e14 = b4 ^ (~b0 & b1);

            b0 = Long.rotateLeft(a4 ^ d4, 27);
            b1 = Long.rotateLeft(a5 ^ d0, 36);
            b2 = Long.rotateLeft(a11 ^ d1, 10);
            b3 = Long.rotateLeft(a17 ^ d2, 15);
            b4 = Long.rotateLeft(a23 ^ d3, 56);
            long e15 = b0 ^ (~b1 & b2);
            long e16 = b1 ^ (~b2 & b3);
            long e17 = b2 ^ (~b3 & b4);
            long e18 = b3 ^ (~b4 & b0);
            long e19 = b4 ^ (~b0 & b1);

            b0 = Long.rotateLeft(a2 ^ d2, 62);
            b1 = Long.rotateLeft(a8 ^ d3, 55);
            b2 = Long.rotateLeft(a14 ^ d4, 39);
            b3 = Long.rotateLeft(a15 ^ d0, 41);
            b4 = Long.rotateLeft(a21 ^ d1, 2);
            long e20 = b0 ^ (~b1 & b2);
            long e21 = b1 ^ (~b2 & b3);
            long e22 = b2 ^ (~b3 & b4);
            long e23 = b3 ^ (~b4 & b0);
            long e24 = b4 ^ (~b0 & b1);

            a0 = e0;
            a1 = e1;
            a2 = e2;
            a3 = e3;
            a4 = e4;
            a5 = e5;
            a6 = e6;
            a7 = e7;
            a8 = e8;
            a9 = e9;
            a10 = e10;
            a11 = e11;
            a12 = e12;
            a13 = e13;
            a14 = e14;
            a15 = e15;
            a16 = e16;
            a17 = e17;
            a18 = e18;
            a19 = e19;
            a20 = e20;
            a21 = e21;
            a22 = e22;
            a23 = e23;
            a24 = e24;
        }
        lanes[0] = a0;
        lanes[1] = a1;
        lanes[2] = a2;
        lanes[3] = a3;
        lanes[4] = a4;
        lanes[5] = a5;
        lanes[6] = a6;
        lanes[7] = a7;
        lanes[8] = a8;
        lanes[9] = a9;
        lanes[10] = a10;
        lanes[11] = a11;
        lanes[12] = a12;
        lanes[13] = a13;
        lanes[14] = a14;
        lanes[15] = a15;
        lanes[16] = a16;
        lanes[17] = a17;
        lanes[18] = a18;
        lanes[19] = a19;
        lanes[20] = a20;
        lanes[21] = a21;
        lanes[22] = a22;
        lanes[23] = a23;
        lanes[24] = a24;
    }
}
