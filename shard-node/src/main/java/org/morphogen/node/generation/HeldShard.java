package org.morphogen.node.generation;

import java.util.List;
import org.morphogen.node.pull.Replicas;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.transport.Endpoint;

/**
 * A shard that this node holds, and others as well.
 *
 * @param others host:port of the other nodes
 * @param place this node's place among all of them, from 0
 */
public record HeldShard(List<ChunkId> chunks, List<String> others, int place) {
    public HeldShard {
        chunks = List.copyOf(chunks);
        others = List.copyOf(others);
        if (place < 0 || place > others.size()) {
            throw new IllegalArgumentException(
                    "shards: place " + place + " is out of range for a replica count of " + (others.size() + 1));
        }
        others.forEach(Endpoint::parse);
    }

    Replicas replicas() {
        return new Replicas(others.stream().map(Endpoint::parse).toList(), place);
    }
}
