package org.morphogen.coordinator.admin;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.morphogen.coordinator.cluster.membership.CoordinatorRegistration;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.coordinator.health.condition.ConditionWatch;
import org.morphogen.coordinator.health.condition.Fallbacks;
import org.morphogen.coordinator.health.condition.MaintenanceState;
import org.morphogen.coordinator.health.condition.ObservedParty;
import org.morphogen.coordinator.health.condition.UnrecordedGeneration;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.CoordinatorInfo;
import org.morphogen.protocol.v1.GenerationInfo;
import org.morphogen.protocol.v1.GenerationList;
import org.morphogen.protocol.v1.NodeList;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;

/** What a coordinator knows of its party, for administrators and for the status page. Thread-safe. */
public record PartyReport(PartyStateReader party, ConditionWatch condition, Supplier<MaintenanceState> maintenance) {
    private static final Set<Problem.Kind> DOUBTFUL = Set.of(Problem.Kind.ZOOKEEPER_AWAY, Problem.Kind.RECORDS_LOST);
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** A poll begins within a second, and ends within two more. */
    private static final int MAX_PAUSES = 40;

    /** Returns the party's condition and what it serves. */
    public PartyStatus status() {
        // The condition is checked first: if ZooKeeper is lost meanwhile, no leader is named beside that problem.
        PartyCondition checked = knownCondition();
        ClusterView view = party.currentView();
        Optional<CoordinatorRegistration> leader = party.leader();
        PartyStatus.Builder status = PartyStatus.newBuilder()
                .setParty(party.cluster().paths().party())
                .setCoordinatorId(party.coordinatorId())
                .setLeaderId(leader.map(CoordinatorRegistration::coordinatorId).orElse(""))
                .setLeaderEndpoint(leader.map(CoordinatorRegistration::endpoint).orElse(""))
                .setTerm(party.cluster().leaders().term())
                .setCondition(checked)
                .setView(view)
                .addAllCoordinators(coordinators())
                .putAllStalled(party.stalled())
                .putAllNeeded(party.needed());
        Optional.of(maintenance.get().renewal())
                .filter(renewal -> renewal.getBlock() > 0)
                .ifPresent(status::setRenewal);
        maintenance.get().fallbacks().snapshot().map(Fallbacks.Copy::name).ifPresent(status::setReloadableSnapshot);
        party.staged().map(PublicationReport::message).ifPresent(status::setStaged);
        party.observations().values().forEach(node -> node.status().ifPresent(known -> describe(known, status)));
        return status.build();
    }

    /** Waits for the first answers of nodes that have just registered, or to a coordinator that has just started. */
    private PartyCondition knownCondition() {
        PartyCondition checked = condition.check();
        for (int i = 0; i < MAX_PAUSES && checked.getState() == PartyCondition.State.UNKNOWN; i++) {
            Uninterruptibles.sleepUninterruptibly(PAUSE);
            checked = condition.check();
        }
        return checked;
    }

    private static void describe(NodeStatus node, PartyStatus.Builder status) {
        if (!node.getEngine().isEmpty() && !status.getEnginesList().contains(node.getEngine())) {
            status.addEngines(node.getEngine());
        }
        if (node.getDamagedChunks() > 0) {
            status.putDamagedChunks(node.getNodeId(), node.getDamagedChunks())
                    .putParityRepairs(node.getNodeId(), node.getParityRepairs());
        }
    }

    /** Returns all nodes that are known. */
    public NodeList nodes() {
        return new NodeListBuilder(observe(), party.assignments(), party.drained())
                .list()
                .addAllCoordinators(coordinators())
                .addAllDoubts(doubts())
                .build();
    }

    private List<CoordinatorInfo> coordinators() {
        return party.cluster().membership().coordinators().values().stream()
                .map(one -> CoordinatorInfo.newBuilder()
                        .setCoordinatorId(one.coordinatorId())
                        .setEndpoint(one.endpoint())
                        .setVersion(one.version())
                        .build())
                .toList();
    }

    /** Returns all generations that are recorded or held. */
    public GenerationList generations() {
        List<GenerationInfo> all = new ArrayList<>();
        party.generations().forEach(record -> all.add(info(record)));
        UnrecordedGeneration.of(observe()).forEach(unrecorded -> all.add(info(unrecorded)));
        all.sort(Comparator.comparingLong(GenerationInfo::getGeneration));
        return GenerationList.newBuilder()
                .addAllGenerations(all)
                .addAllDoubts(doubts())
                .build();
    }

    ObservedParty observe() {
        return party.observe(maintenance.get());
    }

    /** Returns the problems because of which ZooKeeper's records, or the copy of them here, may be wrong. */
    List<Problem> doubts() {
        return condition.check().getProblemsList().stream()
                .filter(problem -> DOUBTFUL.contains(problem.getKind()))
                .toList();
    }

    static GenerationInfo info(GenerationRecord record) {
        return GenerationInfo.newBuilder()
                .setGeneration(record.generation())
                .setState(GenerationInfo.State.valueOf(record.state().name()))
                .setSnapshotDigest(DeltaCodec.bytes(record.digest()))
                .setSnapshot(record.snapshot())
                .setBaseEpoch(record.base().binding())
                .setProblem(record.problem())
                .build();
    }

    private static GenerationInfo info(UnrecordedGeneration unrecorded) {
        return GenerationInfo.newBuilder()
                .setGeneration(unrecorded.generation())
                .setState(GenerationInfo.State.UNRECORDED)
                .setSnapshotDigest(unrecorded.snapshot())
                .setBaseEpoch(unrecorded.base())
                .setProblem(
                        unrecorded.nodes().isEmpty()
                                ? "ZooKeeper has no record of it. It was served last, and no running node holds it."
                                : "ZooKeeper has no record of it. Held by " + String.join(", ", unrecorded.nodes())
                                        + ".")
                .build();
    }
}
