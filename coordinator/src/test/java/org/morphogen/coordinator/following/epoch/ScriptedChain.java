package org.morphogen.coordinator.following.epoch;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.coordinator.building.state.SyntheticState;
import org.morphogen.coordinator.building.state.SyntheticState.Entry;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountChange;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;

/**
 * A chain whose first state and blocks a test dictates. It knows its leaves by their hashed keys, as geth's export does, so
 * the first state can have keys that only a long search would find addresses for. Its accounts have no nonce and no code.
 */
final class ScriptedChain {
    private final SortedMap<Bytes32, BigInteger> balances = new TreeMap<>(PlainState.ORDER);
    private final SortedMap<Bytes32, SortedMap<Bytes32, byte[]>> storage = new TreeMap<>(PlainState.ORDER);
    private long number;

    /** Returns the change after which an account exists and has this balance. */
    static AccountChange balance(AccountAddress address, long wei) {
        return new AccountChange(
                address, Optional.of(new AccountValue(BigInteger.valueOf(wei), 0, AccountLeaf.NO_CODE)));
    }

    /** Returns the number as a slot or as a word. */
    static Bytes32 number(long value) {
        return Bytes32.of(endingWith(value, Bytes32.LENGTH));
    }

    /** Returns the number as an address. */
    static AccountAddress address(long value) {
        return AccountAddress.of(endingWith(value, AccountAddress.LENGTH));
    }

    private static byte[] endingWith(long value, int length) {
        return ByteBuffer.allocate(length).putLong(length - Long.BYTES, value).array();
    }

    /** Adds an account to the first state. */
    void putAccount(Bytes32 key, long wei) {
        balances.put(key, BigInteger.valueOf(wei));
    }

    /** Adds a slot to the first state. */
    void putSlot(Bytes32 account, Bytes32 key, Bytes32 word) {
        slots(account).put(key, Rlp.number(word.bytes()));
    }

    /** Adds a block with these changes, in any order. */
    BlockChanges next(List<AccountChange> accounts, List<SlotChange> slots) {
        Bytes32 parent = hash();
        accounts.forEach(this::apply);
        slots.forEach(this::apply);
        number++;
        return new BlockChanges(
                head(),
                parent,
                accounts.stream()
                        .sorted(Comparator.comparing(AccountChange::address))
                        .toList(),
                slots.stream()
                        .sorted(Comparator.comparing(SlotChange::address)
                                .thenComparing(SlotChange::slot, PlainState.ORDER))
                        .toList(),
                List.of(),
                List.of());
    }

    private void apply(AccountChange change) {
        Bytes32 key = change.address().hash();
        change.after().ifPresentOrElse(value -> balances.put(key, value.balance()), () -> {
            balances.remove(key);
            storage.remove(key);
        });
    }

    private void apply(SlotChange change) {
        Bytes32 account = change.address().hash();
        Bytes32 key = Keccak256.of(change.slot().bytes());
        change.after()
                .ifPresentOrElse(
                        word -> putSlot(account, key, word),
                        () -> slots(account).remove(key));
    }

    private SortedMap<Bytes32, byte[]> slots(Bytes32 account) {
        return storage.computeIfAbsent(account, _ -> new TreeMap<>(PlainState.ORDER));
    }

    BlockInfo head() {
        return new BlockInfo(number, hash(), PlainState.root(accountLeaves()));
    }

    private Bytes32 hash() {
        return number(number + 1);
    }

    private SortedMap<Bytes32, byte[]> accountLeaves() {
        SortedMap<Bytes32, byte[]> leaves = new TreeMap<>(PlainState.ORDER);
        balances.forEach((key, wei) ->
                leaves.put(key, new AccountLeaf(0, wei, PlainState.root(slots(key)), AccountLeaf.NO_CODE).stored()));
        return leaves;
    }

    /** Returns the newest state as geth exports it. */
    byte[] export() {
        List<Entry> entries = new ArrayList<>();
        accountLeaves().forEach((key, leaf) -> entries.add(new Entry(SyntheticState.key('a', key), leaf)));
        storage.forEach((account, slots) ->
                slots.forEach((key, value) -> entries.add(new Entry(SyntheticState.key('o', account, key), value))));
        return SyntheticState.export(entries);
    }
}
