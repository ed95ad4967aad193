package org.morphogen.deploy.demo;

import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

/**
 * An account that the demo looks up, with its balance in the published genesis allocation.
 *
 * @param address 0x and 40 hex digits
 * @param description description of the account
 * @param balance in wei; empty if the account does not exist
 */
record DemoAccount(String address, String description, Optional<BigInteger> balance) {
    /**
     * All accounts that the demo looks up in the genesis state: the largest one, one with a round balance, one that
     * exists but is empty, and one that does not exist.
     */
    static final List<DemoAccount> ALL = List.of(
            new DemoAccount(
                    "0x5abfec25f74cd88437631a7731906932776356f9",
                    "the largest account of the genesis block",
                    Optional.of(new BigInteger("11901484239480000000000000"))),
            new DemoAccount(
                    "0x3282791d6fd713f1e94f4bfd565eaa78b3a0599d",
                    "an account with a round balance",
                    Optional.of(new BigInteger("1337000000000000000000"))),
            new DemoAccount(
                    "0x00c40fe2095423509b9fd9b754323158af2310f3",
                    "an account that exists and is empty",
                    Optional.of(BigInteger.ZERO)),
            new DemoAccount(
                    "0xd8da6bf26964af9d7eed9e03e53415d37aa96045",
                    "an address that is not in the genesis block",
                    Optional.empty()));
}
