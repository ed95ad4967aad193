package org.morphogen.coordinator;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.jspecify.annotations.Nullable;
import org.morphogen.server.zookeeper.ZooKeeperConnection;
import org.morphogen.server.zookeeper.ZooKeeperSettings;
import org.morphogen.transport.Endpoint;

/** A real ZooKeeper server on its own loopback port. It keeps port and data when it is stopped and started again. */
public final class TestZooKeeper implements AutoCloseable {
    private static final int TICK_MILLIS = 500;
    /**
     * Long enough that a busy machine does not end a session. A process that is stopped in a test ends its session
     * itself.
     */
    private static final Duration SESSION = Duration.ofSeconds(10);

    private static final int MAX_CONNECTIONS = 200;

    private final Path folder;
    private int port;
    private @Nullable NIOServerCnxnFactory factory;

    public TestZooKeeper(Path folder) {
        this.folder = folder;
        start();
    }

    public void start() {
        try {
            ZooKeeperServer server = new ZooKeeperServer(folder.toFile(), folder.toFile(), TICK_MILLIS);
            NIOServerCnxnFactory starting = new NIOServerCnxnFactory();
            starting.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), MAX_CONNECTIONS);
            starting.startup(server);
            port = starting.getLocalPort();
            factory = starting;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    public void stop() {
        if (factory != null) {
            factory.shutdown();
            factory = null;
        }
    }

    /** Ends the sessions of all clients, as the server does with those that are silent for long. */
    public void endSessions() {
        if (factory != null) {
            ZooKeeperServer server = factory.getZooKeeperServer();
            server.getZKDatabase().getSessions().forEach(server::closeSession);
        }
    }

    /** Deletes all data; call this while the server is stopped. */
    public void loseEverything() {
        try (Stream<Path> inside = Files.walk(folder)) {
            inside.filter(Files::isRegularFile).forEach(file -> file.toFile().delete());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Copies the data to that folder; call this while the server is stopped. */
    public void save(Path into) {
        copy(folder, into);
    }

    /** Replaces the data by those that were saved in that folder; call this while the server is stopped. */
    public void restore(Path from) {
        loseEverything();
        copy(from, folder);
    }

    private static void copy(Path from, Path into) {
        try (Stream<Path> inside = Files.walk(from)) {
            for (Path file : inside.filter(Files::isRegularFile).toList()) {
                Path target = into.resolve(from.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    public ZooKeeperSettings settings() {
        return new ZooKeeperSettings(
                List.of(new Endpoint("127.0.0.1", port)), SESSION, Optional.empty(), Optional.empty());
    }

    public CuratorFramework connect() {
        return ZooKeeperConnection.open(settings());
    }

    @Override
    public void close() {
        stop();
    }
}
