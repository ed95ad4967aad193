package org.morphogen.node.membership;

import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.zookeeper.ClusterPaths;

/**
 * Checks that a node does not register in the other party's ZooKeeper, where it would wait for instructions forever. A
 * ZooKeeper is the other party's if only that party has ever had a leader there. Not thread-safe.
 */
final class ZooKeeperPartyCheck {
    private final CuratorFramework zooKeeper;
    private final int party;
    private boolean isOwn;

    ZooKeeperPartyCheck(CuratorFramework zooKeeper, int party) {
        this.zooKeeper = zooKeeper;
        this.party = party;
    }

    /**
     * Returns why this node must not register in this ZooKeeper; empty if it may. Once the node's own party has been
     * found there, ZooKeeper is not asked again.
     */
    Optional<MorphogenException> problem() throws Exception {
        isOwn = isOwn || hadLeader(party);
        if (isOwn || !hadLeader(1 - party)) {
            return Optional.empty();
        }
        return Optional.of(FailureReason.SETTINGS_INVALID.because(
                "party: this node is set to party %d, but its ZooKeeper belongs to party %d; correct party or zookeeper."
                        .formatted(party, 1 - party)));
    }

    private boolean hadLeader(int ofParty) throws Exception {
        return zooKeeper.checkExists().forPath(new ClusterPaths(ofParty).term()) != null;
    }
}
