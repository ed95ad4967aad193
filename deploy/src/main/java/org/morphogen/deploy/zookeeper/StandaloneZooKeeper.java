package org.morphogen.deploy.zookeeper;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ServerCnxnFactory;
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
    private final CountDownLatch ended = new CountDownLatch(1);

    private StandaloneZooKeeper(ServerCnxnFactory connections, FileTxnSnapLog files) {
        this.connections = connections;
        this.files = files;
    }

    /**
     * Starts the ZooKeeper server with the data of its last run, if there is any. Fails with SETTINGS_INVALID if
     * {@code listen} is not on loopback, and with STORAGE_FAILED if the server cannot start.
     */
    public static StandaloneZooKeeper start(Path data, Endpoint listen, int tickMillis) {
        if (!listen.isLoopback()) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "--listen: this server speaks plain text, so it listens on loopback alone.");
        }
        try {
            Files.createDirectories(data);
            ZooKeeperServer server = PurgingServer.open(data.toFile(), tickMillis);
            ServerCnxnFactory connections = NIOServerCnxnFactory.createFactory(
                    new InetSocketAddress(listen.host(), listen.port()), MAX_CONNECTIONS);
            connections.startup(server);
            LOG.info("ZooKeeper listens on {}:{}", listen.host(), connections.getLocalPort());
            return new StandaloneZooKeeper(connections, server.getTxnLogFactory());
        } catch (IOException e) {
            FailureReason reason =
                    e instanceof BindException ? FailureReason.SETTINGS_INVALID : FailureReason.STORAGE_FAILED;
            throw reason.because("ZooKeeper cannot start on " + listen + " with " + data + ": " + e.getMessage() + ".")
                    .causedBy(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("Interrupted while ZooKeeper started.");
        }
    }

    /** Waits until {@link #close} has stopped the server. */
    public void awaitTermination() throws InterruptedException {
        ended.await();
    }

    @Override
    public void close() {
        connections.shutdown();
        try {
            files.close();
        } catch (IOException e) {
            LOG.warn("Closing ZooKeeper's files failed: {}", e.toString());
        }
        ended.countDown();
    }
}
