package org.morphogen.coordinator.generation.view;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.WayChunks;
import org.morphogen.server.cluster.EntryShards;

/**
 * Derives the view that clients get from the one with the real shards. In it each entry shard has its ways whole, so that a
 * client sends each key once and gets each row once. Stateless.
 */
public final class WholeWays {
    private WholeWays() {}

    static ClusterView forClients(ClusterView stored) {
        ClusterView.Builder view = stored.toBuilder().clearEarlier();
        if (stored.hasServing()) {
            view.setServing(forClients(stored.getServing()));
        }
        stored.getEarlierList().forEach(earlier -> view.addEarlier(forClients(earlier)));
        return view.build();
    }

    /**
     * Clients get the real shards while a shard has no ready replica that is not cut off. They may reach what the party
     * does not, and then sum by themselves.
     */
    public static ServedGeneration forClients(ServedGeneration stored) {
        List<Shard> real =
                stored.getShardsList().stream().map(WholeWays::withoutShutOut).toList();
        List<Shard> shards = real.stream().allMatch(WholeWays::hasUsableReplica)
                ? real.stream()
                        .filter(shard -> !EntryShards.waysOf(shard).isEmpty())
                        .map(entry -> whole(entry, EntryShards.behind(entry, real)))
                        .toList()
                : real;
        return stored.toBuilder()
                .clearShards()
                .addAllShards(shards.stream().map(WholeWays::withoutOwnFields).toList())
                .build();
    }

    /** Clients would try a replica that is merely not ready, once the others are busy. */
    private static Shard withoutShutOut(Shard shard) {
        List<Replica> others = shard.getReplicasList().stream()
                .filter(replica -> !replica.getShutOut())
                .toList();
        return others.isEmpty()
                ? shard
                : shard.toBuilder().clearReplicas().addAllReplicas(others).build();
    }

    private static boolean hasUsableReplica(Shard shard) {
        return shard.getReplicasList().stream().anyMatch(replica -> replica.getReady() && !replica.getCutOff());
    }

    private static Shard whole(Shard entry, List<Shard> behind) {
        Shard.Builder whole = entry.toBuilder().clearChunks();
        for (WayChunks way : EntryShards.waysOf(entry)) {
            int count = Stream.concat(Stream.of(entry), behind.stream())
                    .flatMap(shard -> shard.getChunksList().stream())
                    .filter(part -> EntryShards.isSameWay(way, part))
                    .flatMap(part -> part.getRangesList().stream())
                    .mapToInt(ChunkRange::getCount)
                    .sum();
            whole.addChunks(way.toBuilder()
                    .clearRanges()
                    .addRanges(ChunkRange.newBuilder().setCount(count)));
        }
        List<Replica> holders = behind.stream()
                .flatMap(shard -> shard.getReplicasList().stream())
                .toList();
        for (Replica.Builder replica : whole.getReplicasBuilderList()) {
            replica.setReady(replica.getReady() && !replica.getCutOff())
                    .setFolds(replica.getFolds() && holders.stream().allMatch(Replica::getFolds));
        }
        return whole.build();
    }

    private static Shard withoutOwnFields(Shard shard) {
        Shard.Builder sent = shard.toBuilder();
        sent.getReplicasBuilderList()
                .forEach(replica -> replica.clearForwards().clearCutOff().clearShutOut());
        return sent.build();
    }

    /**
     * Marks the ready entry nodes that reach none of the ready holders of some part of their ways.
     *
     * @param reached returns the ids of the nodes that a node reaches
     */
    public static void markCutOff(ServedGeneration.Builder stored, Function<String, Collection<String>> reached) {
        List<Shard> real = List.copyOf(stored.getShardsList());
        for (int i = 0; i < real.size(); i++) {
            List<Shard> behind = EntryShards.behind(real.get(i), real);
            for (Replica.Builder replica : stored.getShardsBuilder(i).getReplicasBuilderList()) {
                String node = replica.getNodeId();
                replica.setCutOff(replica.getReady()
                        && behind.stream().anyMatch(shard -> isOutOfReach(shard, node, reached.apply(node))));
            }
        }
    }

    private static boolean isOutOfReach(Shard shard, String from, Collection<String> reached) {
        List<String> ready = shard.getReplicasList().stream()
                .filter(Replica::getReady)
                .map(Replica::getNodeId)
                .toList();
        return !ready.isEmpty() && !ready.contains(from) && Collections.disjoint(ready, reached);
    }
}
