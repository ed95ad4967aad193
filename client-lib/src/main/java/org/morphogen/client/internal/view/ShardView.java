package org.morphogen.client.internal.view;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * One shard of a party.
 *
 * @param id unique among the party's shards
 * @param ways chunks of the shard, by table and way; each way of a table at most once
 * @param replicas nodes that hold the shard
 */
public record ShardView(int id, List<HeldWay> ways, List<ShardReplica> replicas) {
    public ShardView {
        ways = List.copyOf(ways);
        replicas = List.copyOf(replicas);
        Set<String> seen = new HashSet<>();
        for (HeldWay held : ways) {
            if (!seen.add(held.table() + "/" + held.way())) {
                throw new IllegalArgumentException(
                        "chunks: way " + held.way() + " of " + held.table() + " appears twice");
            }
        }
    }
}
