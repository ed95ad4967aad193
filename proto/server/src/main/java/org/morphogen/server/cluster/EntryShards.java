package org.morphogen.server.cluster;

import com.google.protobuf.ByteString;
import java.util.List;
import org.morphogen.hash.Sha256;
import org.morphogen.protocol.v1.RoutingTable;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.WayChunks;

/**
 * What coordinators and nodes both derive from the real shards. Clients send the keys for a way to the replicas of its
 * entry shard, which is the shard that has the way's first chunk.
 */
public final class EntryShards {
    private EntryShards() {}

    /** Returns what a shard has of the ways whose entry shard it is. */
    public static List<WayChunks> waysOf(Shard entry) {
        return entry.getChunksList().stream()
                .filter(way -> way.getRangesList().stream().anyMatch(range -> range.getFirst() == 0))
                .toList();
    }

    /** Returns the other shards that have parts of those ways. */
    public static List<Shard> behind(Shard entry, List<Shard> shards) {
        List<WayChunks> ways = waysOf(entry);
        return shards.stream()
                .filter(shard -> shard.getId() != entry.getId())
                .filter(shard -> shard.getChunksList().stream()
                        .anyMatch(part -> ways.stream().anyMatch(way -> isSameWay(way, part))))
                .toList();
    }

    public static boolean isSameWay(WayChunks one, WayChunks other) {
        return one.getWay() == other.getWay() && one.getTable().equals(other.getTable());
    }

    /** Returns the digest by which the leader sees which routing table a node has. */
    public static ByteString digest(RoutingTable table) {
        return ByteString.copyFrom(Sha256.digest().digest(table.toByteArray()));
    }
}
