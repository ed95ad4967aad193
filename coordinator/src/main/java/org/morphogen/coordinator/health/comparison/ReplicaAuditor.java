package org.morphogen.coordinator.health.comparison;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.morphogen.coordinator.cluster.membership.KnownNodes;
import org.morphogen.coordinator.cluster.otherparty.OtherPartyWatch;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.generation.view.ServedView;
import org.morphogen.coordinator.health.comparison.ShardComparison.Outcome;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the replicas of each shard periodically while this coordinator leads, and both parties once in
 * {@value #BETWEEN_PARTIES} times. Rows can be wrong although their seals are right, for instance when a change was not
 * merged. One shard is asked at a time. Thread-safe.
 */
public final class ReplicaAuditor {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaAuditor.class);
    /** Parties are compared once in this many times. */
    private static final int BETWEEN_PARTIES = 60;

    private final int party;
    private final ServedView view;
    private final KnownNodes nodes;
    private final Supplier<Set<String>> faulty;
    private final SnapshotLibrary library;
    private final OtherPartyWatch otherParty;
    private final LongSupplier term;
    private final MeterRegistry registry;

    private volatile List<Difference> differences = List.of();
    private volatile Set<String> faultyAtComparison = Set.of();
    private Optional<Difference> betweenParties = Optional.empty();
    private int untilParties;
    private final Set<ChunkId> reloaded = new HashSet<>();

    /**
     * Creates an object that compares only in {@link #audit}.
     *
     * @param party number of this party
     * @param faulty returns the ids of the nodes that are known to answer wrongly, and are not compared
     * @param term the term in which this coordinator leads; 0 while it does not
     */
    public ReplicaAuditor(
            int party,
            ServedView view,
            KnownNodes nodes,
            Supplier<Set<String>> faulty,
            SnapshotLibrary library,
            OtherPartyWatch otherParty,
            LongSupplier term,
            MeterRegistry registry) {
        this.party = party;
        this.view = view;
        this.nodes = nodes.without(faulty);
        this.faulty = faulty;
        this.library = library;
        this.otherParty = otherParty;
        this.term = term;
        this.registry = registry;
        for (Outcome outcome : Outcome.values()) {
            var _ = counter(outcome);
        }
    }

    private Counter counter(Outcome outcome) {
        return Counter.builder("morphogen.comparisons")
                .description("Comparisons of a shard's replicas, one for each table.")
                .tag("outcome", outcome.name().toLowerCase(Locale.ROOT))
                .register(registry);
    }

    /**
     * Returns the differences of which it is not known who is right, as of the last comparison; none while another
     * coordinator leads, or once a node that was compared has turned out faulty.
     */
    public List<Difference> differences() {
        return term.getAsLong() > 0 && faultyAtComparison.containsAll(faulty.get()) ? differences : List.of();
    }

    /** Compares the replicas once, if this coordinator leads. One thread calls this. */
    public void audit() {
        try {
            if (term.getAsLong() > 0 && view.current().hasServing()) {
                compare(view.current().getServing());
            }
        } catch (MorphogenException e) {
            LOG.warn("Skipping the comparison of replicas. {}", e.explain());
        }
    }

    private void compare(ServedGeneration serving) {
        Set<String> leftOut = faulty.get();
        Manifest manifest = library.manifest(DeltaCodec.snapshotDigest(serving.getSnapshotDigest()))
                .manifest();
        List<ShardTable> held = ShardTable.all(serving, manifest);
        Optional<OtherMatrix> other = OtherMatrix.of(otherParty, serving);
        ShardComparison comparison = new ShardComparison(nodes, party, term.getAsLong(), serving, other, reloaded);
        List<Difference> found = new ArrayList<>();
        for (ShardTable each : held) {
            Outcome outcome = comparison.replicas(each);
            counter(outcome).increment();
            if (outcome == Outcome.UNCLEAR) {
                found.add(Difference.betweenReplicas(each));
            }
        }
        untilParties--;
        // While the parties differ, they are compared each time.
        if (other.isEmpty()) {
            // What was compared may be gone. The next chance is taken at once.
            betweenParties = Optional.empty();
            untilParties = 0;
        } else if (untilParties < 0 || betweenParties.isPresent()) {
            compareParties(comparison, held);
        }
        betweenParties.ifPresent(found::add);
        found.stream()
                .filter(each -> !differences.contains(each))
                .forEach(each -> LOG.error("{} {}", each.description(), each.advice()));
        differences = List.copyOf(found);
        faultyAtComparison = leftOut;
    }

    private void compareParties(ShardComparison comparison, List<ShardTable> held) {
        try {
            betweenParties = held.stream()
                    .filter(comparison::contradictsOtherParty)
                    .findFirst()
                    .map(each -> Difference.betweenParties(1 - party, each));
            untilParties = BETWEEN_PARTIES;
        } catch (MorphogenException e) {
            LOG.debug("Skipping the comparison with the other party. {}", e.explain());
        }
    }
}
