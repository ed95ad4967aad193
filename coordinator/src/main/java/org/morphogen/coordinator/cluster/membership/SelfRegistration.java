package org.morphogen.coordinator.cluster.membership;

import java.io.IOException;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.zookeeper.CreateMode;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.RecordCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this coordinator in ZooKeeper as long as it runs, with an ephemeral znode. Creates the znode again whenever
 * a ZooKeeper session was lost.
 */
public final class SelfRegistration implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SelfRegistration.class);
    private static final RecordCodec<CoordinatorRegistration> CODEC = new RecordCodec<>(CoordinatorRegistration.class);

    private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(1);

    private final PersistentNode node;

    /** Prepares the registration of this coordinator; {@link #start} writes it to ZooKeeper. */
    public SelfRegistration(CuratorFramework client, ClusterPaths paths, CoordinatorRegistration self) {
        this(client, paths.coordinator(self.coordinatorId()), CODEC.encode(self));
    }

    /** Prepares another record that lasts as long as this coordinator's session. */
    public SelfRegistration(CuratorFramework client, String path, byte[] record) {
        node = new PersistentNode(client, CreateMode.EPHEMERAL, false, path, record);
    }

    /** Replaces the record in the background. That can fail silently, so repeat it until ZooKeeper shows it. */
    public void update(byte[] record) {
        try {
            node.setData(record);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.debug("Cannot update the record yet", e);
        }
    }

    /** Registers this coordinator in the background, as soon as ZooKeeper can be reached. */
    public void start() {
        node.start();
    }

    /**
     * Removes this coordinator's registration from ZooKeeper. Gives up after {@link #REMOVAL_TIMEOUT}, because Curator
     * would try for minutes while ZooKeeper is unreachable; the registration then ends with the session.
     */
    @Override
    public void close() {
        Thread removing = Thread.ofVirtual().start(this::remove);
        try {
            removing.join(REMOVAL_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void remove() {
        try {
            node.close();
        } catch (IOException | IllegalStateException e) {
            LOG.debug("Cannot remove the registration; it ends with the session", e);
        }
    }
}
