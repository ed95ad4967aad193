package org.morphogen.coordinator.cluster.leadership;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.zookeeper.KeeperException;
import org.morphogen.failure.FailureReason;
import org.morphogen.server.zookeeper.ClusterPaths;

/**
 * Writes a leader's changes to ZooKeeper, in transactions that succeed only while its term is the newest. So a leader
 * that has lost its term without knowing it cannot change anything. Thread-safe.
 */
public final class FencedWriter {
    /**
     * Most bytes of paths and contents in one transaction; ZooKeeper closes the connection on a packet of 1 MiB or
     * more.
     */
    static final int MAX_BYTES = 960 << 10;

    private final CuratorFramework client;
    private final ClusterPaths paths;
    private final LeaderTerm term;

    /** Creates a writer whose changes succeed only while {@code term} is the newest. */
    public FencedWriter(CuratorFramework client, ClusterPaths paths, LeaderTerm term) {
        this.client = client;
        this.paths = paths;
        this.term = term;
    }

    /** Returns the leader's term in which this writer can make changes. */
    public LeaderTerm term() {
        return term;
    }

    /**
     * Makes all changes in ZooKeeper or none. Fails with REQUEST_TOO_LARGE, without sending anything, if they exceed
     * {@link #MAX_BYTES}.
     */
    public void commit(List<ZnodeWrite> writes) throws LeadershipLostException {
        requireFits(writes);
        try {
            List<CuratorOp> operations = new ArrayList<>();
            operations.add(
                    client.transactionOp().check().withVersion(term.fence()).forPath(paths.term()));
            for (ZnodeWrite write : writes) {
                operations.add(operation(write));
            }
            send(operations, writes);
        } catch (KeeperException.BadVersionException e) {
            throw new LeadershipLostException(FailureReason.STALE_TERM
                    .because("Term " + term.number() + " is over; nothing was written.")
                    .causedBy(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unknownOutcome(e);
        } catch (Exception e) {
            throw unknownOutcome(e);
        }
    }

    /**
     * Sends a transaction to ZooKeeper. Curator repeats it if the answer was lost, and ZooKeeper refuses the repetition
     * if the first attempt was carried out. So a refused transaction counts as successful if all of its changes are
     * there.
     */
    private void send(List<CuratorOp> operations, List<ZnodeWrite> writes) throws Exception {
        try {
            client.transaction().forOperations(operations);
        } catch (KeeperException.NodeExistsException | KeeperException.NoNodeException e) {
            for (ZnodeWrite write : writes) {
                if (!isMade(write)) {
                    throw e;
                }
            }
        }
    }

    private boolean isMade(ZnodeWrite write) throws Exception {
        return switch (write) {
            case ZnodeWrite.Create create -> holds(create.path(), create.bytes());
            case ZnodeWrite.Update update -> holds(update.path(), update.bytes());
            case ZnodeWrite.Delete delete -> client.checkExists().forPath(delete.path()) == null;
        };
    }

    private boolean holds(String path, ByteString bytes) throws Exception {
        try {
            return ByteString.copyFrom(client.getData().forPath(path)).equals(bytes);
        } catch (KeeperException.NoNodeException e) {
            return false;
        }
    }

    /**
     * Refuses a transaction that is too large for ZooKeeper. If it were sent, ZooKeeper would close the connection, and
     * this leader and every later one would try it again.
     */
    private static void requireFits(List<ZnodeWrite> writes) {
        long bytes = writes.stream().mapToLong(ZnodeWrite::bytesSent).sum();
        if (bytes > MAX_BYTES) {
            throw FailureReason.REQUEST_TOO_LARGE
                    .because(("A change of %d bytes to %s is more than the %d that ZooKeeper accepts; use fewer,"
                                    + " larger nodes.")
                            .formatted(bytes, writes.getFirst().path(), MAX_BYTES))
                    .with("limit", Integer.toString(MAX_BYTES));
        }
    }

    private CuratorOp operation(ZnodeWrite write) throws Exception {
        return switch (write) {
            case ZnodeWrite.Create create ->
                client.transactionOp()
                        .create()
                        .forPath(create.path(), create.bytes().toByteArray());
            case ZnodeWrite.Update update ->
                client.transactionOp()
                        .setData()
                        .forPath(update.path(), update.bytes().toByteArray());
            case ZnodeWrite.Delete delete -> client.transactionOp().delete().forPath(delete.path());
        };
    }

    private static LeadershipLostException unknownOutcome(Exception cause) {
        return new LeadershipLostException(FailureReason.UNAVAILABLE
                .because("ZooKeeper did not confirm a write (" + cause.getMessage() + ").")
                .causedBy(cause));
    }
}
