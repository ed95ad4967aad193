package org.morphogen.addressing;

import com.google.common.math.BigIntegerMath;
import com.google.common.math.IntMath;
import java.math.BigInteger;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A batch code in which several keys, a fold, are scanned as one. A node adds each stripe's sum to the fold's answer j rotated
 * by j times the stripe's number. The answers are thus the syndromes of a Blaum-Roth array code, from which
 * {@link FoldDecoder} gets rows of different stripes. Key i is number {@code i / folds} of fold {@code i % folds}.
 */
public record Folds(int folds, int keys, int rowBytes) implements BatchCode {
    public static final int MAX_KEYS = 32;
    /** Every key is still expanded for every row, which with narrower rows would cost more than a fold is charged for. */
    public static final int MIN_ROW_BYTES = 2048;

    /** In a burst, a misfit can add a wave, which would tell the parties some bits of an address. */
    private static final int MESSAGES_PER_MISFIT = 100_000_000;

    private static final int COVER_MESSAGES_PER_MISFIT = 25;

    public Folds {
        if (!arePossible(folds, keys, rowBytes)) {
            throw new IllegalArgumentException("folds: " + folds + " for " + keys + " keys of " + rowBytes + " bytes");
        }
    }

    public static boolean arePossible(int folds, int keys, int rowBytes) {
        return folds >= 1 && folds <= keys && keys <= MAX_KEYS && rowBytes >= MIN_ROW_BYTES;
    }

    /** Returns the fewest folds with which a misfit is rarer than 10^-8; empty if lanes or plain keys cost no more. */
    public static Optional<Folds> of(int lookups, long rowsPerWay, int rowBytes) {
        return fewest(lookups, rowsPerWay, rowBytes, MESSAGES_PER_MISFIT);
    }

    /** Like {@link #of} with a bound of 0.04, for cover traffic, where a misfit changes nothing that a party sees. */
    public static Optional<Folds> forCover(int lookups, long rowsPerWay, int rowBytes) {
        return fewest(lookups, rowsPerWay, rowBytes, COVER_MESSAGES_PER_MISFIT);
    }

    private static Optional<Folds> fewest(int lookups, long rowsPerWay, int rowBytes, int messagesPerMisfit) {
        long whole = rowsPerWay / Lanes.stripeRows(rowBytes);
        // Stripes whose numbers are equal modulo an answer's length count as one. The last stripe may be partial.
        long stripes = whole / (whole / answerBytes(rowBytes) + 1);
        if (!arePossible(1, lookups, rowBytes) || stripes < lookups) {
            return Optional.empty();
        }
        int otherwise = LaneChoice.of(lookups, rowsPerWay, rowBytes)
                .map(LaneChoice::lanes)
                .orElse(lookups);
        return IntStream.range(1, otherwise)
                .filter(folds -> BigIntegerMath.binomial(lookups, folds + 1)
                                .multiply(BigInteger.valueOf(messagesPerMisfit))
                                .compareTo(BigInteger.valueOf(stripes).pow(folds))
                        < 0)
                .mapToObj(folds -> new Folds(folds, lookups, rowBytes))
                .findFirst();
    }

    @Override
    public int keysPerRow() {
        return folds;
    }

    /** Returns the length of each key's answer: the next prime after a row's. */
    public int answerBytes() {
        return answerBytes(rowBytes);
    }

    private static int answerBytes(int rowBytes) {
        int bytes = rowBytes + 1;
        while (!IntMath.isPrime(bytes)) {
            bytes++;
        }
        return bytes;
    }

    /** Returns by how many bytes a row is rotated in its fold's answer 1. The rows of a fold must differ in this. */
    public int rotationOf(long row) {
        return (int) (row / Lanes.stripeRows(rowBytes) % answerBytes());
    }
}
