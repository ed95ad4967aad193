package org.morphogen.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.transport.Endpoint;

final class ZooKeeperConnectionTest {
    private static final Duration SESSION = Duration.ofSeconds(2);

    @TempDir
    private Path folder;

    @Test
    void keepsARecordAndLosesTheEphemeralOneWithTheConnection() throws Exception {
        ClusterPaths paths = new ClusterPaths(0);
        RecordCodec<NodeRegistration> codec = new RecordCodec<>(NodeRegistration.class);
        NodeRegistration node = new NodeRegistration("a", "127.0.0.1:1", 7);
        ServerCnxnFactory server = startServer(0);
        try (CuratorFramework watching = ZooKeeperConnection.open(settings(server.getLocalPort()))) {
            try (CuratorFramework dying = ZooKeeperConnection.open(settings(server.getLocalPort()))) {
                dying.create()
                        .orSetData()
                        .creatingParentsIfNeeded()
                        .withMode(CreateMode.EPHEMERAL)
                        .forPath(paths.node("a"), codec.encode(node));

                assertThat(codec.decode(paths.node("a"), watching.getData().forPath(paths.node("a"))))
                        .isEqualTo(node);
            }
            await().until(() -> watching.checkExists().forPath(paths.node("a")) == null);
            assertThat(watching.checkExists().forPath(paths.nodes())).isNotNull();
        } finally {
            server.shutdown();
        }
    }

    /** Others may use the same ensemble: they neither meet the party's records, nor can they read or change them. */
    @Test
    void recordsAreApartAndProtected() throws Exception {
        ServerCnxnFactory server = startServer(0);
        Path password = Files.writeString(folder.resolve("password"), "correct horse\n");
        ZooKeeperSettings plain = settings(server.getLocalPort());
        ZooKeeperSettings apart = new ZooKeeperSettings(
                plain.servers(),
                plain.sessionTimeout(),
                Optional.empty(),
                Optional.empty(),
                Optional.of("/shared/ethereum"),
                Optional.of(password),
                Optional.empty());
        try (CuratorFramework own = ZooKeeperConnection.open(apart);
                CuratorFramework other = ZooKeeperConnection.open(plain)) {
            own.create().creatingParentsIfNeeded().forPath("/morphogen/record", new byte[] {1});
            assertThat(own.getData().forPath("/morphogen/record")).containsExactly(1);
            String seen = "/shared/ethereum/morphogen/record";
            assertThat(other.checkExists().forPath("/morphogen")).isNull();
            assertThatThrownBy(() -> other.getData().forPath(seen)).isInstanceOf(KeeperException.NoAuthException.class);
            assertThatThrownBy(() -> other.setData().forPath(seen, new byte[0]))
                    .isInstanceOf(KeeperException.NoAuthException.class);
        } finally {
            server.shutdown();
        }
    }

    @Test
    @Tag("slow")
    void connectsAgainWhenTheServerComesBack() throws Exception {
        ServerCnxnFactory server = startServer(0);
        int port = server.getLocalPort();
        try (CuratorFramework client = ZooKeeperConnection.open(settings(port))) {
            client.create().orSetData().forPath("/a", new byte[] {1});
            server.shutdown();

            server = startServer(port);

            assertThat(client.getData().forPath("/a")).containsExactly(1);
        } finally {
            server.shutdown();
        }
    }

    /** An ensemble's own settings name the port for plain text, and addresses that only its servers may reach. */
    @Test
    @Tag("slow")
    void keepsToTheOperatorsAddresses() throws Exception {
        ServerCnxnFactory server = startServer(0);
        int port = server.getLocalPort();
        try (ServerSocket elsewhere = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String layout =
                    "server.1=127.0.0.1:2888:3888:participant;127.0.0.1:" + elsewhere.getLocalPort() + "\nversion=1";
            server.getZooKeeperServer()
                    .getZKDatabase()
                    .getDataTree()
                    .setData(ZooDefs.CONFIG_NODE, layout.getBytes(StandardCharsets.UTF_8), 1, 0, 0);
            try (CuratorFramework client = ZooKeeperConnection.open(settings(port))) {
                client.create().forPath("/a", new byte[] {1});
                server.shutdown();

                server = startServer(port);

                assertThat(client.getData().forPath("/a")).containsExactly(1);
                assertThat(client.getZookeeperClient().getCurrentConnectionString())
                        .isEqualTo("127.0.0.1:" + port);
            }
        } finally {
            server.shutdown();
        }
    }

    @Test
    void opensWithoutWaitingForAServer() throws Exception {
        try (CuratorFramework client = ZooKeeperConnection.open(settings(1))) {
            assertThat(client.blockUntilConnected(10, TimeUnit.MILLISECONDS)).isFalse();
        }
    }

    @Test
    void settingsAreChecked() {
        List<Endpoint> local = List.of(new Endpoint("127.0.0.1", 1));
        List<Endpoint> remote = List.of(new Endpoint("127.0.0.1", 1), new Endpoint("zk.example", 1));
        Optional<Path> file = Optional.of(Path.of("x.pem"));
        Optional<Path> none = Optional.empty();

        assertThatThrownBy(() -> new ZooKeeperSettings(List.of(), SESSION, none, none))
                .hasMessageContaining("name at least one");
        assertThatThrownBy(() -> new ZooKeeperSettings(local, Duration.ofMillis(1999), none, none))
                .hasMessageContaining("sessionTimeout");
        assertThatThrownBy(() -> new ZooKeeperSettings(local, Duration.ofSeconds(121), none, none))
                .hasMessageContaining("sessionTimeout");
        assertThatThrownBy(() -> new ZooKeeperSettings(local, SESSION, file, none))
                .hasMessageContaining("go together");
        assertThatThrownBy(() -> new ZooKeeperSettings(remote, SESSION, none, none))
                .hasMessageContaining("plain text may not leave the machine");
        assertThat(new ZooKeeperSettings(remote, SESSION, file, file).servers()).isEqualTo(remote);
    }

    private ServerCnxnFactory startServer(int port) throws Exception {
        ZooKeeperServer zooKeeper = new ZooKeeperServer(folder.toFile(), folder.toFile(), 200);
        zooKeeper.setMinSessionTimeout(400);
        NIOServerCnxnFactory factory = new NIOServerCnxnFactory();
        factory.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 10);
        factory.startup(zooKeeper);
        return factory;
    }

    private static ZooKeeperSettings settings(int port) {
        return new ZooKeeperSettings(
                List.of(new Endpoint("127.0.0.1", port)), SESSION, Optional.empty(), Optional.empty());
    }
}
