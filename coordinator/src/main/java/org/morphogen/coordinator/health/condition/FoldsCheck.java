package org.morphogen.coordinator.health.condition;

import java.util.Optional;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.protocol.v1.ServedGeneration;

/** Clients use folds only if all replicas of both parties scan them, so one operator's GPU costs the other's CPUs. */
final class FoldsCheck {
    private FoldsCheck() {}

    /** Warns only if some node loses by it. */
    static Optional<PartyWarning> warning(ServedGeneration own, ServedGeneration theirs) {
        boolean ownLack = has(own, false);
        boolean theirsLack = has(theirs, false);
        if (!(ownLack || theirsLack) || !(has(own, true) || has(theirs, true))) {
            return Optional.empty();
        }
        return Optional.of(PartyWarning.newBuilder()
                .setKind(PartyWarning.Kind.FOLDS_OFF)
                .setDescription("Folds are off, because a node of " + (ownLack ? "this" : "the other")
                        + " party scans on a GPU. Nodes on CPUs, at either party,"
                        + " therefore support fewer than half as many small reads of a large state.")
                .setAdvice(
                        "Lookups work. Agree with the other operator on one kind of engine, or plan for more cores; see docs/operating/gpus.md.")
                .build());
    }

    private static boolean has(ServedGeneration generation, boolean folds) {
        return generation.getShardsList().stream()
                .flatMap(shard -> shard.getReplicasList().stream())
                .anyMatch(replica -> replica.getReady() && replica.getFolds() == folds);
    }
}
