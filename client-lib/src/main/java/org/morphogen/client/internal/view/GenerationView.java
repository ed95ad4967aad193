package org.morphogen.client.internal.view;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;

/**
 * A generation for which a party answers queries, as its cluster view describes it.
 *
 * @param generation the party's number of the generation, not negative
 * @param digest digest of the snapshot with which the generation began
 * @param base epoch of the snapshot itself
 * @param window epochs that every shard can answer, none before the base
 * @param headSince when the head reached its epoch, as the party reports
 * @param stalled why the party does not follow the chain, in the party's words; empty while it does
 * @param changeLists digests of the change lists that the party states, by the hash of their block
 * @param shards shards with different ids
 */
public record GenerationView(
        long generation,
        Bytes32 digest,
        Epoch base,
        Window window,
        Instant headSince,
        Optional<String> stalled,
        Map<Bytes32, Bytes32> changeLists,
        List<ShardView> shards) {
    public GenerationView {
        changeLists = Map.copyOf(changeLists);
        shards = List.copyOf(shards);
        if (generation < 0) {
            throw new IllegalArgumentException("generation: must be below 2^63");
        }
        requireFrom(base, window.oldest());
        Set<Integer> ids = new HashSet<>();
        for (ShardView shard : shards) {
            if (!ids.add(shard.id())) {
                throw new IllegalArgumentException("shards: id " + shard.id() + " appears twice");
            }
        }
    }

    /** Returns the newest epoch that every shard can answer. */
    public Epoch head() {
        return window.head();
    }

    /** Returns whether a shard has no ready replica. */
    public boolean lacksNode() {
        return shards.stream().anyMatch(shard -> shard.replicas().stream().noneMatch(ShardReplica::ready));
    }

    private static void requireFrom(Epoch base, Epoch oldest) {
        long after = oldest.number() - base.number();
        if (after < 0) {
            throw new IllegalArgumentException("window: begins before the base epoch");
        }
        if (!Window.isLaterBy(after, base, oldest) || (after == 0 && !oldest.equals(base))) {
            throw new IllegalArgumentException("window: does not continue from the base epoch");
        }
    }
}
