package org.morphogen.coordinator.cluster.leadership;

import java.util.List;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.RecordCodec;

/** Takes a new term for a coordinator that was elected leader: raises the number in ZooKeeper by compare-and-set. */
final class TermCounter {
    private static final int TRIES = 10;
    private static final RecordCodec<TermRecord> CODEC = new RecordCodec<>(TermRecord.class);

    private final CuratorFramework client;
    private final ClusterPaths paths;
    private final String coordinatorId;

    TermCounter(CuratorFramework client, ClusterPaths paths, String coordinatorId) {
        this.client = client;
        this.paths = paths;
        this.coordinatorId = coordinatorId;
    }

    /**
     * Takes a leader's term above the newest one in ZooKeeper and above {@code above}; fails with UNAVAILABLE or
     * STORAGE_FAILED.
     */
    LeaderTerm raise(long above) {
        try {
            makeParents();
            for (int i = 0; i < TRIES; i++) {
                Optional<LeaderTerm> raised = tryRaise(above);
                if (raised.isPresent()) {
                    return raised.get();
                }
            }
            throw unavailable("other coordinators kept changing it", null);
        } catch (MorphogenException e) {
            throw e;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable("interrupted while writing", e);
        } catch (Exception e) {
            throw unavailable(String.valueOf(e.getMessage()), e);
        }
    }

    /** Tries once to raise the term in ZooKeeper; empty when another coordinator changed it at the same time. */
    private Optional<LeaderTerm> tryRaise(long above) throws Exception {
        try {
            return Optional.of(client.checkExists().forPath(paths.term()) == null ? first(above) : next(above));
        } catch (KeeperException.BadVersionException
                | KeeperException.NodeExistsException
                | KeeperException.NoNodeException e) {
            return Optional.empty();
        }
    }

    private LeaderTerm first(long above) throws Exception {
        TermRecord record = new TermRecord(above + 1, coordinatorId);
        client.create().forPath(paths.term(), CODEC.encode(record));
        return new LeaderTerm(record.term(), 0);
    }

    private LeaderTerm next(long above) throws Exception {
        Stat stat = new Stat();
        byte[] bytes = client.getData().storingStatIn(stat).forPath(paths.term());
        long stored = CODEC.decode(paths.term(), bytes).term();
        TermRecord record = new TermRecord(Math.max(stored, above) + 1, coordinatorId);
        Stat written = client.setData().withVersion(stat.getVersion()).forPath(paths.term(), CODEC.encode(record));
        return new LeaderTerm(record.term(), written.getVersion());
    }

    /**
     * Creates the znodes below which the party's records lie, if they are missing; several coordinators may do so at
     * the same time.
     */
    private void makeParents() throws Exception {
        for (String parent : List.of(
                paths.nodes(),
                paths.coordinators(),
                paths.generations(),
                paths.assignments(),
                paths.windows(),
                paths.rounds())) {
            client.checkExists().creatingParentsIfNeeded().forPath(parent + "/any");
        }
    }

    private MorphogenException unavailable(String why, @Nullable Throwable cause) {
        return FailureReason.UNAVAILABLE
                .because("The term at " + paths.term() + " was not raised: " + why + ".")
                .causedBy(cause);
    }
}
