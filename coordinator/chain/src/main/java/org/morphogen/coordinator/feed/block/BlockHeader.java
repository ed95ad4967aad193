package org.morphogen.coordinator.feed.block;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * The header of a block, with the hashes of its transactions and its withdrawals.
 *
 * @param timestamp in seconds since 1970; empty for recorded blocks
 * @param transactions hashes of the transactions, in order
 * @param fields the hashed fields as an execution client's JSON has them, by name; none for recorded blocks
 */
public record BlockHeader(
        BlockInfo block,
        Bytes32 parentHash,
        OptionalLong timestamp,
        List<Bytes32> transactions,
        List<Withdrawal> withdrawals,
        Map<String, String> fields) {
    public BlockHeader {
        transactions = List.copyOf(transactions);
        withdrawals = List.copyOf(withdrawals);
        fields = Map.copyOf(fields);
    }

    /** Returns the hash of the block access list; empty before Amsterdam. */
    public Optional<Bytes32> accessListHash() {
        return Optional.ofNullable(fields.get(HeaderRlp.ACCESS_LIST_HASH)).map(Bytes32::parse);
    }

    /** Returns the gas that the block's transactions used; 0 if that is not known. */
    public long gasUsed() {
        return Long.decode(fields.getOrDefault("gasUsed", "0"));
    }

    public boolean isChildOf(BlockInfo parent) {
        return parentHash.equals(parent.hash()) && block.number() == parent.number() + 1;
    }
}
