package org.morphogen.coordinator.feed.account;

import java.math.BigInteger;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.AccountLeaf;

/**
 * An Ethereum account without its storage.
 *
 * @param balance in wei, 0 to 2^256 - 1
 * @param nonce unsigned 64 bits
 * @param codeHash hash of the account's code; {@link AccountLeaf#NO_CODE} for an account without code
 */
public record AccountValue(BigInteger balance, long nonce, Bytes32 codeHash) {
    /** The value that stands for an account that does not exist. */
    public static final AccountValue NONE = new AccountValue(BigInteger.ZERO, 0, AccountLeaf.NO_CODE);

    private static final int BALANCE_BITS = 256;

    public AccountValue {
        if (balance.signum() < 0 || balance.bitLength() > BALANCE_BITS) {
            throw FailureReason.REQUEST_INVALID.because("balance: must be 0 to 2^" + BALANCE_BITS + " - 1");
        }
    }

    public boolean hasCode() {
        return !codeHash.equals(AccountLeaf.NO_CODE);
    }
}
