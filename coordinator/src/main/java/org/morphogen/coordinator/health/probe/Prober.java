package org.morphogen.coordinator.health.probe;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.membership.CoordinatorRegistration;
import org.morphogen.coordinator.cluster.otherparty.GenerationPair;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.snapshot.Manifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes lookups at every ready replica of both parties, and reads the view at this party's coordinators, at the addresses that
 * clients are given. An address counts as failed after two failures in a row, since one may have crossed a change of the view.
 * One thread polls; any may read the results.
 */
public final class Prober {
    private static final Logger LOG = LoggerFactory.getLogger(Prober.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    /** After a first failure, and while this party's operator has something to mend. */
    private static final Duration SOON = Duration.ofSeconds(1);

    private static final String SEE_LOG = "the probes failed unexpectedly; see this coordinator's log";
    private static final ProbeResults BROKEN_OFF =
            new ProbeResults(Set.of(), Map.of(), Map.of(0, SEE_LOG, 1, SEE_LOG), Optional.empty(), List.of());

    private final ProbeSettings.Parties parties;
    private final Supplier<Optional<Sight>> sight;
    private final Function<Bytes32, Manifest> manifests;
    private final ProbeCalls calls;
    private final MonotonicClock clock;
    private final SecureRandom random = new SecureRandom();
    private volatile ProbeResults results = ProbeResults.NONE;
    private Set<ClientAddress> failedLast = Set.of();
    private List<Object> probedLast = List.of();
    private long dueNanos;

    /** A view that keeps changing must not make this coordinator call without a pause. */
    private long earliestNanos;

    /**
     * What clients are told now.
     *
     * @param otherParty the views of its coordinators, the newest first
     */
    public record Sight(
            ClusterView own, List<ClusterView> otherParty, Collection<CoordinatorRegistration> coordinators) {
        public Optional<GenerationPair> used() {
            return GenerationPair.used(own, otherParty);
        }

        /** Returns the newest epoch of both parties, or else of this one. */
        public EpochBinding newest() {
            return used().flatMap(GenerationPair::newestCommon)
                    .orElse(own.getServing().getHead());
        }
    }

    /**
     * Creates an object that calls nobody before {@link #poll}.
     *
     * @param sight empty while this party serves nothing
     * @param manifests fails with a MorphogenException if this coordinator lacks a snapshot
     */
    public Prober(
            ProbeSettings.Parties parties,
            Supplier<Optional<Sight>> sight,
            Function<Bytes32, Manifest> manifests,
            ProbeCalls calls,
            MonotonicClock clock) {
        this.parties = parties;
        this.sight = sight;
        this.manifests = manifests;
        this.calls = calls;
        this.clock = clock;
    }

    public ProbeResults results() {
        return results;
    }

    /** Makes a round of probes if one is due, or if clients are told other addresses than in the last. */
    public void poll() throws InterruptedException {
        Optional<Sight> now = sight.get();
        if (now.isEmpty()) {
            return;
        }
        List<ProbePlan.Side> sides = sides(now.get());
        List<ClientAddress> coordinators = coordinators(now.get());
        List<Object> probed = List.of(
                sides.stream().map(side -> side.generation().getShardsList()).toList(), coordinators);
        if (!probedLast.isEmpty() && clock.nanos() - (probed.equals(probedLast) ? dueNanos : earliestNanos) < 0) {
            return;
        }
        probedLast = probed;
        earliestNanos = clock.nanos() + SOON.toNanos();
        dueNanos = clock.nanos() + INTERVAL.toNanos();
        int party = now.get().own().getParty();
        try {
            ProbeRound round = new ProbeRound(calls);
            coordinators.forEach(round::addView);
            Map<Integer, String> notChecked = addLookups(round, now.get(), sides);
            round.run();
            ProbeResults found = judge(round, notChecked);
            logFailures(found, party);
            results = found;
        } catch (RuntimeException e) {
            results = BROKEN_OFF;
            throw e;
        }
        boolean soon = failedLast.stream()
                .anyMatch(
                        address -> address.party() == party || !results.failed().containsKey(address));
        dueNanos = clock.nanos() + (soon ? SOON : INTERVAL).toNanos();
    }

    private List<ProbePlan.Side> sides(Sight now) {
        int party = now.own().getParty();
        Optional<GenerationPair> used = now.used();
        List<ProbePlan.Side> sides = new ArrayList<>();
        sides.add(new ProbePlan.Side(
                party, true, used.map(GenerationPair::own).orElse(now.own().getServing())));
        used.ifPresent(pair -> sides.add(new ProbePlan.Side(1 - party, false, pair.theirs())));
        sides.removeIf(side -> !parties.include(side.isOwn()));
        return sides;
    }

    /** The other party's coordinators are asked anyway, for their views. */
    private List<ClientAddress> coordinators(Sight now) {
        int party = now.own().getParty();
        return now.coordinators().stream()
                .filter(_ -> parties.include(true))
                .flatMap(one -> Stream.of(
                        new ClientAddress(
                                party,
                                ClientAddress.Kind.COORDINATOR,
                                one.coordinatorId(),
                                one.clientEndpoint(),
                                false),
                        new ClientAddress(
                                party, ClientAddress.Kind.COORDINATOR, one.coordinatorId(), one.webEndpoint(), true)))
                .filter(address -> !address.endpoint().isEmpty())
                .distinct()
                .toList();
    }

    /** Returns for each party why no lookup is made there. */
    private Map<Integer, String> addLookups(ProbeRound round, Sight now, List<ProbePlan.Side> sides) {
        Map<Integer, String> notChecked = new HashMap<>();
        for (int party = 0; party < 2; party++) {
            if (!parties.include(party == now.own().getParty())) {
                notChecked.put(party, "'probe.parties' leaves it out");
            }
        }
        if (sides.isEmpty()) {
            return notChecked;
        }
        ServedGeneration generation = sides.getFirst().generation();
        try {
            Manifest manifest = manifests.apply(DeltaCodec.snapshotDigest(generation.getSnapshotDigest()));
            ProbePlan.of(manifest, sides)
                    .lookups()
                    .forEach(one -> round.addLookup(one, manifest, now.newest(), random));
        } catch (MorphogenException e) {
            sides.forEach(side -> notChecked.put(side.party(), "this coordinator lacks the snapshot"));
        }
        return notChecked;
    }

    private ProbeResults judge(ProbeRound round, Map<Integer, String> notChecked) {
        Set<ClientAddress> answered = new HashSet<>(round.tried());
        Set<ClientAddress> failedNow = new HashSet<>();
        Map<ClientAddress, ProbeFailure> failed = new HashMap<>();
        round.failures().forEach((address, failure) -> {
            answered.remove(address);
            Optional<String> excuse = calls.excuse(address, failure);
            if (excuse.isPresent()) {
                notChecked.putIfAbsent(address.party(), excuse.get());
            } else {
                failedNow.add(address);
                if (failedLast.contains(address)) {
                    failed.put(address, ProbeFailure.of(failure));
                }
            }
        });
        failedLast = failedNow;
        return new ProbeResults(answered, failed, notChecked, round.wrongSeal(), calls.takeWarnings());
    }

    /** Leaves out the other party, which could otherwise fill the log by changing its addresses. */
    private void logFailures(ProbeResults found, int party) {
        List<ClientAddress> sharedBefore = results.sharedWebAddresses();
        found.sharedWebAddresses().stream()
                .filter(address -> !sharedBefore.contains(address))
                .forEach(address -> LOG.warn(
                        "Node {} shares {} with another node, so it cannot stand in for another replica. Give each its"
                                + " own 'web.advertise'.",
                        address.id(),
                        address.endpoint()));
        found.failed().forEach((address, why) -> {
            if (address.party() == party && !results.failed().containsKey(address)) {
                LOG.warn(
                        "{} get no answer from {} at {}",
                        address.isWeb() ? "Browsers" : "Clients",
                        address.id(),
                        why.sentence());
            }
        });
    }
}
