package org.morphogen.coordinator.admin;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.morphogen.coordinator.cluster.mirror.ZooKeeperMirror;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.RecordCodec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What administrators have changed, in ZooKeeper: the newest 500 calls at all coordinators of the party. Writes in the
 * background, so that no change has to wait for its record; what cannot be written appears only in the log.
 * Thread-safe.
 */
public final class ChangeHistory implements AutoCloseable {
    private static final int MAX_CHANGES = 500;

    private static final Logger LOG = LoggerFactory.getLogger(ChangeHistory.class);
    private static final Duration LAST_WRITES = Duration.ofSeconds(2);
    private static final RecordCodec<ChangeRecord> CODEC = new RecordCodec<>(ChangeRecord.class);

    private final CuratorFramework client;
    private final ZooKeeperMirror mirror;
    private final ClusterPaths paths;
    private final int most;
    /**
     * Has one thread, so that the outcome of a call is written after its beginning. While ZooKeeper is away, up to
     * {@value #MAX_CHANGES} writes wait.
     */
    private final ExecutorService writing = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_CHANGES),
            Thread.ofVirtual().name("changes").factory());

    public ChangeHistory(CuratorFramework client, ZooKeeperMirror mirror, ClusterPaths paths) {
        this(client, mirror, paths, MAX_CHANGES);
    }

    ChangeHistory(CuratorFramework client, ZooKeeperMirror mirror, ClusterPaths paths, int most) {
        this.most = most;
        this.client = client;
        this.mirror = mirror;
        this.paths = paths;
    }

    /** Returns the newest changes, the newest first. */
    List<ChangeRecord> newest() {
        return List.copyOf(mirror.children(paths.changes(), CODEC).values()).reversed();
    }

    /** Writes a change, or replaces what was written about it before. */
    void put(ChangeRecord change) {
        later(() -> {
            client.create().orSetData().creatingParentsIfNeeded().forPath(path(change.name()), CODEC.encode(change));
            List<String> all = client.getChildren().forPath(paths.changes()).stream()
                    .sorted()
                    .toList();
            for (String old : all.subList(0, Math.max(0, all.size() - most))) {
                delete(old);
            }
        });
    }

    /** Removes the record of a change that was refused because the leader has to make it. */
    void remove(ChangeRecord change) {
        later(() -> delete(change.name()));
    }

    private void delete(String name) throws Exception {
        try {
            client.delete().forPath(path(name));
        } catch (KeeperException.NoNodeException e) {
            LOG.debug("The record {} was already deleted", name);
        }
    }

    private String path(String name) {
        return paths.changes() + "/" + name;
    }

    @FunctionalInterface
    private interface Write {
        void run() throws Exception;
    }

    private void later(Write write) {
        try {
            writing.execute(() -> {
                try {
                    write.run();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } catch (Exception e) {
                    unwritten(e);
                }
            });
        } catch (RejectedExecutionException e) {
            unwritten(e);
        }
    }

    private static void unwritten(Exception why) {
        LOG.warn(
                "Cannot store an administrator's change in ZooKeeper, so only this log records it: {}", why.toString());
    }

    /** Waits a moment for what is still to be written. */
    @Override
    public void close() {
        writing.shutdown();
        try {
            var _ = writing.awaitTermination(LAST_WRITES.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        writing.shutdownNow();
    }
}
