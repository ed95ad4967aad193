package org.morphogen.gateway.state;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.morphogen.client.lookup.Address;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.gateway.rpc.Hex;

/**
 * Finds the contracts whose repeated call keeps reading new leaves. Each time causes a burst, so such a contract can signal to a
 * party. Only the user is told: no traffic depends on it. Secret; thread-safe.
 */
final class SuspectContracts {
    /** An upgrade reads new leaves once, and an address takes some fifteen bursts to spell. */
    private static final int REPEATS = 3;

    private static final int MAX_CONTRACTS = 256;
    private static final int MAX_LEAVES = 4096;

    private final Recent<Address, Integer> repeats = new Recent<>(MAX_CONTRACTS);
    /** What calls have ceased to read. It is at hand, so going back to it causes no burst. */
    private final Recent<Leaf, Leaf> dropped = new Recent<>(MAX_LEAVES);

    /** Notes what a request has read the time before, which is nothing for its first, and what it has read now. */
    synchronized void note(CallProfile profile, List<Leaf> before, List<Leaf> now) {
        if (before.isEmpty() || profile.called().isEmpty()) {
            return;
        }
        Set<Leaf> unread = new HashSet<>(before);
        Set<Address> called = Set.copyOf(profile.called());
        now.stream()
                .filter(leaf -> !unread.contains(leaf) && dropped.find(leaf).isEmpty())
                // A contract could otherwise evade the count by reading another account each time.
                .map(leaf -> called.contains(leaf.account())
                        ? leaf.account()
                        : profile.called().getFirst())
                .distinct()
                .forEach(contract -> repeats.add(
                        contract, Math.min(REPEATS, repeats.find(contract).orElse(0) + 1)));
        now.forEach(unread::remove);
        before.stream().filter(unread::contains).forEach(leaf -> dropped.add(leaf, leaf));
    }

    /** Returns a sentence for each such contract. It is for the user alone, and not for a log. */
    List<String> warnings() {
        return repeats.entries().entrySet().stream()
                .filter(contract -> contract.getValue() == REPEATS)
                .map(contract -> "Repeated calls of " + Hex.of(contract.getKey())
                        + " keep reading new state, and the parties see when. It, or a contract that it calls, could spell"
                        + " your address to them that way. Unless you trust it, stop your wallet from polling it.")
                .toList();
    }
}
