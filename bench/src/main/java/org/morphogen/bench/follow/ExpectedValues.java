package org.morphogen.bench.follow;

import java.math.BigInteger;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.hash.Bytes32;

/** A balance and a storage word after a made block. Accounts and slots are named by their numbers in the made state. */
public record ExpectedValues(int account, BigInteger balance, int contract, int slot, String word) {
    public AccountAddress address() {
        return GeneratedState.address(account);
    }

    public AccountAddress contractAddress() {
        return GeneratedState.address(contract);
    }

    public Bytes32 slotKey() {
        return Bytes32.of(GeneratedState.slotKey(slot));
    }
}
