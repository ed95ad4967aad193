package org.morphogen.client.tokens;

import java.math.BigInteger;
import org.morphogen.client.lookup.Address;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/**
 * Where a token's contract keeps balances: in a mapping, which stands at a storage slot of its own. A balance's slot is the
 * hash of the holder and that slot.
 *
 * @param slot number of the mapping's slot
 * @param language decides which of the two comes first
 * @param bits how many of a word's lowest bits are the balance, from 1 to 256. USDC has 255: the highest marks a frozen account.
 */
public record BalanceMapping(long slot, Language language, int bits) {
    /** The width of a balance that fills its word, as most do. */
    public static final int WORD_BITS = 256;

    /** The languages that contracts are written in. */
    public enum Language {
        /** The holder comes first. */
        SOLIDITY,
        /** The mapping's slot comes first. */
        VYPER
    }

    public BalanceMapping {
        if (slot < 0) {
            throw new IllegalArgumentException("slot: must not be negative");
        }
        if (bits < 1 || bits > WORD_BITS) {
            throw new IllegalArgumentException("bits: must be from 1 to " + WORD_BITS);
        }
    }

    /** Describes balances that fill their words. */
    public BalanceMapping(long slot, Language language) {
        this(slot, language, WORD_BITS);
    }

    /** Returns the balance in the value of a holder's slot. Secret. */
    public BigInteger balanceIn(Bytes32 word) {
        return new BigInteger(1, word.bytes()).mod(BigInteger.TWO.pow(bits));
    }

    /** Returns the slot that has a holder's balance. Secret. */
    public Bytes32 slotOf(Address holder) {
        return slotOf(holder.secretWord());
    }

    /** Returns the slot that has the entry for any word. Secret. */
    public Bytes32 slotOf(Bytes32 holder) {
        byte[] words = new byte[2 * Bytes32.LENGTH];
        boolean holderFirst = language == Language.SOLIDITY;
        holder.write(words, holderFirst ? 0 : Bytes32.LENGTH);
        int end = holderFirst ? words.length : Bytes32.LENGTH;
        for (int i = 1; i <= Long.BYTES; i++) {
            words[end - i] = (byte) (slot >>> (Byte.SIZE * (i - 1)));
        }
        return Keccak256.of(words);
    }
}
