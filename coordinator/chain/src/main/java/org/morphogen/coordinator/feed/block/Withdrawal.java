package org.morphogen.coordinator.feed.block;

import java.math.BigInteger;
import org.morphogen.coordinator.feed.account.AccountAddress;

/** An amount that a block pays out from a validator's stake to an account. */
public record Withdrawal(AccountAddress address, BigInteger wei) {
    private static final BigInteger WEI_PER_GWEI = BigInteger.valueOf(1_000_000_000);

    public static Withdrawal ofGwei(AccountAddress address, BigInteger gwei) {
        return new Withdrawal(address, gwei.multiply(WEI_PER_GWEI));
    }

    /** Converts an amount from wei to Gwei, the unit of withdrawals in Ethereum's blocks. */
    public static BigInteger gwei(BigInteger wei) {
        BigInteger[] parts = wei.divideAndRemainder(WEI_PER_GWEI);
        if (parts[1].signum() != 0) {
            throw new IllegalArgumentException("wei: must be a whole number of Gwei");
        }
        return parts[0];
    }
}
