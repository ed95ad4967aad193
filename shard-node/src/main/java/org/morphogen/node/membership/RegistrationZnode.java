package org.morphogen.node.membership;

import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.morphogen.server.zookeeper.NodeRegistration;
import org.morphogen.server.zookeeper.RecordCodec;

/** The znode in ZooKeeper with which a shard node is registered. */
final class RegistrationZnode {
    private static final RecordCodec<NodeRegistration> CODEC = new RecordCodec<>(NodeRegistration.class);

    private final CuratorFramework zooKeeper;
    private final String path;

    /** The registration that was found in ZooKeeper. */
    record FoundRegistration(NodeRegistration registration, boolean ownSession, int version) {}

    RegistrationZnode(CuratorFramework zooKeeper, String path) {
        this.zooKeeper = zooKeeper;
        this.path = path;
    }

    /** Returns the registration in ZooKeeper under this node's id, or null if there is none. */
    @Nullable
    FoundRegistration read() throws Exception {
        Stat stat = new Stat();
        try {
            byte[] bytes = zooKeeper.getData().storingStatIn(stat).forPath(path);
            long ownSession = zooKeeper.getZookeeperClient().getZooKeeper().getSessionId();
            return new FoundRegistration(
                    CODEC.decode(path, bytes), stat.getEphemeralOwner() == ownSession, stat.getVersion());
        } catch (KeeperException.NoNodeException e) {
            return null;
        }
    }

    /**
     * Registers the node for as long as this ZooKeeper session lasts. Returns false if there is a registration under
     * its id already.
     */
    boolean create(NodeRegistration registration) throws Exception {
        try {
            zooKeeper
                    .create()
                    .creatingParentsIfNeeded()
                    .withMode(CreateMode.EPHEMERAL)
                    .forPath(path, CODEC.encode(registration));
            return true;
        } catch (KeeperException.NodeExistsException e) {
            return false;
        }
    }

    /** Removes the registration from ZooKeeper, unless it was changed or replaced after {@code found} was read. */
    void delete(FoundRegistration found) throws Exception {
        try {
            zooKeeper.delete().withVersion(found.version()).forPath(path);
        } catch (KeeperException.NoNodeException | KeeperException.BadVersionException e) {
            return;
        }
    }
}
