package org.morphogen.deploy.zookeeper;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.morphogen.failure.FailureReason;
import org.morphogen.transport.Endpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A single ZooKeeper server inside this JVM, without an ensemble. Its connections are not encrypted, so it listens only
 * on loopback.
 */
public final class StandaloneZooKeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandaloneZooKeeper.class);
    private static final int MAX_CONNECTIONS = 1024;

    private final ServerCnxnFactory connections;
    private final FileTxnSnapLog files;

    /** Completes with whether the server has failed. */
    private final CompletableFuture<Boolean> ended;

    private StandaloneZooKeeper(ServerCnxnFactory connections, FileTxnSnapLog files, CompletableFuture<Boolean> ended) {
        this.ended = ended;
        this.connections = connections;
        this.files = files;
    }

    /**
     * Starts the ZooKeeper server with the data of its last run, if there is any. Fails with SETTINGS_INVALID if
     * {@code listen} is not on loopback, with RECORDS_LOST if its files are damaged, and else with STORAGE_FAILED.
     */
    public static StandaloneZooKeeper start(Path data, Endpoint listen, int tickMillis) {
        if (!listen.isLoopback()) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "--listen: this server does not use TLS, so it can only listen on loopback.");
        }
        try {
            Files.createDirectories(data);
            CompletableFuture<Boolean> ended = new CompletableFuture<>();
            ZooKeeperServer server = PurgingServer.open(data.toFile(), tickMillis, () -> ended.complete(true));
            server.setZKDatabase(load(server.getTxnLogFactory(), data));
            // The start skips this for records that are loaded already, and would count transactions from 0.
            server.loadData();
            ServerCnxnFactory connections = NIOServerCnxnFactory.createFactory(
                    new InetSocketAddress(listen.host(), listen.port()), MAX_CONNECTIONS);
            connections.startup(server);
            LOG.info("ZooKeeper is listening on {}:{}", listen.host(), connections.getLocalPort());
            return new StandaloneZooKeeper(connections, server.getTxnLogFactory(), ended);
        } catch (IOException e) {
            FailureReason reason =
                    e instanceof BindException ? FailureReason.SETTINGS_INVALID : FailureReason.STORAGE_FAILED;
            throw reason.because("ZooKeeper cannot start on " + listen + " with " + data + ": " + e.getMessage() + ".")
                    .causedBy(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("Interrupted while ZooKeeper was starting.");
        }
    }

    static ZKDatabase load(FileTxnSnapLog files, Path data) throws IOException {
        try {
            ZKDatabase records = new ZKDatabase(files);
            records.loadDataBase();
            return records;
        } catch (FileNotFoundException e) {
            // This is how a lack of permission shows.
            throw e;
        } catch (IOException | RuntimeException e) {
            throw FailureReason.RECORDS_LOST
                    .because("ZooKeeper cannot load its files in " + data + ": " + e.getMessage() + ".")
                    .advising(
                            "Unless the disk is full, they are damaged: move them away, and start it again. The leader then rebuilds the records; with 'recoverFrom: none', run 'morphogen admin adopt'.")
                    .causedBy(e);
        }
    }

    /** Waits until {@link #close} has stopped the server. Fails with STORAGE_FAILED if it has stopped serving by itself. */
    public void awaitTermination() {
        if (ended.join()) {
            throw FailureReason.STORAGE_FAILED
                    .because("ZooKeeper has stopped serving, as it does when it cannot write its log.")
                    .advising("Check that its disk has free space.");
        }
    }

    @Override
    public void close() {
        connections.shutdown();
        try {
            files.close();
        } catch (IOException e) {
            LOG.warn("Closing ZooKeeper's files failed: {}", e.toString());
        }
        ended.complete(false);
    }
}
