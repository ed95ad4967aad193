package org.morphogen.gateway.state;

import com.google.common.collect.Sets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.Wave;
import org.morphogen.snapshot.BlockInfo;

/**
 * Proves leaves anew that change lists have carried, in the places of waves that would hold dummies. What they prove is compared
 * and not kept: else a later burst would show how many places were spare. Secret; guarded by the {@link WaveStream}.
 */
final class SpotChecks {
    private final StateCache cache;
    /** Those that have had their turn, until all have. */
    private final Set<Leaf> checked = new HashSet<>();

    SpotChecks(StateCache cache) {
        this.cache = cache;
    }

    /** Gives a wave's spare places to those of these leaves whose turn it is, and returns what it has added. */
    Set<Leaf> fill(WaveFiller filler, BlockInfo block, List<Leaf> leaves) {
        if (!cache.restsOnChangeList(block)) {
            return Set.of();
        }
        List<Leaf> carried = leaves.stream()
                .filter(leaf -> leaf.kind() != Leaf.Kind.CODE
                        && cache.proof(block, leaf).isEmpty()
                        && cache.find(block, leaf).isPresent())
                .toList();
        checked.retainAll(Set.copyOf(carried));
        if (checked.containsAll(carried)) {
            checked.clear();
        }
        Set<Leaf> before = filler.leaves();
        filler.offer(carried.stream().filter(leaf -> !checked.contains(leaf)).toList(), true);
        Set<Leaf> added = Set.copyOf(Sets.difference(filler.leaves(), before));
        checked.addAll(added);
        return added;
    }

    /** Returns whether a wave proves that a value which a change list has carried is wrong. */
    boolean findsFault(Wave asked, ProvenWave wave) {
        BlockInfo block = wave.asOf().block();
        return cache.restsOnChangeList(block)
                && Value.provenBy(asked, wave).entrySet().stream()
                        .anyMatch(proof -> cache.find(block, proof.getKey())
                                .filter(carried -> carried.isRefutedBy(proof.getValue()))
                                .isPresent());
    }
}
