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
    /**
     * A new leaf gives its contract two points, and an upgrade does that once. The outermost contract gets one at least, since a
     * token could spread its signals over its neighbours in a multicall.
     */
    private static final int MAX_POINTS = 6;

    private static final int MAX_CONTRACTS = 256;
    private static final int MAX_LEAVES = 4096;

    private final Recent<Address, Integer> points = new Recent<>(MAX_CONTRACTS);
    /** What calls have ceased to read. It is at hand, so going back to it causes no burst. */
    private final Recent<Leaf, Leaf> dropped = new Recent<>(MAX_LEAVES);

    /** Notes what a request has read the time before, which is nothing for its first, and what it has read now. */
    synchronized void note(CallProfile profile, List<Leaf> before, List<Leaf> now) {
        if (before.isEmpty() || profile.called().isEmpty()) {
            return;
        }
        Set<Leaf> unread = new HashSet<>(before);
        Set<Address> called = Set.copyOf(profile.called());
        Address outermost = profile.called().getFirst();
        List<Address> readers = now.stream()
                .filter(leaf -> !unread.contains(leaf) && dropped.find(leaf).isEmpty())
                // A contract could otherwise evade the count by reading another account each time.
                .map(leaf -> called.contains(leaf.account()) ? leaf.account() : outermost)
                .distinct()
                .toList();
        readers.forEach(contract -> give(contract, 2));
        if (!readers.isEmpty() && !readers.contains(outermost)) {
            give(outermost, 1);
        }
        now.forEach(unread::remove);
        before.stream().filter(unread::contains).forEach(leaf -> dropped.add(leaf, leaf));
    }

    private void give(Address contract, int more) {
        points.add(contract, Math.min(MAX_POINTS, points.find(contract).orElse(0) + more));
    }

    /** Returns a sentence for each such contract. It is for the user alone, and not for a log. */
    List<String> warnings() {
        return points.entries().entrySet().stream()
                .filter(contract -> contract.getValue() == MAX_POINTS)
                .map(contract -> "Repeated calls of " + Hex.of(contract.getKey())
                        + " keep reading new state, and the parties see when. It, or a contract that it calls, could spell"
                        + " your address to them that way. Unless you trust it, stop your wallet from polling it.")
                .toList();
    }
}
