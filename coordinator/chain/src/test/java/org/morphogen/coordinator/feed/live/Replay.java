package org.morphogen.coordinator.feed.live;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;

/** Applies the steps of a feed to maps, as the leader does with its tables. */
public final class Replay {
    private static final AccountValue NONE = new AccountValue(BigInteger.ZERO, 0, AccountLeaf.NO_CODE);

    private final List<State> states = new ArrayList<>();

    private record State(BlockInfo block, Map<AccountAddress, AccountValue> accounts, Map<SlotKey, Bytes32> slots) {}

    private record SlotKey(AccountAddress address, Bytes32 slot) {}

    public Replay(BlockInfo base, Map<AccountAddress, AccountValue> accounts) {
        states.add(new State(base, Map.copyOf(accounts), Map.of()));
    }

    public List<BlockInfo> applied() {
        return states.stream().map(State::block).toList();
    }

    /** Applies a step; returns false if there is nothing to do. */
    public boolean take(FeedStep step) {
        switch (step) {
            case FeedStep.Append(BlockChanges changes) -> states.add(after(states.getLast(), changes));
            case FeedStep.Undo(BlockInfo to) ->
                states.subList(applied().indexOf(to) + 1, states.size()).clear();
            case FeedStep.TooDeep(String why) -> throw new AssertionError(why);
            case FeedStep.Nothing _ -> {
                return false;
            }
        }
        return true;
    }

    /** Returns an account of the newest state; an empty one if it does not exist. */
    AccountValue account(AccountAddress address) {
        return states.getLast().accounts().getOrDefault(address, NONE);
    }

    Bytes32 slot(AccountAddress address, Bytes32 slot) {
        return states.getLast().slots().getOrDefault(new SlotKey(address, slot), Bytes32.ZERO);
    }

    boolean exists(AccountAddress address) {
        return states.getLast().accounts().containsKey(address);
    }

    private static State after(State state, BlockChanges changes) {
        if (!changes.isChildOf(state.block())) {
            throw new AssertionError(changes.block() + " is not a child of " + state.block());
        }
        Map<AccountAddress, AccountValue> accounts = new HashMap<>(state.accounts());
        changes.accounts().forEach(a -> put(accounts, a.address(), a.after()));
        changes.credits()
                .forEach(c -> accounts.merge(
                        c.address(),
                        new AccountValue(c.wei(), 0, AccountLeaf.NO_CODE),
                        (old, sum) -> new AccountValue(old.balance().add(sum.balance()), old.nonce(), old.codeHash())));
        Map<SlotKey, Bytes32> slots = new HashMap<>(state.slots());
        changes.slots().forEach(s -> put(slots, new SlotKey(s.address(), s.slot()), s.after()));
        return new State(changes.block(), accounts, slots);
    }

    private static <K, V> void put(Map<K, V> map, K key, Optional<V> value) {
        value.ifPresentOrElse(v -> map.put(key, v), () -> map.remove(key));
    }
}
