package org.morphogen.addressing;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * Gets rows out of the answers to {@link Folds}. An answer is a polynomial with P bytes as coefficients, and rotating
 * multiplies it by a power of x. Modulo 1 + x + ... + x^(P-1), the answers of a fold are a Vandermonde system, which is
 * solved as by Björck and Pereyra ("Solution of Vandermonde Systems of Equations", 1970). The number of steps depends
 * on sizes alone.
 */
public final class FoldDecoder {
    private FoldDecoder() {}

    /**
     * Decodes one way's answers, and returns whether rows with zero padding give exactly these. The caller checks the seals.
     *
     * @param rows the row that each key selects
     * @param answers the XOR of all nodes' answers, key after key
     * @param into gets the rows, key after key
     */
    public static boolean decode(Folds folds, long[] rows, byte[] answers, byte[] into) {
        int length = folds.answerBytes();
        int wrongBits = 0;
        for (int fold = 0; fold < folds.folds(); fold++) {
            int[] keys = IntStream.iterate(fold, key -> key < folds.keys(), key -> key + folds.folds())
                    .toArray();
            byte[][] sums = Arrays.stream(keys)
                    .mapToObj(key -> Arrays.copyOfRange(answers, key * length, (key + 1) * length))
                    .toArray(byte[][]::new);
            int[] rotations =
                    Arrays.stream(keys).map(key -> folds.rotationOf(rows[key])).toArray();
            wrongBits |= decodeFold(sums, rotations, folds.rowBytes());
            for (int i = 0; i < keys.length; i++) {
                System.arraycopy(sums[i], 0, into, keys[i] * folds.rowBytes(), folds.rowBytes());
            }
        }
        return wrongBits == 0;
    }

    /** Replaces a fold's answers by its padded rows. Returns 0 unless padding or parity is wrong. */
    private static int decodeFold(byte[][] sums, int[] rotations, int rowBytes) {
        int[] parities = Arrays.stream(sums).mapToInt(FoldDecoder::parity).toArray();
        solve(sums, rotations);
        int wrongBits = 0;
        int parityOfRows = 0;
        for (byte[] row : sums) {
            // The solution is known up to one byte that is added in all places, and the padding shows which.
            byte added = row[row.length - 1];
            for (int i = 0; i < row.length; i++) {
                row[i] ^= added;
            }
            for (int i = rowBytes; i < row.length; i++) {
                wrongBits |= row[i] & 0xff;
            }
            parityOfRows ^= parity(row);
        }
        // A liar may add such a byte too. That changes no row, but the parity of its answer.
        for (int parity : parities) {
            wrongBits |= parity ^ parityOfRows;
        }
        return wrongBits;
    }

    /** Solves in place. On entry, sums[i] is the sum over all rows j of x^(i * rotations[j]) times row j. */
    private static void solve(byte[][] sums, int[] rotations) {
        int last = sums.length - 1;
        // Forward elimination: each step cancels its row from all later sums, which leaves a triangular system.
        for (int step = 0; step < last; step++) {
            for (int i = last; i > step; i--) {
                addRotated(sums[i], sums[i - 1], rotations[step]);
            }
        }
        // Back substitution: divide out the factors x^a + x^b that elimination introduced, and cancel the later
        // rows from each sum, until sums[i] is row i.
        for (int step = last - 1; step >= 0; step--) {
            for (int i = step + 1; i <= last; i++) {
                sums[i] = divided(sums[i], rotations[i], rotations[i - step - 1]);
                addRotated(sums[i - 1], sums[i], 0);
            }
        }
    }

    private static void addRotated(byte[] sum, byte[] term, int rotation) {
        for (int i = 0; i < term.length; i++) {
            sum[wrapped(i + rotation, term.length)] ^= term[i];
        }
    }

    /** Divides by x^a + x^b. Since the length is prime, steps of b - a visit every place. */
    private static byte[] divided(byte[] dividend, int a, int b) {
        int length = dividend.length;
        int parity = parity(dividend);
        int step = wrapped(b - a + length, length);
        byte[] quotient = new byte[length];
        int running = 0;
        for (int at = step; at != 0; at = wrapped(at + step, length)) {
            running ^= dividend[wrapped(at + a, length)] ^ parity;
            quotient[at] = (byte) running;
        }
        return quotient;
    }

    /** Reduces a place below twice the length, without a branch that secret stripes would decide. */
    private static int wrapped(int at, int length) {
        return at - (length & ((length - 1 - at) >> 31));
    }

    private static int parity(byte[] bytes) {
        int parity = 0;
        for (byte one : bytes) {
            parity ^= one;
        }
        return parity;
    }
}
