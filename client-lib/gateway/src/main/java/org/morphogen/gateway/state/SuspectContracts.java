package org.morphogen.gateway.state;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.morphogen.client.lookup.Address;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.gateway.rpc.Hex;

/**
 * Detects contracts that keep reading new state when the same eth_call is repeated. Each cache miss causes visible PIR
 * traffic, which gives the contract a covert channel to a server. Detection only warns the user, and never affects
 * traffic. Holds private data. Thread-safe.
 */
final class SuspectContracts {
    /**
     * The score at which the user is warned that a contract may be signalling to a PIR server through cache misses. A
     * contract scores two whenever a repeated eth_call reads state of it that was not read before, so one upgrade stays
     * below the limit. The call's {@code to} contract scores at least one, since a token in a multicall could spread
     * such reads over the other tokens.
     */
    private static final int MAX_POINTS = 6;

    private static final int MAX_CONTRACTS = 256;
    private static final int MAX_LEAVES = 4096;

    private final Recent<Address, Integer> points = new Recent<>(MAX_CONTRACTS);
    /**
     * State that a repeated eth_call once read but no longer does. It is still cached, so reading it again causes no
     * PIR traffic and cannot signal anything to a server.
     */
    private final Recent<Leaf, Leaf> dropped = new Recent<>(MAX_LEAVES);

    /**
     * Raises the suspicion score of contracts if a repeated RPC request has read new state, since cache misses can
     * signal to a PIR server. {@code before} is what the request read last time; empty if it is no repeat.
     */
    synchronized void note(CallProfile profile, List<Leaf> before, List<Leaf> now) {
        if (before.isEmpty() || profile.called().isEmpty()) {
            return;
        }
        Set<Leaf> unread = new HashSet<>(before);
        Set<Address> called = Set.copyOf(profile.called());
        Address outermost = profile.called().getFirst();
        List<Address> readers = now.stream()
                .filter(leaf -> !unread.contains(leaf) && dropped.find(leaf).isEmpty())
                // Attribute reads of accounts that the RPC request does not call to its `to` contract. That contract
                // could otherwise keep every suspicion score low by reading a different account each time.
                .map(leaf -> called.contains(leaf.account()) ? leaf.account() : outermost)
                .distinct()
                .toList();
        readers.forEach(contract -> addPoints(contract, 2));
        if (!readers.isEmpty() && !readers.contains(outermost)) {
            addPoints(outermost, 1);
        }
        now.forEach(unread::remove);
        before.stream().filter(unread::contains).forEach(leaf -> dropped.add(leaf, leaf));
    }

    private void addPoints(Address contract, int more) {
        points.add(contract, Math.min(MAX_POINTS, points.find(contract).orElse(0) + more));
    }

    /**
     * Returns a warning for each contract that may be signalling to a PIR server by causing cache misses, whose timing
     * the server sees. Never log the warnings: they name contracts that the user calls.
     */
    List<String> warnings() {
        return points.entries().entrySet().stream()
                .filter(contract -> contract.getValue() == MAX_POINTS)
                .map(contract -> "Repeated calls of " + Hex.of(contract.getKey())
                        + " keep reading new state, and the parties see when. It, or a contract that it calls, could spell"
                        + " your address to them that way. Unless you trust it, stop your wallet from polling it.")
                .toList();
    }
}
