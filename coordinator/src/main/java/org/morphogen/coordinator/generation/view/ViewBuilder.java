package org.morphogen.coordinator.generation.view;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.coordinator.cluster.placement.ConsecutiveChunks;
import org.morphogen.coordinator.cluster.placement.ReplicaRecord;
import org.morphogen.coordinator.cluster.placement.ShardRecord;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.RoutingTable;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.WayChunks;
import org.morphogen.snapshot.ChunkId;

/**
 * Builds the part of the cluster view that describes one generation to clients: its epochs, its shards and their nodes.
 */
public final class ViewBuilder {
    private final Map<String, NodeAddress> addresses;
    private final BiPredicate<String, ShardRecord> ready;

    /**
     * Creates a builder of cluster views for the current state of the party.
     *
     * @param addresses where clients reach the running nodes, by node id
     * @param ready whether the node with an id can answer queries for a shard, all of whose chunks it then holds
     */
    public ViewBuilder(Map<String, NodeAddress> addresses, BiPredicate<String, ShardRecord> ready) {
        this.addresses = Map.copyOf(addresses);
        this.ready = ready;
    }

    /**
     * Builds the description of a generation for clients.
     *
     * @param window epochs that clients can query, oldest first; at least one
     * @param assignment which nodes hold which chunks of the generation
     */
    public ServedGeneration served(
            Bytes32 digest, EpochBinding base, List<EpochBinding> window, AssignmentRecord assignment) {
        ServedGeneration.Builder served = ServedGeneration.newBuilder()
                .setGeneration(assignment.generation())
                .setSnapshotDigest(DeltaCodec.bytes(digest))
                .setBaseEpoch(base)
                .setHead(window.getLast())
                .addAllWindow(window)
                .setAssignmentVersion(assignment.version());
        assignment.shards().forEach(shard -> served.addShards(shard(shard)));
        return served.build();
    }

    /** Returns which nodes hold which chunks of a generation, according to its description for clients. */
    public static AssignmentRecord assignment(ServedGeneration served) {
        return new AssignmentRecord(
                served.getGeneration(),
                served.getAssignmentVersion(),
                served.getShardsList().stream().map(ViewBuilder::record).toList());
    }

    /** Returns which nodes hold which chunks of a shard, according to its description for clients. */
    public static ShardRecord record(Shard shard) {
        return new ShardRecord(
                shard.getId(),
                shard.getReplicasList().stream()
                        .map(replica -> new ReplicaRecord(replica.getNodeId(), replica.getEndpoint()))
                        .toList(),
                shard.getChunksList().stream()
                        .flatMap(way -> way.getRangesList().stream()
                                .map(range -> new ConsecutiveChunks(
                                        way.getTable(), way.getWay(), range.getFirst(), range.getCount())))
                        .toList());
    }

    /** Returns whether a shard has a chunk. Does not list its chunks, which could be too many in somebody else's view. */
    public static boolean holds(Shard shard, ChunkId chunk) {
        return shard.getChunksList().stream()
                .filter(way -> way.getTable().equals(chunk.table()) && way.getWay() == chunk.way())
                .flatMap(way -> way.getRangesList().stream())
                .anyMatch(range ->
                        range.getFirst() <= chunk.index() && chunk.index() - range.getFirst() < range.getCount());
    }

    /**
     * Returns what tells nodes where each chunk of a generation is.
     *
     * @param shutOut ids of the nodes that are left out wherever a shard has another replica
     * @param endpoint returns where members reach a node
     */
    public static RoutingTable routingTable(
            AssignmentRecord assignment, Set<String> shutOut, Function<ReplicaRecord, String> endpoint) {
        RoutingTable.Builder table = RoutingTable.newBuilder();
        for (ShardRecord record : assignment.shards()) {
            Shard.Builder shard = withoutReplicas(record);
            boolean hasOther = record.replicas().stream().anyMatch(replica -> !shutOut.contains(replica.nodeId()));
            record.holders()
                    .filter(holder -> !hasOther || !shutOut.contains(holder.nodeId()))
                    .forEach(holder -> shard.addReplicas(Replica.newBuilder()
                            .setNodeId(holder.nodeId())
                            .setEndpoint(endpoint.apply(holder))
                            .setReady(record.replicas().contains(holder))));
            table.addShards(shard);
        }
        return table.getShardsCount() > 1 ? table.build() : RoutingTable.getDefaultInstance();
    }

    private Shard shard(ShardRecord record) {
        Shard.Builder shard = withoutReplicas(record);
        record.replicas().forEach(replica -> shard.addReplicas(replica(replica, record)));
        return shard.build();
    }

    private static Shard.Builder withoutReplicas(ShardRecord record) {
        Shard.Builder shard = Shard.newBuilder().setId(record.id());
        Map<String, List<ConsecutiveChunks>> byWay = new LinkedHashMap<>();
        record.runs()
                .forEach(run -> byWay.computeIfAbsent(run.table() + "/" + run.way(), _ -> new ArrayList<>())
                        .add(run));
        byWay.values().forEach(runs -> shard.addChunks(way(runs)));
        return shard;
    }

    private static WayChunks way(List<ConsecutiveChunks> runs) {
        WayChunks.Builder way = WayChunks.newBuilder()
                .setTable(runs.getFirst().table())
                .setWay(runs.getFirst().way());
        runs.forEach(run ->
                way.addRanges(ChunkRange.newBuilder().setFirst(run.first()).setCount(run.count())));
        return way.build();
    }

    private Replica replica(ReplicaRecord record, ShardRecord shard) {
        NodeAddress address = addresses.getOrDefault(record.nodeId(), new NodeAddress(record.endpoint()));
        return Replica.newBuilder()
                .setNodeId(record.nodeId())
                .setEndpoint(address.endpoint())
                .setWebEndpoint(address.webEndpoint())
                .setLanes(true)
                .setFolds(address.folds())
                .setForwards(true)
                .setReady(ready.test(record.nodeId(), shard))
                .build();
    }
}
