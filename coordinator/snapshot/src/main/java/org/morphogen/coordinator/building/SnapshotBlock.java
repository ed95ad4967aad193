package org.morphogen.coordinator.building;

import java.util.Optional;
import org.morphogen.coordinator.feed.live.StateLookup;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** How a build knows the block of its snapshot. */
public sealed interface SnapshotBlock {
    /** The block is given, with its state root. */
    record Given(BlockInfo block) implements SnapshotBlock {}

    /** Number and hash of the block are given; the state root is that of the state. */
    record WithRootOfState(long number, Bytes32 hash) implements SnapshotBlock {}

    /** An execution client tells which block has the state's root. */
    record FoundByNode() implements SnapshotBlock {}

    /**
     * Returns the block. Fails with SETTINGS_INVALID if the state is that of another block, or of none that the
     * execution client knows.
     *
     * @param stateRoot root of the state that was read; empty if the snapshot has none
     */
    default BlockInfo find(Optional<Bytes32> stateRoot, Optional<StateLookup> node) {
        return switch (this) {
            case Given given -> {
                if (stateRoot.isPresent() && !stateRoot.get().equals(given.block.stateRoot())) {
                    throw FailureReason.SETTINGS_INVALID.because(
                            "state-root: the input has the root " + stateRoot.get() + ", not "
                                    + given.block.stateRoot()
                                    + " as --state-root says. The input is from a different block: specify that"
                                    + " block, or pass --ethereum-node to look it up.");
                }
                yield given.block;
            }
            case WithRootOfState named -> {
                BlockInfo block =
                        new BlockInfo(named.number, named.hash, stateRoot.orElseThrow(() -> lacks("--state-root")));
                node.flatMap(lookup -> lookup.block(named.number)).ifPresent(ofNode -> requireSame(block, ofNode));
                yield block;
            }
            case FoundByNode _ ->
                node.orElseThrow(() -> lacks("--ethereum-node"))
                        .blockWith(stateRoot.orElseThrow(() -> lacks("--state")));
        };
    }

    /** Returns whether this choice can have led to the block. */
    default boolean allows(BlockInfo block) {
        return switch (this) {
            case Given given -> given.block.equals(block);
            case WithRootOfState named -> named.number == block.number() && named.hash.equals(block.hash());
            case FoundByNode _ -> true;
        };
    }

    private static void requireSame(BlockInfo block, BlockInfo ofNode) {
        if (!block.equals(ofNode)) {
            throw FailureReason.SETTINGS_INVALID.because("block: according to the execution client, block "
                    + ofNode.number()
                    + " has the hash " + ofNode.hash() + " and the state root " + ofNode.stateRoot()
                    + ", but the input has the root " + block.stateRoot() + " and --block-hash says " + block.hash()
                    + ". Specify the block that the state belongs to.");
        }
    }

    private static RuntimeException lacks(String option) {
        return FailureReason.SETTINGS_INVALID.because("block: is unknown; add " + option + ".");
    }
}
