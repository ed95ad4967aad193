package org.morphogen.bench.endurance;

import java.util.List;
import java.util.Set;
import org.morphogen.bench.follow.BlockWrites;
import org.morphogen.bench.follow.PreparedChain;

/**
 * The state and the blocks of an endurance run.
 *
 * @param chunkRows gives a model as many chunks as the state that it stands for; 0 for the builder's default
 */
public record Scenario(
        String name, int accounts, int slots, int chunkRows, int blocks, BlockWrites writes, Set<Feature> features) {
    private static final BlockWrites MAINNET_BLOCK = new BlockWrites(475, 25, 1000, 0);

    /** A sixteenth of a state has an account trie of the same shape, one level up. */
    public static final List<Scenario> ALL = List.of(
            new Scenario("nine-days", 50_000, 50_000, 0, 65_000, new BlockWrites(1, 0, 1, 0), Set.of(Feature.GATEWAY)),
            new Scenario(
                    "growth",
                    2_775_000,
                    17_000_000,
                    4096,
                    2000,
                    new BlockWrites(0, 350, 0, 2125),
                    Set.of(Feature.TWO_GENERATIONS)),
            new Scenario(
                    "catch-up",
                    25_000_000,
                    100_000_000,
                    16_384,
                    1000,
                    MAINNET_BLOCK,
                    Set.of(Feature.BEHIND, Feature.SLOW_DISK, Feature.BACKUP)),
            new Scenario("hoodi", 44_400_000, 273_000_000, 0, 100, new BlockWrites(150, 350, 1000, 0), Set.of()));

    /** What a run has beside one party that follows blocks. */
    public enum Feature {
        /** The second party runs too, and a wallet reads through a gateway. */
        GATEWAY,
        /** The node has memory for a renewal. */
        TWO_GENERATIONS,
        /** All blocks exist when the party starts. */
        BEHIND,
        /** Once the snapshot is served, files are written at a sixteenth of an SSD's 500 MB/s. */
        SLOW_DISK,
        /** The run lasts until the party has backed itself up. */
        BACKUP
    }

    /** Returns the scenario with a fraction of its leaves and of each block's writes. */
    public Scenario dividedBy(int divisor) {
        return new Scenario(
                name,
                accounts / divisor,
                slots / divisor,
                chunkRows,
                blocks,
                new BlockWrites(
                        Math.ceilDiv(writes.accounts(), divisor),
                        Math.ceilDiv(writes.newAccounts(), divisor),
                        Math.ceilDiv(writes.slots(), divisor),
                        Math.ceilDiv(writes.newSlots(), divisor)),
                features);
    }

    public Scenario withBlocks(int count) {
        return new Scenario(name, accounts, slots, chunkRows, count, writes, features);
    }

    public boolean has(Feature feature) {
        return features.contains(feature);
    }

    long lastBlock() {
        return PreparedChain.FIRST_BLOCK + blocks;
    }
}
