package org.morphogen.coordinator.feed.trace;

import java.math.BigInteger;
import java.util.Map;
import java.util.Optional;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.StorageWords;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.AccountLeaf;

/**
 * What the diff of a transaction contains about an account before the transaction (the pre side) or after it (the post
 * side). Fields that the diff leaves out are empty.
 *
 * @param storage the changed storage slots; a zero word means the same as a missing slot
 */
record PartialAccount(
        Optional<BigInteger> balance, Optional<Long> nonce, Optional<AccountCode> code, Map<Bytes32, Bytes32> storage) {
    PartialAccount {
        storage = Map.copyOf(storage);
    }

    /** Returns a copy of {@code base} in which the fields that the diff contains are replaced. */
    AccountValue over(AccountValue base) {
        return new AccountValue(
                balance.orElse(base.balance()),
                nonce.orElse(base.nonce()),
                code.map(AccountCode::hash).orElse(base.codeHash()));
    }

    /**
     * Returns the account's whole value before the transaction. Call this for the pre side only, where a missing field
     * means zero.
     */
    AccountValue whole() {
        AccountValue value = over(AccountValue.NONE);
        return StorageWords.isZero(value.codeHash())
                ? new AccountValue(value.balance(), value.nonce(), AccountLeaf.NO_CODE)
                : value;
    }

    /** Whether a code hash of zero on the post side marks the account as deleted, as some execution clients do. */
    boolean marksDeleted() {
        return code.map(AccountCode::hash).filter(StorageWords::isZero).isPresent();
    }

    /** Whether the post side has that mark and nothing else. */
    boolean onlyMarksDeleted() {
        return marksDeleted() && balance.isEmpty() && nonce.isEmpty() && storage.isEmpty();
    }

    /**
     * Whether the diff does not determine the account's code after the transaction. Call this for the post side. Code
     * that is left out there is normally unchanged, but some execution clients also leave out code that was removed.
     * Only a delegation (EIP-7702) can be removed, and that increases the nonce.
     */
    boolean isCodeUnknown(PartialAccount pre) {
        return code.isEmpty()
                && nonce.isPresent()
                && pre.code.filter(AccountCode::mayDelegate).isPresent();
    }
}
