package org.morphogen.gateway.state;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.morphogen.client.lookup.Address;
import org.morphogen.snapshot.BlockInfo;

/** Runs the warm-ups of public contracts. What it reads must depend on the contracts and the block alone. */
public interface WarmUpRunner {
    /** Without an EVM, nothing could use more than each contract's account and code. */
    WarmUpRunner WITHOUT_EVM = (contracts, _, read) -> {
        var _ = read.apply(contracts.stream().map(Leaf::code).toList());
        return Map.of();
    };

    /**
     * Returns the leaves that each contract's warm-up has read.
     *
     * @param read returns all of these leaves
     */
    Map<Address, List<Leaf>> warmUp(
            List<Address> contracts, BlockInfo block, Function<List<Leaf>, Map<Leaf, Value>> read)
            throws InterruptedException;
}
