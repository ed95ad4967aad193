package org.morphogen.coordinator.feed.account;

import java.math.BigInteger;

/**
 * An amount that validators' withdrawals added to an account in a block, if nothing else is known about the account's
 * new value. The account is created if it does not exist.
 *
 * @param wei the amount to add to the balance; more than 0
 */
public record BalanceCredit(AccountAddress address, BigInteger wei) {
    public BalanceCredit {
        if (wei.signum() <= 0) {
            throw new IllegalArgumentException("wei: must be more than 0");
        }
    }
}
