package org.morphogen.coordinator.feed.trace;

import java.math.BigInteger;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountChange;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.StorageWords;
import org.morphogen.hash.Bytes32;

/**
 * The state of one account while the diffs of a block's transactions are applied to it, one after the other. Not
 * thread-safe.
 */
final class AccountState {
    private AccountValue value = AccountValue.NONE;
    private final SortedMap<Bytes32, Optional<Bytes32>> slots = new TreeMap<>(StorageWords.ORDER);
    /**
     * Whether the last applied diff leaves the account's value open. The next diff settles it, because each diff
     * contains the whole value before its transaction.
     */
    private boolean valueUnknown;
    /**
     * Whether a diff reported the account as deleted. Execution clients report that in different ways, so the diffs do
     * not determine the account's storage slots then.
     */
    private boolean slotsUnknown;
    /**
     * Whether the last diff reported the account as deleted. What is seen of the account next tells whether that is
     * true: execution clients also report accounts that ran SELFDESTRUCT and live on (EIP-6780).
     */
    private boolean seemsDeleted;
    /** Whether the account was deleted, so that it lost the slots that it had before the block. */
    private boolean wasDeleted;

    private boolean resolved;

    /** The nonce before the first diff. */
    private OptionalLong firstNonce = OptionalLong.empty();

    private boolean created;
    private boolean codeUntold;

    /**
     * Applies what a transaction's diff contains about this account. {@code post} is null if the transaction deleted
     * the account, or if the execution client assumes so: clients that do not know EIP-6780 leave out every account
     * that ran SELFDESTRUCT.
     */
    void apply(@Nullable PartialAccount pre, @Nullable PartialAccount post) {
        AccountValue before = pre == null ? AccountValue.NONE : pre.whole();
        firstNonce = OptionalLong.of(firstNonce.orElse(before.nonce()));
        checkDeletion(before);
        if (pre == null && post != null && post.onlyMarksDeleted()) {
            // This is how geth lists each absent account that a transaction accessed.
            value = AccountValue.NONE;
            valueUnknown = false;
            return;
        }
        if (pre != null) {
            pre.storage().keySet().forEach(slot -> slots.put(slot, Optional.empty()));
        }
        if (post != null) {
            post.storage()
                    .forEach((slot, word) -> slots.put(slot, Optional.of(word).filter(w -> !StorageWords.isZero(w))));
        }
        if (post == null || post.marksDeleted()) {
            value = AccountValue.NONE;
            valueUnknown = true;
            slotsUnknown = true;
            seemsDeleted = true;
            clearSlots();
            return;
        }
        valueUnknown = pre != null && post.isCodeUnknown(pre);
        value = post.over(before);
        created |= before.nonce() == 0 && value.nonce() != 0;
        codeUntold |= value.hasCode()
                && post.code().filter(code -> code.whole().isEmpty()).isPresent();
    }

    /** Whether a diff shows that the account got its first nonce, as each created one does. */
    boolean wasCreated() {
        return created;
    }

    /** Whether a diff gives the account new code, and tells only its hash. */
    boolean isCodeUntold() {
        return codeUntold;
    }

    /** Whether the account may have got its code in this block: creations and delegations change the nonce. */
    boolean mayHaveNewCode(AccountValue after) {
        return slotsUnknown || !firstNonce.equals(OptionalLong.of(after.nonce()));
    }

    /**
     * Whether the diffs do not determine the account's value after the block, so that it must be requested from the
     * execution client.
     */
    boolean isValueUnknown() {
        return valueUnknown;
    }

    /**
     * Whether the diffs do not determine the account's storage slots after the block, so that they must be requested
     * from the execution client.
     */
    boolean areSlotsUnknown() {
        return slotsUnknown;
    }

    /**
     * Sets the account's value after the block to the one that the execution client has reported. It includes
     * withdrawals.
     */
    void resolve(AccountValue after) {
        checkDeletion(after);
        value = after;
        resolved = true;
    }

    /**
     * Adds a validator's withdrawal to the balance, unless the value was reported by the execution client and includes
     * it already.
     */
    void add(BigInteger wei) {
        if (!resolved) {
            value = new AccountValue(value.balance().add(wei), value.nonce(), value.codeHash());
        }
    }

    /** Confirms a reported deletion if the account is next seen with neither nonce nor code. */
    private void checkDeletion(AccountValue seen) {
        wasDeleted |= seemsDeleted && seen.nonce() == 0 && !seen.hasCode();
        seemsDeleted = false;
    }

    /**
     * Returns the account's change. An account without balance, nonce and code is deleted when a transaction touches it
     * (EIP-161).
     */
    AccountChange change(AccountAddress address) {
        return isDeleted()
                ? new AccountChange(address, Optional.empty())
                : new AccountChange(address, Optional.of(value), wasDeleted || seemsDeleted);
    }

    /** Returns the storage slots that the block wrote, each with its word after the block; empty for a cleared slot. */
    SortedMap<Bytes32, Optional<Bytes32>> slots() {
        if (isDeleted()) {
            clearSlots();
        }
        return slots;
    }

    private void clearSlots() {
        slots.replaceAll((slot, word) -> Optional.empty());
    }

    private boolean isDeleted() {
        return value.equals(AccountValue.NONE);
    }
}
