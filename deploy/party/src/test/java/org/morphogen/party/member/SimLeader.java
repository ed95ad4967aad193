package org.morphogen.party.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.coordinator.cluster.placement.ReplicaRecord;
import org.morphogen.coordinator.following.stall.StallReason;
import org.morphogen.coordinator.generation.nodes.KeptRowsPolicy;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.coordinator.generation.records.GenerationState;
import org.morphogen.coordinator.generation.records.KeptRows;
import org.morphogen.coordinator.generation.records.PlacedGeneration;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Shard;

/** One term of a simulated leader. It drives {@link KeptRowsPolicy}, and models the rest of {@code GenerationControl}. */
final class SimLeader {

    private static final Duration PUBLICATION_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration RETIRED_GRACE = Duration.ofMinutes(10);

    /** What the leader answers to a supervisor's poll. */
    record Report(PartyStatus status, List<NodeInfo> nodes) {}

    final SimMachine machine;
    final SimCoordinator coordinator;
    final SimRecords records;

    private final SimWorld world;
    private final SimEnsemble.Quorum quorum;
    private final SimRows rows;
    private final long term;

    private Optional<Report> report = Optional.empty();
    private long tickNanos;
    private long progressNanos;
    private long servedNanos;

    SimLeader(SimWorld world, SimEnsemble.Quorum quorum, SimMachine machine) {
        this.world = world;
        this.quorum = quorum;
        this.machine = machine;
        this.coordinator = machine.coordinator.orElseThrow();
        this.records = quorum.records();
        this.rows = new SimRows(world, machine, records);
        this.term = ++world.terms;
        this.tickNanos = world.nanos;
        this.progressNanos = world.nanos;
        this.servedNanos = world.nanos;
        machine.tell("leads the party");
    }

    /** Returns the machines whose nodes are registered in a machine's ZooKeeper, and answer its polls. */
    static List<SimMachine> answering(SimWorld world, SimMachine asking) {
        return world.machines.stream()
                .filter(other -> other.zooKeeper.quorum.isPresent()
                        && other.zooKeeper.quorum.equals(asking.zooKeeper.quorum)
                        && world.reaches(asking, other))
                .toList();
    }

    static Map<String, NodeStatus> statuses(List<SimMachine> answering) {
        Map<String, NodeStatus> statuses = new TreeMap<>();
        answering.forEach(machine -> statuses.put(machine.node.id, machine.node.status()));
        return statuses;
    }

    /** Returns a sound copy of a snapshot that a machine can pull from a coordinator. */
    static Optional<SimSources.Snapshot> source(SimWorld world, SimMachine asking, Bytes32 digest) {
        return world.machines.stream()
                .filter(other -> other.coordinator.isPresent() && world.reaches(asking, other))
                .flatMap(other -> Optional.ofNullable(other.library.get(digest)).stream())
                .filter(SimSources.Snapshot::isSound)
                .findFirst();
    }

    List<SimMachine> answering() {
        return answering(world, machine);
    }

    boolean isInOffice() {
        return machine.zooKeeper.quorum.equals(Optional.of(quorum))
                && quorum.servers.contains(quorum.leader)
                && machine.coordinator.equals(Optional.of(coordinator));
    }

    void resign(String why) {
        machine.tell(why);
        quorum.term = Optional.empty();
    }

    void tick() {
        long elapsedNanos = world.nanos - tickNanos;
        tickNanos = world.nanos;
        report = Optional.empty();
        List<SimMachine> answering = answering();
        if (SimRebuilding.isNeeded(world, records, answering)) {
            return;
        }
        if (quorum.isFork()) {
            rows.follow(answering, elapsedNanos);
            return;
        }
        KeptRowsPolicy kept = policy(answering);
        Optional<PlacedGeneration> late = kept.turnedUp();
        if (late.isPresent()) {
            returnTo(late.get());
        } else {
            kept.replaced().forEach(record -> write("releases", record, () -> records.finish(record.replaced())));
            kept.useless().forEach(old -> keep(old, old.toKeep(statuses(answering))));
            kept.missed().forEach(old -> keep(old, old.toKeepAsIncomplete()));
        }
        records.staging().ifPresent(staging -> publish(staging, answering));
        if (records.stall != StallReason.ROWS_LOST && world.hasPassed(RETIRED_GRACE, servedNanos)) {
            records.superseded().forEach(old -> retire(old.record()));
        }
        rows.heal(answering);
        rows.supply(answering);
        rows.follow(answering, elapsedNanos);
        world.lastView = records.served();
        world.lastView.ifPresent(world.invariants::served);
        instruct(answering);
    }

    private KeptRowsPolicy policy(List<SimMachine> answering) {
        return new KeptRowsPolicy(records.all(), records.served(), records.superseded(), statuses(answering), true);
    }

    private void write(String what, GenerationRecord record, Runnable transaction) {
        machine.step();
        machine.tell(what + " generation " + record.generation());
        transaction.run();
    }

    private void retire(GenerationRecord record) {
        write("retires", record, () -> records.become(record.generation(), GenerationState.RETIRED));
    }

    private void keep(PlacedGeneration old, KeptRows kept) {
        write(
                "keeps " + (kept.incomplete() ? "the incomplete" : "the") + " rows at block " + kept.block() + " of",
                old.record(),
                () -> records.finish(old.record().keeping(kept)));
    }

    void returnTo(PlacedGeneration kept) {
        abandon("the party returns to kept rows");
        records.superseded().forEach(old -> keep(old, KeptRows.until(old.block())));
        records.served().ifPresent(served -> keep(served, served.toKeep(statuses(answering()))));
        write("returns to", kept.record(), () -> records.serveAgain(kept));
    }

    void abandon(String why) {
        records.staging()
                .ifPresent(staging -> write(
                        "abandons, since " + why + ",",
                        staging,
                        () -> records.become(staging.generation(), GenerationState.FAILED)));
    }

    void stage(SimSources.Snapshot snapshot, String attempt) {
        GenerationRecord record = SimRecords.record(
                ++world.lastGeneration, GenerationState.STAGING, snapshot.digest(), snapshot.block(), attempt);
        write("stages block " + snapshot.block() + " as", record, () -> records.put(record));
        progressNanos = world.nanos;
    }

    private void publish(GenerationRecord staging, List<SimMachine> answering) {
        long generation = staging.generation();
        AssignmentRecord assignment = records.assignments.get(generation);
        Long head = records.heads.get(generation);
        boolean advances;
        if (assignment == null) {
            advances = place(staging, answering);
        } else if (head == null && records.serving != 0) {
            advances = isLoaded(assignment, answering, staging.base().block().number());
            if (advances) {
                write(
                        "catches up",
                        staging,
                        () -> records.heads.put(
                                generation, staging.base().block().number()));
            }
        } else {
            long block = head == null ? staging.base().block().number() : head;
            advances = isLoaded(assignment, answering, block);
            if (advances && block >= records.heads.getOrDefault(records.serving, 0L)) {
                write("serves", staging, () -> records.become(generation, GenerationState.SERVING));
                servedNanos = world.nanos;
            }
        }
        if (advances) {
            progressNanos = world.nanos;
        } else if (world.hasPassed(PUBLICATION_TIMEOUT, progressNanos)) {
            abandon("it makes no progress");
        }
    }

    /** Verifies the snapshot, makes room as {@code ServicePause} does, and assigns the chunks. */
    private boolean place(GenerationRecord staging, List<SimMachine> answering) {
        SimSources.Snapshot copy = machine.library.get(staging.digest());
        List<SimMachine> eligible = rows.eligible(answering);
        if (copy != null && !copy.isSound()) {
            abandon("its snapshot is damaged");
            return true;
        }
        if (copy == null
                || eligible.isEmpty()
                || eligible.stream()
                        .anyMatch(other -> unwanted(other.node).findAny().isPresent())) {
            return false;
        }
        List<PlacedGeneration> earlier = records.superseded();
        Optional<PlacedGeneration> served = records.served();
        boolean isWhole = served.filter(now -> now.isWhole(statuses(answering))).isPresent();
        boolean lacksRoom = !earlier.isEmpty() || !world.setup.memoryForTwo();
        if (isWhole && lacksRoom && staging.replacesLostRows()) {
            abandon("the lost rows have turned up");
        } else if (served.isPresent() && !earlier.isEmpty()) {
            for (PlacedGeneration old : earlier) {
                if (isWhole) {
                    retire(old.record());
                } else {
                    keep(old, KeptRows.until(old.block()));
                }
            }
        } else if (served.isPresent() && lacksRoom) {
            keep(served.get(), served.get().toKeep(statuses(answering)));
        } else {
            AssignmentRecord assignment = SimRows.spread(staging.generation(), eligible, world.setup.replicas());
            write("places", staging, () -> records.assignments.put(staging.generation(), assignment));
            world.invariants.verified(staging.generation());
        }
        return true;
    }

    private boolean isLoaded(AssignmentRecord assignment, List<SimMachine> answering, long block) {
        return assignment
                .holders()
                .map(replica -> world.machine(replica.nodeId()))
                .allMatch(holder -> answering.contains(holder)
                        && SimRows.soundAt(List.of(holder), assignment.generation(), block)
                                == holder.node.share(assignment));
    }

    /** A generation without a record is never dropped. */
    private Stream<SimNode.Rows> unwanted(SimNode node) {
        return node.held().stream().filter(held -> {
            GenerationRecord record = records.generations.get(held.generation);
            AssignmentRecord assignment = records.assignments.get(held.generation);
            return record != null
                    && (assignment == null
                            ? record.state().isFinal()
                            : node.share(assignment) == 0 && held.version < assignment.version());
        });
    }

    /** Sends each node its next command, in the order of {@code NodeInstructions}. */
    private void instruct(List<SimMachine> answering) {
        KeptRowsPolicy kept = policy(answering);
        if (kept.awaitsLateRows()) {
            return;
        }
        for (SimMachine other : answering) {
            SimNode node = other.node;
            Stream<Runnable> drops = unwanted(node).map(held -> () -> node.drop(held, kept.setsAside(held.generation)));
            Stream<Runnable> discards = kept.discards(node.id).stream().map(aside -> () -> node.discard(aside));
            Stream<Runnable> holds = records.assignments.values().stream()
                    .filter(assignment -> node.accepts()
                            && node.share(assignment) != 0
                            && node.held(assignment.generation())
                                    // A node refuses an assignment that is older than its own.
                                    .filter(held -> held.version >= assignment.version())
                                    .isEmpty())
                    .map(assignment -> () -> node.hold(
                            records.get(assignment.generation()), assignment, records.head(assignment.generation())));
            Stream.concat(Stream.concat(drops, holds), discards).findFirst().ifPresent(command -> {
                machine.step();
                other.run(() -> {
                    other.step();
                    command.run();
                });
                world.stir();
            });
        }
    }

    /** Returns false if the leader refuses. */
    boolean drain(String nodeId, boolean undo) {
        if (SimRebuilding.isNeeded(world, records, answering())) {
            return false;
        }
        if (undo ? records.drained.remove(nodeId) : records.drained.add(nodeId)) {
            machine.tell((undo ? "ends the drain of " : "drains ") + nodeId);
        }
        return true;
    }

    Report report() {
        report = report.or(() -> Optional.of(new Report(status(), nodes())));
        return report.orElseThrow();
    }

    private PartyStatus status() {
        PartyStatus.Builder status = PartyStatus.newBuilder()
                .setLeaderId(Roster.coordinatorId(machine.entry))
                .setTerm(term);
        List<SimMachine> answering = answering();
        records.served()
                .ifPresent(served -> served.assignment().shards().forEach(shard -> {
                    Shard.Builder view =
                            status.getViewBuilder().getServingBuilder().addShardsBuilder();
                    for (ReplicaRecord replica : shard.replicas()) {
                        SimMachine holder = world.machine(replica.nodeId());
                        int sound = SimRows.soundAt(List.of(holder), served.generation(), served.block());
                        view.addReplicasBuilder()
                                .setNodeId(replica.nodeId())
                                .setReady(answering.contains(holder) && (sound >> shard.id() & 1) == 1);
                    }
                }));
        return status.build();
    }

    /** Lists the nodes that are registered or have to hold chunks. */
    private List<NodeInfo> nodes() {
        List<SimMachine> answering = answering();
        List<NodeInfo> nodes = new ArrayList<>();
        for (SimMachine other : world.machines) {
            NodeInfo.Builder info = NodeInfo.newBuilder().setNodeId(other.node.id);
            if (answering.contains(other)) {
                NodeInfo.State drained = other.node.held().isEmpty() ? NodeInfo.State.DRAINED : NodeInfo.State.DRAINING;
                nodes.add(info.setState(records.drained.contains(other.node.id) ? drained : NodeInfo.State.READY)
                        .build());
            } else if (records.assignments.values().stream().anyMatch(placed -> other.node.share(placed) != 0)) {
                nodes.add(info.setState(NodeInfo.State.GONE).build());
            }
        }
        return nodes;
    }
}
