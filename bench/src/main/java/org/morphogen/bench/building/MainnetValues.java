package org.morphogen.bench.building;

import java.math.BigInteger;
import java.util.SplittableRandom;

/** Makes random values whose lengths are distributed as on Ethereum's mainnet. */
public final class MainnetValues {
    private MainnetValues() {}

    /** Returns a nonce; a third of all accounts have never sent anything. */
    public static long nonce(SplittableRandom random) {
        return random.nextInt(3) == 0 ? 0 : 1L << random.nextInt(10);
    }

    /** Returns a balance; half of all accounts hold no ether. */
    public static BigInteger balance(SplittableRandom random) {
        byte[] balance = new byte[random.nextBoolean() ? 0 : random.nextInt(5, 10)];
        random.nextBytes(balance);
        return new BigInteger(1, balance);
    }

    /** Returns a slot's word without leading zeros; it is never zero. */
    public static byte[] word(SplittableRandom random) {
        byte[] word = new byte[wordBytes(random.nextInt(100))];
        random.nextBytes(word);
        word[0] = (byte) Math.max(1, word[0] & 0x7f);
        return word;
    }

    /** Returns the length of a word: flags, amounts, addresses, hashes and short numbers, 12 bytes on average. */
    private static int wordBytes(int percent) {
        return percent < 30 ? 1 : percent < 55 ? 9 : percent < 78 ? 20 : percent < 91 ? 32 : 4;
    }
}
