package org.morphogen.coordinator.feed.trace;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountChange;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.BalanceCredit;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.coordinator.feed.account.SlotKey;
import org.morphogen.coordinator.feed.account.StorageWords;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.block.Withdrawal;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/**
 * Merges the diffs of a block's transactions, as an execution client's prestateTracer returns them with
 * {@code diffMode}, into the changes of the block. Some values are not in the diffs and must be added: storage slots
 * that system calls wrote, and values that the diffs do not determine, because clients report cleared delegations
 * (EIP-7702) and deleted accounts (EIP-6780) in different ways. If a contract deletes itself (possible before the
 * Cancun fork only), those of its slots that the block did not touch are missing in the changes. Not thread-safe.
 */
public final class BlockDiffs {
    private final SortedMap<AccountAddress, AccountState> accounts = new TreeMap<>();
    /** Code that accounts had after one of the transactions, by its hash. */
    private final SortedMap<Bytes32, ContractCode> codes = new TreeMap<>(StorageWords.ORDER);

    private boolean tellsCode;

    /** Adds the diff of the block's next transaction. */
    void add(TransactionDiff diff) {
        tellsCode |=
                diff.pre().values().stream().anyMatch(account -> account.whole().hasCode());
        Set<AccountAddress> touched = new HashSet<>(diff.pre().keySet());
        touched.addAll(diff.post().keySet());
        for (AccountAddress address : touched) {
            accounts.computeIfAbsent(address, a -> new AccountState())
                    .apply(diff.pre().get(address), diff.post().get(address));
        }
        diff.post().values().stream()
                .flatMap(account -> account.code().stream())
                .flatMap(code -> code.whole().stream())
                .forEach(code -> codes.put(code.hash(), code));
    }

    /**
     * Returns the accounts whose values after the block must be requested from the execution client, because the diffs
     * do not determine them. Ordered by address.
     */
    List<AccountAddress> unknownAccounts() {
        return accounts(AccountState::isValueUnknown);
    }

    /** Returns all accounts that the diffs name, ordered by address. */
    List<AccountAddress> accounts() {
        return accounts(_ -> true);
    }

    /** Returns the accounts of whose new code the diffs tell only the hash, ordered by address. */
    List<AccountAddress> accountsWithUntoldCode() {
        return accounts(AccountState::isCodeUntold);
    }

    private List<AccountAddress> accounts(Predicate<AccountState> which) {
        return accounts.entrySet().stream()
                .filter(account -> which.test(account.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether the diffs tell the code, or its hash, of any account before a transaction. */
    boolean tellsCode() {
        return tellsCode;
    }

    boolean showsCreationOf(AccountAddress address) {
        @Nullable AccountState state = accounts.get(address);
        return state != null && state.wasCreated();
    }

    /** Whether an account with this value after the block may have got its code in the block. */
    boolean mayHaveNewCode(AccountAddress address, AccountValue after) {
        @Nullable AccountState state = accounts.get(address);
        return state == null || state.mayHaveNewCode(after);
    }

    /**
     * Returns the storage slots whose words after the block must be requested from the execution client, because the
     * diffs do not determine them. Ordered by address, then slot.
     */
    List<SlotKey> unknownSlots() {
        return slots(AccountState::areSlotsUnknown);
    }

    /** Returns all storage slots that the diffs name, in the same order. */
    List<SlotKey> slots() {
        return slots(_ -> true);
    }

    private List<SlotKey> slots(Predicate<AccountState> whose) {
        List<SlotKey> slots = new ArrayList<>();
        accounts.forEach((address, state) -> {
            if (whose.test(state)) {
                state.slots().keySet().forEach(slot -> slots.add(new SlotKey(address, slot)));
            }
        });
        return slots;
    }

    /**
     * Returns what the block changed, withdrawals included. Call this once, after the last diff was added.
     *
     * @param known values that do not come from the diffs, and take precedence over them
     */
    public BlockChanges changes(BlockHeader header, StateOverrides known) throws InvalidJsonException {
        known.accounts()
                .forEach((address, value) -> accounts.computeIfAbsent(address, a -> new AccountState())
                        .resolve(value));
        List<BalanceCredit> credits = credits(header.withdrawals());
        List<AccountChange> changed = new ArrayList<>();
        SortedMap<SlotKey, Optional<Bytes32>> slots = new TreeMap<>();
        accounts.forEach((address, state) -> {
            changed.add(state.change(address));
            state.slots().forEach((slot, word) -> slots.put(new SlotKey(address, slot), word));
        });
        known.words().forEach((slot, word) -> slots.put(slot, Optional.of(word).filter(w -> !StorageWords.isZero(w))));
        return new BlockChanges(
                header.block(), header.parentHash(), changed, inOrder(slots), credits, codes(changed, known.codes()));
    }

    /** Returns the code that these accounts have, as far as it is known. */
    private List<ContractCode> codes(List<AccountChange> changed, List<ContractCode> known) {
        known.forEach(code -> codes.put(code.hash(), code));
        Set<Bytes32> needed = changed.stream()
                .flatMap(account -> account.after().stream())
                .filter(AccountValue::hasCode)
                .map(AccountValue::codeHash)
                .collect(Collectors.toSet());
        return codes.values().stream()
                .filter(code -> needed.contains(code.hash()))
                .toList();
    }

    private static List<SlotChange> inOrder(SortedMap<SlotKey, Optional<Bytes32>> slots) {
        return slots.entrySet().stream()
                .map(slot ->
                        new SlotChange(slot.getKey().address(), slot.getKey().slot(), slot.getValue()))
                .toList();
    }

    /**
     * Adds withdrawals to the balances of accounts whose value after the block is known. Returns the withdrawals to all
     * other accounts.
     */
    private List<BalanceCredit> credits(List<Withdrawal> withdrawals) throws InvalidJsonException {
        List<BalanceCredit> credits = new ArrayList<>();
        for (Map.Entry<AccountAddress, BigInteger> sum : sums(withdrawals).entrySet()) {
            @Nullable AccountState state = accounts.get(sum.getKey());
            if (state != null) {
                add(state, sum.getValue());
            } else if (sum.getValue().signum() > 0) {
                credits.add(new BalanceCredit(sum.getKey(), sum.getValue()));
            }
        }
        return credits;
    }

    private static void add(AccountState state, BigInteger wei) throws InvalidJsonException {
        try {
            state.add(wei);
        } catch (MorphogenException e) {
            throw new InvalidJsonException("withdrawals", e);
        }
    }

    private static Map<AccountAddress, BigInteger> sums(List<Withdrawal> withdrawals) {
        Map<AccountAddress, BigInteger> sums = new TreeMap<>();
        withdrawals.forEach(w -> sums.merge(w.address(), w.wei(), BigInteger::add));
        return sums;
    }
}
