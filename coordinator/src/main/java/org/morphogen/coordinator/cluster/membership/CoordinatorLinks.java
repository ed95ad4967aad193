package org.morphogen.coordinator.cluster.membership;

import java.util.Set;
import org.morphogen.server.zookeeper.RecordCodec;

/**
 * What a coordinator reaches, as it tells the others in ZooKeeper.
 *
 * @param reached the nodes that have answered its last poll
 * @param unreached the registered nodes that have missed several
 * @param reachesAllShards whether the reached nodes have all rows of the served generation
 */
public record CoordinatorLinks(Set<String> reached, Set<String> unreached, boolean reachesAllShards) {
    public static final CoordinatorLinks NONE = new CoordinatorLinks(Set.of(), Set.of(), false);
    public static final RecordCodec<CoordinatorLinks> CODEC = new RecordCodec<>(CoordinatorLinks.class);

    public CoordinatorLinks {
        reached = Set.copyOf(reached);
        unreached = Set.copyOf(unreached);
    }
}
