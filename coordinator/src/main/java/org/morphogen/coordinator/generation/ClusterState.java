package org.morphogen.coordinator.generation;

import org.morphogen.coordinator.cluster.leadership.LeaderFinder;
import org.morphogen.coordinator.cluster.membership.KnownNodes;
import org.morphogen.coordinator.cluster.membership.Membership;
import org.morphogen.coordinator.cluster.membership.NodeFaults;
import org.morphogen.coordinator.cluster.membership.NodeWatch;
import org.morphogen.coordinator.cluster.mirror.ZooKeeperMirror;
import org.morphogen.coordinator.generation.view.ServedView;
import org.morphogen.server.zookeeper.ClusterPaths;

/**
 * What every coordinator knows of its cluster, whether it leads or not.
 *
 * @param mirror local copy of the party's znodes
 * @param membership registered nodes and coordinators
 * @param watch latest status of each node
 * @param view the cluster view that this coordinator serves
 */
public record ClusterState(
        ClusterPaths paths,
        ZooKeeperMirror mirror,
        Membership membership,
        LeaderFinder leaders,
        NodeWatch watch,
        ServedView view) {
    public NodeFaults faults() {
        return NodeFaults.in(mirror, paths);
    }

    /** Returns the nodes that are not shut out. To the leader's work, the others are like nodes that are away. */
    public KnownNodes inService() {
        return watch.without(() -> faults().shutOut());
    }
}
