package org.morphogen.deploy.zookeeper;

import java.io.File;
import java.io.IOException;
import org.apache.zookeeper.server.PurgeTxnLog;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A ZooKeeper server that deletes old logs after each of its snapshots. ZooKeeper's own purging runs hourly at best, and a
 * party that catches up can write gigabytes in an hour.
 */
final class PurgingServer extends ZooKeeperServer {
    private static final Logger LOG = LoggerFactory.getLogger(PurgingServer.class);

    /** ZooKeeper does not allow fewer. */
    private static final int KEPT_SNAPSHOTS = 3;

    /** Each kept snapshot keeps its log, which by default grows to 4 GiB. */
    private static final int MAX_LOG_KIBIBYTES = 32 << 10;

    /** Space that is allocated ahead counts as log, so with the default of 64 MiB every write would begin a new log. */
    private static final int ALLOCATION_KIBIBYTES = 4 << 10;

    private final File data;
    private final Runnable onFailure;

    private PurgingServer(File data, int tickMillis, Runnable onFailure) throws IOException {
        super(data, data, tickMillis);
        this.data = data;
        this.onFailure = onFailure;
    }

    /** Purges first, since logs that an earlier release never deleted may have filled the disk. */
    static ZooKeeperServer open(File data, int tickMillis, Runnable onFailure) throws IOException {
        limitLogs();
        purge(data);
        return new PurgingServer(data, tickMillis, onFailure);
    }

    /** Call it before ZooKeeper's classes load. */
    static void limitLogs() {
        System.getProperties().putIfAbsent("zookeeper.snapSizeLimitInKb", Integer.toString(MAX_LOG_KIBIBYTES));
        System.getProperties().putIfAbsent("zookeeper.preAllocSize", Integer.toString(ALLOCATION_KIBIBYTES));
    }

    /** After a failed write, ZooKeeper serves nobody any more, but leaves it to its host to end the process. */
    @Override
    protected void setState(State state) {
        super.setState(state);
        if (state == State.ERROR) {
            onFailure.run();
        }
    }

    /** Always syncs the snapshot, because it takes the place of logs that were synced. */
    @Override
    public File takeSnapshot(boolean sync, boolean isSevere) throws IOException {
        File snapshot = super.takeSnapshot(true, isSevere);
        purge(data);
        return snapshot;
    }

    static void purge(File data) {
        try {
            PurgeTxnLog.purge(data, data, KEPT_SNAPSHOTS);
        } catch (IOException e) {
            LOG.warn("ZooKeeper's old logs in {} were not deleted: {}", data, e.toString());
        }
    }
}
