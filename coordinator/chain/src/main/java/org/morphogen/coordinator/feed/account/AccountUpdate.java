package org.morphogen.coordinator.feed.account;

import java.math.BigInteger;
import java.util.Optional;
import org.morphogen.hash.Bytes32;

/**
 * The fields of an account that a block access list gives new values. The others keep theirs, which the list does not tell.
 * An account that ends without nonce, balance and code does not exist (EIP-161).
 */
public record AccountUpdate(
        AccountAddress address, Optional<BigInteger> balance, Optional<Long> nonce, Optional<Bytes32> codeHash) {
    /** Returns the account after the block; either value is empty if the account does not exist. */
    public Optional<AccountValue> after(Optional<AccountValue> before) {
        AccountValue old = before.orElse(AccountValue.NONE);
        return Optional.of(new AccountValue(
                        balance.orElse(old.balance()), nonce.orElse(old.nonce()), codeHash.orElse(old.codeHash())))
                .filter(value -> !value.equals(AccountValue.NONE));
    }
}
