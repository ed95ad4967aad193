package org.morphogen.hash;

import static jdk.incubator.vector.VectorOperators.AND_NOT;
import static jdk.incubator.vector.VectorOperators.ROL;
import static jdk.incubator.vector.VectorOperators.XOR;

import java.util.Arrays;
import jdk.incubator.vector.LongVector;
import jdk.incubator.vector.VectorSpecies;

/**
 * Computes several {@link Keccak256} hashes at a time, each in its own place of the processor's vector registers. Needs
 * the module {@code jdk.incubator.vector}, and is very slow until the JVM's second compiler has seen it. Not thread-safe.
 */
public final class ManyKeccak256 {
    private static final VectorSpecies<Long> SPECIES = LongVector.SPECIES_PREFERRED;
    /** The number of hashes that are computed at a time. */
    public static final int AT_A_TIME = SPECIES.length();

    private static final int LEAST_WORTHWHILE = 4;
    private static final int IDLE = -1;

    /**
     * Lane i of the hash in place p is word i * {@link #AT_A_TIME} + p. Vectors passed to helper methods would be
     * allocated on the heap, so the state lies in arrays.
     */
    private final long[] lanes = new long[Keccak256.LANES * AT_A_TIME];

    private final long[] others = new long[lanes.length];

    /** For each place, the part that is hashed there, or {@link #IDLE}. */
    private final int[] partIn = new int[AT_A_TIME];
    /** For each place, where the next block of its part starts. */
    private final int[] blockAt = new int[AT_A_TIME];

    /** Returns whether this processor's vectors are wide enough to be faster than one hash after the other. */
    public static boolean isWorthwhile() {
        return AT_A_TIME >= LEAST_WORTHWHILE;
    }

    /**
     * Writes hashes of parts of {@code memory} into the same array. A place whose part has ended takes the next one, so
     * short parts do not wait for long ones. No part may contain the hash of another.
     *
     * @param parts where the parts start and end, one after the other
     * @param hashes where the 32 bytes of each hash go
     * @param count how many parts there are
     */
    public void hash(byte[] memory, int[] parts, int[] hashes, int count) {
        Arrays.fill(partIn, IDLE);
        int begun = 0;
        for (int done = 0; done < count; done += writeEnded(memory, parts, hashes)) {
            for (int place = 0; place < AT_A_TIME; place++) {
                if (partIn[place] == IDLE && begun < count) {
                    begin(place, begun, parts[2 * begun]);
                    begun++;
                }
                if (partIn[place] != IDLE) {
                    absorb(memory, blockAt[place], parts[2 * partIn[place] + 1], place);
                    blockAt[place] += Keccak256.RATE_BYTES;
                }
            }
            for (int round = 0; round < Keccak256.ROUND_CONSTANTS.length; round += 2) {
                round(lanes, others, Keccak256.ROUND_CONSTANTS[round]);
                round(others, lanes, Keccak256.ROUND_CONSTANTS[round + 1]);
            }
        }
    }

    private void begin(int place, int part, int start) {
        partIn[place] = part;
        blockAt[place] = start;
        for (int i = 0; i < Keccak256.LANES; i++) {
            lanes[i * AT_A_TIME + place] = 0;
        }
    }

    /** Writes the hashes of the parts that have ended, frees their places, and returns how many they are. */
    private int writeEnded(byte[] memory, int[] parts, int[] hashes) {
        int ended = 0;
        for (int place = 0; place < AT_A_TIME; place++) {
            int part = partIn[place];
            if (part != IDLE && blockAt[place] > parts[2 * part + 1]) {
                write(place, memory, hashes[part]);
                partIn[place] = IDLE;
                ended++;
            }
        }
        return ended;
    }

    /** Adds a block of one part, with the padding if the part ends in it. */
    private void absorb(byte[] memory, int from, int end, int place) {
        int words = Math.min(end - from, Keccak256.RATE_BYTES) / Long.BYTES;
        for (int i = 0; i < words; i++) {
            lanes[i * AT_A_TIME + place] ^= Keccak256.word(memory, from + i * Long.BYTES);
        }
        if (end - from < Keccak256.RATE_BYTES) {
            int last = from + words * Long.BYTES;
            lanes[words * AT_A_TIME + place] ^= Keccak256.lastWord(memory, last, end - last);
            lanes[(Keccak256.RATE_BYTES / Long.BYTES - 1) * AT_A_TIME + place] ^= Keccak256.LAST_BIT;
        }
    }

    private void write(int place, byte[] into, int at) {
        for (int i = 0; i < Keccak256.HASH_BYTES / Long.BYTES; i++) {
            Keccak256.writeWord(lanes[i * AT_A_TIME + place], into, at + i * Long.BYTES);
        }
    }

    /**
     * Applies a round of Keccak-f[1600], as {@link Keccak256} has it. The round is written out: the compiler keeps vectors
     * in registers only within one method.
     */
    private static void round(long[] a, long[] to, long constant) {
        LongVector c0 = LongVector.fromArray(SPECIES, a, 0)
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 5 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 10 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 15 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 20 * AT_A_TIME));
        LongVector c1 = LongVector.fromArray(SPECIES, a, AT_A_TIME)
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 6 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 11 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 16 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 21 * AT_A_TIME));
        LongVector c2 = LongVector.fromArray(SPECIES, a, 2 * AT_A_TIME)
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 7 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 12 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 17 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 22 * AT_A_TIME));
        LongVector c3 = LongVector.fromArray(SPECIES, a, 3 * AT_A_TIME)
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 8 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 13 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 18 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 23 * AT_A_TIME));
        LongVector c4 = LongVector.fromArray(SPECIES, a, 4 * AT_A_TIME)
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 9 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 14 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 19 * AT_A_TIME))
                .lanewise(XOR, LongVector.fromArray(SPECIES, a, 24 * AT_A_TIME));
        LongVector d0 = c4.lanewise(XOR, c1.lanewise(ROL, 1));
        LongVector d1 = c0.lanewise(XOR, c2.lanewise(ROL, 1));
        LongVector d2 = c1.lanewise(XOR, c3.lanewise(ROL, 1));
        LongVector d3 = c2.lanewise(XOR, c4.lanewise(ROL, 1));
        LongVector d4 = c3.lanewise(XOR, c0.lanewise(ROL, 1));

        LongVector b0 = d0.lanewise(XOR, LongVector.fromArray(SPECIES, a, 0));
        LongVector b1 = d1.lanewise(XOR, LongVector.fromArray(SPECIES, a, 6 * AT_A_TIME))
                .lanewise(ROL, 44);
        LongVector b2 = d2.lanewise(XOR, LongVector.fromArray(SPECIES, a, 12 * AT_A_TIME))
                .lanewise(ROL, 43);
        LongVector b3 = d3.lanewise(XOR, LongVector.fromArray(SPECIES, a, 18 * AT_A_TIME))
                .lanewise(ROL, 21);
        LongVector b4 = d4.lanewise(XOR, LongVector.fromArray(SPECIES, a, 24 * AT_A_TIME))
                .lanewise(ROL, 14);
        b0.lanewise(XOR, b2.lanewise(AND_NOT, b1)).lanewise(XOR, constant).intoArray(to, 0);
        b1.lanewise(XOR, b3.lanewise(AND_NOT, b2)).intoArray(to, AT_A_TIME);
        b2.lanewise(XOR, b4.lanewise(AND_NOT, b3)).intoArray(to, 2 * AT_A_TIME);
        b3.lanewise(XOR, b0.lanewise(AND_NOT, b4)).intoArray(to, 3 * AT_A_TIME);
        b4.lanewise(XOR, b1.lanewise(AND_NOT, b0)).intoArray(to, 4 * AT_A_TIME);

        b0 = d3.lanewise(XOR, LongVector.fromArray(SPECIES, a, 3 * AT_A_TIME)).lanewise(ROL, 28);
        b1 = d4.lanewise(XOR, LongVector.fromArray(SPECIES, a, 9 * AT_A_TIME)).lanewise(ROL, 20);
        b2 = d0.lanewise(XOR, LongVector.fromArray(SPECIES, a, 10 * AT_A_TIME)).lanewise(ROL, 3);
        b3 = d1.lanewise(XOR, LongVector.fromArray(SPECIES, a, 16 * AT_A_TIME)).lanewise(ROL, 45);
        b4 = d2.lanewise(XOR, LongVector.fromArray(SPECIES, a, 22 * AT_A_TIME)).lanewise(ROL, 61);
        b0.lanewise(XOR, b2.lanewise(AND_NOT, b1)).intoArray(to, 5 * AT_A_TIME);
        b1.lanewise(XOR, b3.lanewise(AND_NOT, b2)).intoArray(to, 6 * AT_A_TIME);
        b2.lanewise(XOR, b4.lanewise(AND_NOT, b3)).intoArray(to, 7 * AT_A_TIME);
        b3.lanewise(XOR, b0.lanewise(AND_NOT, b4)).intoArray(to, 8 * AT_A_TIME);
        b4.lanewise(XOR, b1.lanewise(AND_NOT, b0)).intoArray(to, 9 * AT_A_TIME);

        b0 = d1.lanewise(XOR, LongVector.fromArray(SPECIES, a, AT_A_TIME)).lanewise(ROL, 1);
        b1 = d2.lanewise(XOR, LongVector.fromArray(SPECIES, a, 7 * AT_A_TIME)).lanewise(ROL, 6);
        b2 = d3.lanewise(XOR, LongVector.fromArray(SPECIES, a, 13 * AT_A_TIME)).lanewise(ROL, 25);
        b3 = d4.lanewise(XOR, LongVector.fromArray(SPECIES, a, 19 * AT_A_TIME)).lanewise(ROL, 8);
        b4 = d0.lanewise(XOR, LongVector.fromArray(SPECIES, a, 20 * AT_A_TIME)).lanewise(ROL, 18);
        b0.lanewise(XOR, b2.lanewise(AND_NOT, b1)).intoArray(to, 10 * AT_A_TIME);
        b1.lanewise(XOR, b3.lanewise(AND_NOT, b2)).intoArray(to, 11 * AT_A_TIME);
        b2.lanewise(XOR, b4.lanewise(AND_NOT, b3)).intoArray(to, 12 * AT_A_TIME);
        b3.lanewise(XOR, b0.lanewise(AND_NOT, b4)).intoArray(to, 13 * AT_A_TIME);
        b4.lanewise(XOR, b1.lanewise(AND_NOT, b0)).intoArray(to, 14 * AT_A_TIME);

        b0 = d4.lanewise(XOR, LongVector.fromArray(SPECIES, a, 4 * AT_A_TIME)).lanewise(ROL, 27);
        b1 = d0.lanewise(XOR, LongVector.fromArray(SPECIES, a, 5 * AT_A_TIME)).lanewise(ROL, 36);
        b2 = d1.lanewise(XOR, LongVector.fromArray(SPECIES, a, 11 * AT_A_TIME)).lanewise(ROL, 10);
        b3 = d2.lanewise(XOR, LongVector.fromArray(SPECIES, a, 17 * AT_A_TIME)).lanewise(ROL, 15);
        b4 = d3.lanewise(XOR, LongVector.fromArray(SPECIES, a, 23 * AT_A_TIME)).lanewise(ROL, 56);
        b0.lanewise(XOR, b2.lanewise(AND_NOT, b1)).intoArray(to, 15 * AT_A_TIME);
        b1.lanewise(XOR, b3.lanewise(AND_NOT, b2)).intoArray(to, 16 * AT_A_TIME);
        b2.lanewise(XOR, b4.lanewise(AND_NOT, b3)).intoArray(to, 17 * AT_A_TIME);
        b3.lanewise(XOR, b0.lanewise(AND_NOT, b4)).intoArray(to, 18 * AT_A_TIME);
        b4.lanewise(XOR, b1.lanewise(AND_NOT, b0)).intoArray(to, 19 * AT_A_TIME);

        b0 = d2.lanewise(XOR, LongVector.fromArray(SPECIES, a, 2 * AT_A_TIME)).lanewise(ROL, 62);
        b1 = d3.lanewise(XOR, LongVector.fromArray(SPECIES, a, 8 * AT_A_TIME)).lanewise(ROL, 55);
        b2 = d4.lanewise(XOR, LongVector.fromArray(SPECIES, a, 14 * AT_A_TIME)).lanewise(ROL, 39);
        b3 = d0.lanewise(XOR, LongVector.fromArray(SPECIES, a, 15 * AT_A_TIME)).lanewise(ROL, 41);
        b4 = d1.lanewise(XOR, LongVector.fromArray(SPECIES, a, 21 * AT_A_TIME)).lanewise(ROL, 2);
        b0.lanewise(XOR, b2.lanewise(AND_NOT, b1)).intoArray(to, 20 * AT_A_TIME);
        b1.lanewise(XOR, b3.lanewise(AND_NOT, b2)).intoArray(to, 21 * AT_A_TIME);
        b2.lanewise(XOR, b4.lanewise(AND_NOT, b3)).intoArray(to, 22 * AT_A_TIME);
        b3.lanewise(XOR, b0.lanewise(AND_NOT, b4)).intoArray(to, 23 * AT_A_TIME);
        b4.lanewise(XOR, b1.lanewise(AND_NOT, b0)).intoArray(to, 24 * AT_A_TIME);
    }
}
