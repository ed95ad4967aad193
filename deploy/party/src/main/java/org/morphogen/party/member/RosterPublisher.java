package org.morphogen.party.member;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.KeeperException;
import org.morphogen.protocol.v1.MachineList;
import org.morphogen.server.zookeeper.SessionPassword;
import org.morphogen.transport.Endpoint;

/** Keeps the roster, without its secrets, in the znode from which this machine's coordinator reads it. For one thread. */
final class RosterPublisher implements AutoCloseable {

    private static final int SESSION_MILLIS = 10_000;
    private static final int CONNECT_MILLIS = 2_000;

    private final CuratorFramework client;
    private final String path;

    RosterPublisher(Endpoint zooKeeper, Path sessionPassword, String path) {
        this.path = path;
        this.client = CuratorFrameworkFactory.builder()
                .connectString(zooKeeper.toString())
                .ensembleTracker(false)
                .authorization(List.of(SessionPassword.in(sessionPassword)))
                .dontUseContainerParents()
                .sessionTimeoutMs(SESSION_MILLIS)
                .connectionTimeoutMs(CONNECT_MILLIS)
                .retryPolicy(new RetryNTimes(0, 0))
                .build();
        client.start();
    }

    /** Writes only what differs from the znode, so it also restores one that ZooKeeper has lost. */
    void publish(MachineList list) throws InterruptedException {
        if (!client.getZookeeperClient().isConnected()) {
            return;
        }
        byte[] bytes = list.toByteArray();
        try {
            if (client.checkExists().forPath(path) == null) {
                client.create().creatingParentsIfNeeded().forPath(path, bytes);
            } else if (!Arrays.equals(client.getData().forPath(path), bytes)) {
                client.setData().forPath(path, bytes);
            }
        } catch (KeeperException _) {
            // The party's status tells of a ZooKeeper that is away, and the next call tries again.
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("The roster cannot be published", e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
