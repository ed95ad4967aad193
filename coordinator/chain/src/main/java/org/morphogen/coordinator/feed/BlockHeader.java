package org.morphogen.coordinator.feed;

import java.util.List;
import java.util.OptionalLong;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * The header of a block, with the hashes of its transactions and its withdrawals.
 *
 * @param timestamp in seconds since 1970; empty for recorded blocks
 * @param transactions hashes of the transactions, in order
 */
record BlockHeader(
        BlockInfo block,
        Bytes32 parentHash,
        OptionalLong timestamp,
        List<Bytes32> transactions,
        List<Withdrawal> withdrawals) {
    BlockHeader {
        transactions = List.copyOf(transactions);
        withdrawals = List.copyOf(withdrawals);
    }

    boolean isChildOf(BlockInfo parent) {
        return parentHash.equals(parent.hash()) && block.number() == parent.number() + 1;
    }
}
