package org.morphogen.gateway.holdings;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/**
 * What an address holds. Holds private data.
 *
 * @param balances those that are not zero, by symbol
 * @param tokenCount how many of the public contracts are tokens
 */
public record Holdings(BigInteger wei, List<Balance> balances, int tokenCount) {
    /** A balance in the token's smallest units; empty if its {@code balanceOf} fails. */
    public record Balance(Token token, Optional<BigInteger> units) {
        @Override
        public String toString() {
            return "Balance[hidden]";
        }
    }

    @Override
    public String toString() {
        return "Holdings[hidden]";
    }
}
