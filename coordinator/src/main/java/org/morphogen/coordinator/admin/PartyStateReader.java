package org.morphogen.coordinator.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.morphogen.coordinator.condition.MaintenanceState;
import org.morphogen.coordinator.condition.ObservedParty;
import org.morphogen.coordinator.generation.AnsweredGeneration;
import org.morphogen.coordinator.generation.CommonSnapshots;
import org.morphogen.coordinator.generation.EpochRecord;
import org.morphogen.coordinator.generation.GenerationRecord;
import org.morphogen.coordinator.generation.GenerationState;
import org.morphogen.coordinator.generation.GoalRecord;
import org.morphogen.coordinator.generation.PartyRecords;
import org.morphogen.coordinator.generation.ServingRecord;
import org.morphogen.coordinator.generation.WindowRecord;
import org.morphogen.coordinator.leadership.LeaderFinder;
import org.morphogen.coordinator.membership.Admission;
import org.morphogen.coordinator.membership.CoordinatorRegistration;
import org.morphogen.coordinator.membership.Membership;
import org.morphogen.coordinator.membership.NodeAdmission;
import org.morphogen.coordinator.membership.NodeObservation;
import org.morphogen.coordinator.membership.NodeWatch;
import org.morphogen.coordinator.mirror.ZooKeeperMirror;
import org.morphogen.coordinator.otherparty.OtherPartyWatch;
import org.morphogen.coordinator.placement.AssignmentRecord;
import org.morphogen.coordinator.placement.ReplicaRecord;
import org.morphogen.coordinator.view.ServedView;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.RecordCodec;

/**
 * Reads the state of the party as this coordinator sees it, whether it leads or not.
 *
 * @param coordinatorId id of this coordinator
 * @param paths the party's paths in ZooKeeper
 * @param mirror local copy of the party's znodes
 * @param membership registered nodes and coordinators
 * @param leaders finds the current leader
 * @param watch latest status of each node
 * @param view the cluster view that this coordinator serves
 * @param connected whether this coordinator has a connection to ZooKeeper
 * @param leads whether this coordinator leads
 * @param newestBlock number of the newest block of the party's Ethereum node; empty if unknown
 * @param replicas number of replicas of each chunk that the settings ask for
 * @param admissionRule which nodes may get something
 * @param otherParty reads the other party's cluster view
 * @param upkeep returns how far this coordinator is with what it does beside blocks
 */
public record PartyStateReader(
        String coordinatorId,
        ClusterPaths paths,
        ZooKeeperMirror mirror,
        Membership membership,
        LeaderFinder leaders,
        NodeWatch watch,
        ServedView view,
        BooleanSupplier connected,
        BooleanSupplier leads,
        Supplier<OptionalLong> newestBlock,
        int replicas,
        Admission admissionRule,
        OtherPartyWatch otherParty,
        Supplier<MaintenanceState> upkeep) {

    private static final RecordCodec<GenerationRecord> GENERATION = new RecordCodec<>(GenerationRecord.class);
    private static final RecordCodec<ServingRecord> SERVING = new RecordCodec<>(ServingRecord.class);
    private static final RecordCodec<WindowRecord> WINDOW = new RecordCodec<>(WindowRecord.class);
    private static final RecordCodec<AssignmentRecord> ASSIGNMENT = new RecordCodec<>(AssignmentRecord.class);

    /**
     * Returns the records of all generations, oldest first; fails with UNAVAILABLE until ZooKeeper has been read once.
     */
    Collection<GenerationRecord> generations() {
        requireFilled();
        return mirror.children(paths.generations(), GENERATION).values();
    }

    /**
     * Returns the records of all generations as they are in ZooKeeper at this moment; fails with UNAVAILABLE if it does not
     * answer.
     */
    Collection<GenerationRecord> generationsNow() {
        return mirror.askForChildren(paths.generations(), GENERATION).values();
    }

    /**
     * Returns the records of all generations that the party answers or is about to; none until ZooKeeper has been read
     * once.
     */
    public List<GenerationRecord> wanted() {
        return mirror.children(paths.generations(), GENERATION).values().stream()
                .filter(generation -> !generation.state().isFinal())
                .toList();
    }

    /** Returns whether the party has served a snapshot, and no longer does, nor is about to. */
    public boolean isRetired(Bytes32 snapshot) {
        Set<GenerationState> states = mirror.children(paths.generations(), GENERATION).values().stream()
                .filter(generation -> generation.digest().equals(snapshot))
                .map(GenerationRecord::state)
                .collect(Collectors.toSet());
        return states.contains(GenerationState.RETIRED)
                && !states.contains(GenerationState.SERVING)
                && !states.contains(GenerationState.STAGING);
    }

    /** Returns the ids of the nodes that an administrator drains. */
    Set<String> drained() {
        return GoalRecord.in(mirror, paths).drained();
    }

    /** Returns the block from whose state an administrator wants the next generation; 0 if nobody has named one. */
    public long renewAt() {
        return GoalRecord.in(mirror, paths).renewAt();
    }

    /** Returns which nodes may get something, unless they are drained. */
    public NodeAdmission admission() {
        return admissionRule == Admission.ANY
                ? NodeAdmission.OPEN
                : new NodeAdmission(
                        admissionRule,
                        GoalRecord.in(mirror, paths).approved(),
                        mirror.children(paths.assignments(), ASSIGNMENT).values().stream()
                                .flatMap(AssignmentRecord::holders)
                                .map(ReplicaRecord::nodeId)
                                .collect(Collectors.toSet()));
    }

    /** Whether something new may be placed on a node. */
    public boolean mayTake(NodeObservation node) {
        return !drained().contains(node.registration().nodeId())
                && admission().obstacle(node).isEmpty();
    }

    /** Returns which nodes should hold which chunks, one record for each generation, oldest first. */
    Collection<AssignmentRecord> assignments() {
        requireFilled();
        return mirror.children(paths.assignments(), ASSIGNMENT).values();
    }

    /** Returns the generation that is being published, with its progress; empty if there is none. */
    Optional<PublicationReport> staged() {
        return generations().stream()
                .filter(record -> record.state() == GenerationState.STAGING)
                .findFirst()
                .map(record -> new PublicationReport(
                        record,
                        mirror.read(paths.assignment(record.generation()), ASSIGNMENT),
                        mirror.read(paths.window(record.generation()), WINDOW),
                        observations()));
    }

    /**
     * Returns the full explanation why generations are stuck at their heads, by generation number. Generations to which
     * new blocks are applied are left out.
     */
    Map<Long, String> stalled() {
        Map<Long, String> reasons = new TreeMap<>();
        mirror.children(paths.windows(), WINDOW)
                .forEach((name, record) -> reasons.put(record.generation(), record.stalled()));
        mirror.read(paths.serving(), SERVING).ifPresent(now -> reasons.put(now.generation(), now.stalled()));
        reasons.values().removeIf(String::isEmpty);
        return reasons;
    }

    /**
     * Returns why clients need or may need earlier generations of this party, by generation number. Generations that an
     * administrator can give up without harm are left out.
     */
    Map<Long, String> needed() {
        Optional<ServingRecord> serving = mirror.read(paths.serving(), SERVING);
        Map<Long, List<EpochRecord>> windows = new TreeMap<>();
        mirror.children(paths.windows(), WINDOW)
                .forEach((name, record) -> windows.put(record.generation(), record.window()));
        serving.ifPresent(now -> windows.put(now.generation(), now.window()));
        CommonSnapshots common = new CommonSnapshots(
                paths.party(),
                generations().stream()
                        .filter(record -> record.state() == GenerationState.SERVING)
                        .map(record ->
                                new AnsweredGeneration(record, windows.getOrDefault(record.generation(), List.of())))
                        .toList(),
                otherParty.view());
        serving.ifPresent(now -> windows.remove(now.generation()));
        Map<Long, String> reasons = new TreeMap<>();
        windows.keySet()
                .forEach(earlier -> reasons.put(earlier, common.need(earlier).why()));
        reasons.values().removeIf(String::isEmpty);
        return reasons;
    }

    /** Returns the last known state of each registered node, by node id. */
    Map<String, NodeObservation> observations() {
        return watch.observations();
    }

    /**
     * Returns the coordinator that leads the party. Empty if there is none, and also without ZooKeeper, when the leader
     * cannot be known.
     */
    Optional<CoordinatorRegistration> leader() {
        return leaders.leader()
                .filter(_ -> connected.getAsBoolean())
                .filter(leader ->
                        leads.getAsBoolean() || !leader.coordinatorId().equals(coordinatorId));
    }

    /** Returns the failure with which this coordinator refuses a command that only the leader accepts. */
    public MorphogenException notLeader() {
        return leaders.notLeader(coordinatorId);
    }

    /** Returns the current state of the party; fails with UNAVAILABLE until ZooKeeper has been read once. */
    public ObservedParty observe() {
        requireFilled();
        ClusterView served = currentView();
        // Read before the records: a view that arrived in between would make them look outdated.
        Optional<ClusterView> lastView = view.known();
        return new ObservedParty(
                coordinatorId,
                connected.getAsBoolean(),
                leader(),
                replicas,
                served,
                stalled().getOrDefault(served.getServing().getGeneration(), ""),
                newestBlock.get(),
                records(),
                upkeep.get(),
                lastView,
                observations(),
                admission());
    }

    private Optional<PartyRecords> records() {
        Map<Long, Long> heads = new TreeMap<>();
        mirror.children(paths.windows(), WINDOW)
                .forEach((name, record) ->
                        heads.put(record.generation(), record.head().epoch()));
        mirror.read(paths.serving(), SERVING)
                .ifPresent(now ->
                        heads.put(now.generation(), now.window().getLast().epoch()));
        return membership
                .clusterRecord()
                .map(cluster -> new PartyRecords(
                        cluster,
                        mirror.children(paths.generations(), GENERATION).values().stream()
                                .map(GenerationRecord::generation)
                                .toList(),
                        heads,
                        mirror.children(paths.assignments(), ASSIGNMENT).values().stream()
                                .collect(Collectors.toMap(AssignmentRecord::generation, placed -> placed)),
                        recordedViewVersion()));
    }

    private long recordedViewVersion() {
        try {
            return ClusterView.parseFrom(mirror.read(paths.view()).orElse(new byte[0]))
                    .getVersion();
        } catch (InvalidProtocolBufferException e) {
            return 0;
        }
    }

    ClusterView currentView() {
        return view.current();
    }

    private void requireFilled() {
        if (!mirror.filled()) {
            throw FailureReason.UNAVAILABLE.because(
                    "Coordinator " + coordinatorId + " has not reached its ZooKeeper since it started.");
        }
    }
}
