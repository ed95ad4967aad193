package org.morphogen.gateway.state;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.morphogen.client.lookup.Address;
import org.morphogen.snapshot.BlockInfo;

/**
 * Runs warm-ups: fixed calls that find the state which a public contract reads for every user, such as a proxy's
 * implementation. The servers see these reads, so they must depend only on the contracts and the block.
 */
public interface WarmUpRunner {
    /** Preloads only each contract's account and code, since nothing else is of use without an EVM. */
    WarmUpRunner WITHOUT_EVM = (contracts, _, read) -> {
        var _ = read.apply(contracts.stream().map(Leaf::code).toList());
        return Map.of();
    };

    /**
     * Runs fixed calls against each contract, and returns the accounts, slots and code that they read.
     *
     * @param read fetches the values of the given state, without PIR
     */
    Map<Address, List<Leaf>> warmUp(
            List<Address> contracts, BlockInfo block, Function<List<Leaf>, Map<Leaf, Value>> read)
            throws InterruptedException;
}
