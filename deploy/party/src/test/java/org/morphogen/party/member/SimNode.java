package org.morphogen.party.member;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.coordinator.cluster.placement.ReplicaRecord;
import org.morphogen.coordinator.cluster.placement.ShardRecord;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.snapshot.ChunkId;

/** A model of a node and its disk. A generation has three shards of one chunk each, and a set of shards is a bit mask. */
final class SimNode {

    static final int SHARDS = 3;
    static final int ALL = (1 << SHARDS) - 1;

    private static final long CHUNK_BYTES = 1L << 30;
    private static final List<ByteString> DIGESTS = IntStream.rangeClosed(0, ALL)
            .mapToObj(mask -> DeltaCodec.bytes(ChunkId.digest(chunks(mask))))
            .toList();

    /** The files of one generation. */
    static final class Rows {
        final long generation;
        final Bytes32 snapshot;
        long version;
        int wanted;
        int sound;
        long block;
        boolean isAside;

        /** When the missing chunks will have come from the snapshot; empty unless they are on their way. */
        OptionalLong pulledNanos = OptionalLong.empty();

        Rows(long generation, Bytes32 snapshot) {
            this.generation = generation;
            this.snapshot = snapshot;
        }

        int soundAt(long head) {
            return block == head ? sound : 0;
        }
    }

    final String id;
    NavigableMap<Long, Rows> disk = new TreeMap<>();

    /** The disk that is not mounted yet. Meanwhile the node uses the folder beneath it. */
    Optional<NavigableMap<Long, Rows>> late = Optional.empty();

    boolean isFull;

    private final SimWorld world;
    private final SimMachine machine;
    private long loadedNanos;
    private boolean isLoading;

    SimNode(SimWorld world, SimMachine machine) {
        this.world = world;
        this.machine = machine;
        this.id = Roster.nodeId(machine.entry);
    }

    static List<ChunkId> chunks(int mask) {
        return IntStream.range(0, SHARDS)
                .filter(shard -> (mask >> shard & 1) == 1)
                .mapToObj(shard -> new ChunkId("accounts", 0, shard))
                .toList();
    }

    /** Returns the shards that an assignment gives to this node. */
    int share(AssignmentRecord assignment) {
        int mask = 0;
        for (ShardRecord shard : assignment.shards()) {
            for (ReplicaRecord replica : shard.replicas()) {
                mask |= replica.nodeId().equals(id) ? 1 << shard.id() : 0;
            }
        }
        return mask;
    }

    void start() {
        isLoading = !disk.isEmpty();
        loadedNanos = world.nanos + Duration.ofSeconds(world.random.nextInt(60)).toNanos();
        disk.values().forEach(rows -> rows.pulledNanos = OptionalLong.empty());
    }

    void tick() {
        if (isLoading && world.nanos >= loadedNanos) {
            isLoading = false;
            machine.tell("has loaded its rows");
        }
    }

    /** Whether it can take commands, rows and blocks. */
    boolean works() {
        return !isLoading && !isFull;
    }

    Optional<Rows> held(long generation) {
        return Optional.ofNullable(disk.get(generation)).filter(rows -> !rows.isAside);
    }

    List<Rows> held() {
        return disk.values().stream().filter(rows -> !rows.isAside).toList();
    }

    void hold(GenerationRecord record, AssignmentRecord assignment) {
        Rows rows = disk.computeIfAbsent(record.generation(), generation -> new Rows(generation, record.digest()));
        rows.isAside = false;
        rows.version = assignment.version();
        rows.wanted = share(assignment);
        if ((rows.sound & ~rows.wanted) != 0) {
            world.invariants.deleting(machine, rows, false, () -> rows.sound &= rows.wanted);
        }
        makeRoom(rows);
    }

    private void makeRoom(Rows rows) {
        if (!world.setup.diskForTwo() && rows.sound != rows.wanted) {
            List.copyOf(disk.values()).stream().filter(old -> old.isAside).forEach(old -> delete(old, true));
        }
    }

    void drop(Rows rows, boolean setAside) {
        if (setAside) {
            rows.isAside = true;
            rows.pulledNanos = OptionalLong.empty();
            machine.tell("sets generation " + rows.generation + " aside");
        } else {
            delete(rows, false);
        }
    }

    void discard(long generation) {
        Optional.ofNullable(disk.get(generation)).filter(rows -> rows.isAside).ifPresent(rows -> delete(rows, false));
    }

    private void delete(Rows rows, boolean forRoom) {
        machine.tell("deletes generation " + rows.generation + (forRoom ? " for room" : ""));
        world.invariants.deleting(machine, rows, forRoom, () -> disk.remove(rows.generation));
    }

    NodeStatus status() {
        NodeStatus.Builder status = NodeStatus.newBuilder().setNodeId(id).setDiskFreeBytes(isFull ? 0 : CHUNK_BYTES);
        NodeStatus.State state = NodeStatus.State.EMPTY;
        for (Rows rows : disk.values()) {
            if (rows.isAside) {
                status.addSetAside(status(rows, rows.sound));
                continue;
            }
            status.addGenerations(status(rows, isLoading ? 0 : rows.sound));
            if (isLoading || rows.pulledNanos.isPresent()) {
                state = NodeStatus.State.LOADING;
            } else if (state != NodeStatus.State.LOADING) {
                state = rows.sound == rows.wanted ? NodeStatus.State.READY : NodeStatus.State.DEGRADED;
            }
        }
        return status.setState(state).build();
    }

    private GenerationStatus status(Rows rows, int ready) {
        GenerationStatus.Builder status = GenerationStatus.newBuilder()
                .setGeneration(rows.generation)
                .setSnapshotDigest(DeltaCodec.bytes(rows.snapshot))
                .setAssignmentVersion(rows.version)
                .setChunksDigest(DIGESTS.get(rows.wanted))
                .setChunksWanted(Integer.bitCount(rows.wanted))
                .setChunksReady(Integer.bitCount(ready))
                .setWantsReplica(!isLoading && ready != rows.wanted && rows.pulledNanos.isEmpty());
        if (ready != 0) {
            status.setHead(SimRecords.epoch(rows.block).binding());
            if (ready != rows.wanted) {
                chunks(rows.wanted & ~ready).forEach(chunk -> status.addMissingChunks(DeltaCodec.write(chunk)));
            }
        }
        return status.build();
    }
}
