package org.morphogen.coordinator.generation.leader;

import java.util.Optional;
import org.morphogen.coordinator.generation.nodes.KeptRowsPolicy;
import org.morphogen.coordinator.generation.nodes.PartyObservation;
import org.morphogen.coordinator.generation.publication.Publications;
import org.morphogen.coordinator.generation.records.GenerationStore;
import org.morphogen.coordinator.generation.records.PlacedGeneration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out what {@link KeptRowsPolicy} decides. For the leader's thread only. */
record KeptGenerations(GenerationStore store, Publications publications, boolean followsChain) {
    private static final Logger LOG = LoggerFactory.getLogger(KeptGenerations.class);

    KeptRowsPolicy policy(PartyObservation now) {
        return new KeptRowsPolicy(
                store.all(),
                store.served().flatMap(store::placed),
                store.superseded().stream()
                        .flatMap(record -> store.placed(record).stream())
                        .toList(),
                now.statuses(),
                followsChain);
    }

    void step(PartyObservation now) {
        KeptRowsPolicy policy = policy(now);
        Optional<PlacedGeneration> late = policy.turnedUp();
        if (late.isPresent()) {
            returnTo(late.get(), now);
        } else {
            policy.replaced().forEach(store::release);
            policy.useless().forEach(old -> store.retire(old.record(), old.toKeep(now.statuses())));
            policy.missed().forEach(old -> store.retire(old.record(), old.toKeepAsIncomplete()));
        }
    }

    /** After any of these writes, the next leader decides the same. What gives way is kept in its turn. */
    void returnTo(PlacedGeneration kept, PartyObservation now) {
        LOG.warn("The party returns to the rows of generation {}, at block {}", kept.generation(), kept.block());
        store.staging()
                .ifPresent(staging -> publications.abandon(
                        staging, "The party has returned to generation " + kept.generation() + "."));
        store.superseded().forEach(store::retireKeeping);
        store.served().flatMap(store::placed).ifPresent(served -> store.endService(served.toKeep(now.statuses())));
        store.serveAgain(kept);
    }
}
