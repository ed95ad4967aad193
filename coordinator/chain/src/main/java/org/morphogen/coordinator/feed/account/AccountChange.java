package org.morphogen.coordinator.feed.account;

import java.util.Optional;

/**
 * An account that a block changed, with its new value.
 *
 * @param after the account's whole value after the block; empty if the account does not exist then
 * @param recreated whether the account was deleted during the block and exists again, so that it has lost the storage
 *     slots that it had before the block
 */
public record AccountChange(AccountAddress address, Optional<AccountValue> after, boolean recreated) {
    /** Creates the change of an account that was not deleted, or does not exist after the block. */
    public AccountChange(AccountAddress address, Optional<AccountValue> after) {
        this(address, after, false);
    }
}
