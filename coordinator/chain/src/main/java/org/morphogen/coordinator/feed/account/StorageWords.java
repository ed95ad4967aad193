package org.morphogen.coordinator.feed.account;

import java.util.Arrays;
import java.util.Comparator;
import org.morphogen.hash.Bytes32;

/** Compares and creates 32-byte words, such as those in storage slots. */
public final class StorageWords {
    /** Orders 32-byte words as unsigned numbers. */
    public static final Comparator<Bytes32> ORDER = (a, b) -> Arrays.compareUnsigned(a.bytes(), b.bytes());

    private StorageWords() {}

    /** Returns the word that represents this number, which must not be negative. */
    public static Bytes32 of(long number) {
        return Bytes32.parse("%064x".formatted(number));
    }

    public static boolean isZero(Bytes32 word) {
        return word.equals(Bytes32.ZERO);
    }
}
