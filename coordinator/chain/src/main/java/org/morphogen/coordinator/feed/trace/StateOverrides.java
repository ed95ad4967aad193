package org.morphogen.coordinator.feed.trace;

import java.util.List;
import java.util.Map;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.SlotKey;
import org.morphogen.hash.Bytes32;

/**
 * Accounts and storage slots after a block that do not come from the diffs of its transactions, but from a request to
 * the execution client or a file of recorded blocks. They take precedence over the diffs.
 *
 * @param accounts values with withdrawals included; an account that does not exist has an empty value
 * @param words words in storage slots, zero for an empty slot
 * @param codes code that accounts may have
 */
public record StateOverrides(
        Map<AccountAddress, AccountValue> accounts, Map<SlotKey, Bytes32> words, List<ContractCode> codes) {
    public StateOverrides {
        accounts = Map.copyOf(accounts);
        words = Map.copyOf(words);
        codes = List.copyOf(codes);
    }

    StateOverrides(Map<AccountAddress, AccountValue> accounts, Map<SlotKey, Bytes32> words) {
        this(accounts, words, List.of());
    }
}
