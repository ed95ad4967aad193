package org.morphogen.deploy.zookeeper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.admin.AdminServer.AdminServerException;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig.ConfigException;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;

/** One server of the ensemble that a party's members form, with the settings that its supervisor has written. */
public final class EnsembleServer implements AutoCloseable {

    /** ZooKeeper's own purging runs hourly at best, and a party that catches up can write gigabytes in an hour. */
    private static final Duration PURGE_INTERVAL = Duration.ofSeconds(30);

    private final Path data;
    private final QuorumPeerMain peer = new QuorumPeerMain();
    private volatile boolean closed;

    public EnsembleServer(Path data) {
        this.data = data;
    }

    /** Runs the server until it is closed. Fails with RECORDS_LOST if its files are damaged, and else with STORAGE_FAILED. */
    public void run() {
        PurgingServer.limitLogs();
        PurgingServer.purge(data.toFile());
        try (var _ = PeriodicTask.start(
                "purge",
                MonotonicClock.SYSTEM,
                PURGE_INTERVAL,
                PURGE_INTERVAL,
                () -> PurgingServer.purge(data.toFile()))) {
            QuorumPeerConfig config = new QuorumPeerConfig();
            config.parse(data.resolve("zoo.cfg").toString());
            requireSoundFiles();
            peer.runFromConfig(config);
        } catch (IOException | ConfigException | AdminServerException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("ZooKeeper cannot start with " + data + ": " + e.getMessage() + ".")
                    .causedBy(e);
        }
        if (!closed) {
            throw FailureReason.STORAGE_FAILED
                    .because("ZooKeeper has stopped by itself.")
                    .advising("Check that its disk has free space.");
        }
    }

    private void requireSoundFiles() throws IOException {
        ZKDatabase records = StandaloneZooKeeper.load(new FileTxnSnapLog(data.toFile(), data.toFile()), data);
        long epoch = records.getDataTreeLastProcessedZxid() >> Integer.SIZE;
        records.close();
        // A server stores the leader's snapshot before its epoch, and would never start again after a crash in between.
        Path noted = data.resolve("version-2/currentEpoch");
        if (Files.exists(noted) && Long.parseLong(Files.readString(noted).strip()) < epoch) {
            throw FailureReason.RECORDS_LOST.because("ZooKeeper was stopped while it copied the leader's records.");
        }
    }

    @Override
    public void close() {
        closed = true;
        peer.close();
    }
}
