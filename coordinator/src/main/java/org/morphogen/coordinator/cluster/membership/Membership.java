package org.morphogen.coordinator.cluster.membership;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.morphogen.coordinator.cluster.mirror.ZooKeeperMirror;
import org.morphogen.server.cluster.ClusterId;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.NodeRegistration;
import org.morphogen.server.zookeeper.RecordCodec;
import org.morphogen.transport.Endpoint;

/**
 * The nodes and coordinators that are registered in ZooKeeper, according to this coordinator's copy of its contents.
 * Thread-safe.
 */
public final class Membership {
    private static final RecordCodec<NodeRegistration> NODE = new RecordCodec<>(NodeRegistration.class);
    private static final RecordCodec<CoordinatorRegistration> COORDINATOR =
            new RecordCodec<>(CoordinatorRegistration.class);

    private final ZooKeeperMirror mirror;
    private final ClusterPaths paths;

    public Membership(ZooKeeperMirror mirror, ClusterPaths paths) {
        this.mirror = mirror;
        this.paths = paths;
    }

    /** Whether ZooKeeper has been read at least once. Before that, no node seems to be registered. */
    public boolean known() {
        return mirror.filled();
    }

    /** Returns the id of the cluster that ZooKeeper's records belong to; empty before the party's first leader. */
    public Optional<ClusterId> cluster() {
        return clusterRecord().map(ClusterRecord::clusterId);
    }

    /** Returns ZooKeeper's record of the party's cluster id; empty before the party's first leader. */
    public Optional<ClusterRecord> clusterRecord() {
        return mirror.read(paths.cluster(), ClusterRecord.CODEC);
    }

    /** Returns the registered nodes by id. */
    public SortedMap<String, NodeRegistration> nodes() {
        return mirror.children(paths.nodes(), NODE);
    }

    /** Returns the registered coordinators by id. */
    public SortedMap<String, CoordinatorRegistration> coordinators() {
        return mirror.children(paths.coordinators(), COORDINATOR);
    }

    public Optional<CoordinatorRegistration> coordinator(String coordinatorId) {
        return mirror.read(paths.coordinator(coordinatorId), COORDINATOR);
    }

    /** Returns where the registered coordinators are, but for the one with this id. */
    public List<Endpoint> otherCoordinators(String ownId) {
        return coordinators().values().stream()
                .filter(one -> !one.coordinatorId().equals(ownId))
                .map(one -> Endpoint.parse(one.endpoint()))
                .toList();
    }

    /** Returns what each coordinator reaches, by its id. */
    public SortedMap<String, CoordinatorLinks> links() {
        return mirror.children(paths.links(), CoordinatorLinks.CODEC);
    }
}
