package org.morphogen.coordinator.health.comparison;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.coordinator.generation.view.ViewBuilder;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;

/**
 * What a shard holds of one table.
 *
 * @param chunks ascending, at least one
 */
record ShardTable(Shard shard, TableManifest table, List<ChunkId> chunks) {
    ShardTable {
        chunks = List.copyOf(chunks);
    }

    /** Returns all tables of all shards of a generation, shard by shard. */
    static List<ShardTable> all(ServedGeneration serving, Manifest manifest) {
        return serving.getShardsList().stream()
                .flatMap(shard -> of(shard, manifest))
                .toList();
    }

    private static Stream<ShardTable> of(Shard shard, Manifest manifest) {
        return ViewBuilder.record(shard).chunks().stream()
                .collect(Collectors.groupingBy(ChunkId::table, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(held -> new ShardTable(shard, manifest.table(held.getKey()).orElseThrow(), held.getValue()));
    }
}
