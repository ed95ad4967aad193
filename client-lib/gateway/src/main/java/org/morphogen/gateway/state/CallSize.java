package org.morphogen.gateway.state;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.morphogen.gateway.state.CallData.Target;

/**
 * The size of an RPC request, estimated from its parameters without executing it. Sizes add up: the pieces into which a
 * library cuts a Multicall3 are together as large as the whole. Holds private data.
 *
 * @param selector the function that the request calls, by which the pieces of one request are recognised
 * @param targets the contracts, slots and codes that the request is expected to read; 0 for a balance or a nonce
 * @param listed how many of the targets are public contracts that the request reaches without code that is looked up
 *     privately
 * @param warmedUp further calls to public contracts, which need no lookup where the warm-up's leaves are known
 */
record CallSize(String selector, int targets, int listed, int warmedUp) {
    /** Requests with up to this many targets in all are served in small waves. */
    static final int MAX_SMALL = 8;
    /**
     * Requests with more targets than this, such as a scan of token balances, are a portfolio and have their own queue.
     */
    static final int MAX_ORDINARY = 64;

    /** Up to this many addresses in a call's data are taken for holders and payees, and not for targets. */
    private static final int MAX_ADDRESS_ARGUMENTS = 3;
    /** A call with more data is taken for a large one, unless public contracts account for its length. */
    private static final int MAX_SMALL_DATA_BYTES = 1024;
    /** {@code decimals}, {@code symbol} and {@code name}. A public contract's warm-up has read all that they need. */
    private static final Set<String> WARMED_UP = Set.of("313ce567", "95d89b41", "06fdde03");

    /**
     * Returns the size of a request that runs in the EVM. Each subcall of a Multicall3 counts like a request of its own.
     *
     * @param hasCode whether a contract is public or has its code in the request
     */
    static CallSize ofCalls(List<Target> calls, Predicate<String> isListed, Predicate<String> hasCode) {
        int listed = 0;
        int others = 0;
        int warmedUp = 0;
        for (Target outer : calls) {
            List<Target> inner = outer.data().innerCalls();
            for (Target call : inner.isEmpty() ? List.of(outer) : inner) {
                boolean runs = hasCode.test(outer.contract()) && hasCode.test(call.contract());
                Set<String> addresses = call.data().addresses(isListed);
                int tokens = runs ? (int) addresses.stream().filter(isListed).count() : 0;
                int rest = addresses.size() - tokens;
                boolean isLong = call.data().isLongerThan(MAX_SMALL_DATA_BYTES) && tokens <= MAX_SMALL;
                boolean callsListed = runs && isListed.test(call.contract());
                boolean isWarmedUp = callsListed && WARMED_UP.contains(call.selector());
                warmedUp += isWarmedUp ? 1 : 0;
                listed += Math.max(tokens, callsListed && !isWarmedUp ? 1 : 0);
                others += Math.max(rest > MAX_ADDRESS_ARGUMENTS ? rest : 0, isLong ? MAX_SMALL + 1 : runs ? 0 : 1);
            }
        }
        return new CallSize(
                calls.isEmpty() ? "" : calls.getFirst().selector(), Math.max(1, listed + others), listed, warmedUp);
    }

    boolean isPortfolio() {
        return targets > MAX_ORDINARY;
    }

    /** Returns the size at a block for which the warm-up's leaves are not known. */
    CallSize withoutWarmUp() {
        return new CallSize(selector, targets + warmedUp, listed + warmedUp, 0);
    }

    CallSize withoutPublicContracts() {
        return new CallSize(selector, targets, 0, warmedUp);
    }

    @Override
    public String toString() {
        return "CallSize[hidden]";
    }
}
