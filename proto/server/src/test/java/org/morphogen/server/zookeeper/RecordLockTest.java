package org.morphogen.server.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.transport.Authority;
import org.morphogen.transport.PemFiles;
import org.morphogen.transport.TlsSettings;

/** A cluster with TLS, whose records are open as 0.8.0 has left them. */
@Tag("slow")
final class RecordLockTest {
    private static final ClusterPaths PATHS = new ClusterPaths(0);

    private final AtomicLong nanos = new AtomicLong();
    private final ClosingStack parts = new ClosingStack(e -> {
        throw new AssertionError(e);
    });

    @TempDir
    private Path folder;

    private Authority authority;
    private TlsZooKeeper ensemble;
    private CuratorFramework viewer;
    private CuratorFramework oldNode;

    private record Server(CuratorFramework client, RecordLock lock) {}

    @BeforeEach
    void start() throws Exception {
        authority = new Authority(folder, "authority");
        ensemble = parts.add(
                new TlsZooKeeper(folder.resolve("data"), keyStore(authority, "zk", ""), authority.certificateFile()));
        viewer = parts.add(ZooKeeperConnection.open(settings("monitoring", "viewer", Optional.empty())));
        oldNode = parts.add(ZooKeeperConnection.open(settings("old", "node", Optional.empty())));
        oldNode.create().creatingParentsIfNeeded().forPath(PATHS.view(), new byte[] {1});
        register(oldNode, PATHS.node("old"));
    }

    @AfterEach
    void stop() {
        parts.close();
    }

    @Test
    void onceAllServersAreNewOnlyTheyMayWrite() throws Exception {
        Server coordinator = server("a", "coordinator");
        register(coordinator.client(), PATHS.coordinator("a"));
        settle(coordinator);
        oldNode.setData().forPath(PATHS.view(), new byte[] {2});
        oldNode.close();
        Server node = server("b", "node");
        register(node.client(), PATHS.node("b"));
        node.lock().step();
        coordinator.lock().step();
        viewer.setData().forPath(PATHS.view(), new byte[] {3});

        settle(coordinator);

        node.client().setData().forPath(PATHS.view(), new byte[] {4});
        coordinator.client().create().forPath(PATHS.goal(), new byte[] {5});
        requireLocked(PATHS.view());
        requireLocked(PATHS.goal());
        assertThat(viewer.getData().forPath(PATHS.view())).containsExactly(4);
    }

    @Test
    void aFurtherServerIsAddedButNoViewerOrForeigner() throws Exception {
        oldNode.close();
        Server first = server("a", "node");
        register(first.client(), PATHS.node("a"));
        settle(first);
        for (Path shown : List.of(
                keyStore(authority, "monitoring", "viewer"), keyStore(new Authority(folder, "foreign"), "x", "node"))) {
            viewer.create()
                    .withMode(CreateMode.EPHEMERAL_SEQUENTIAL)
                    .forPath(
                            PATHS.identityClaims() + "/shown",
                            PemFiles.certificates("", shown).getFirst().getEncoded());
        }
        viewer.create().forPath(PATHS.identityClaims() + "/garbage", new byte[] {1, 2, 3});

        CuratorFramework further =
                parts.add(ZooKeeperConnection.open(settings("b", "coordinator", Optional.empty()), 0));
        parts.add(new PersistentNode(further, CreateMode.EPHEMERAL, false, PATHS.coordinator("b"), new byte[0]))
                .start();
        LeaderLatch election = parts.add(new LeaderLatch(further, PATHS.leader()));
        election.start();

        await().pollInSameThread().until(() -> {
            first.lock().step();
            return election.hasLeadership() && viewer.checkExists().forPath(PATHS.coordinator("b")) != null;
        });
        requireLocked(PATHS.view());
        assertThat(viewer.getACL().forPath(PATHS.view()))
                .extracting(entry -> entry.getId().getId())
                .containsExactlyInAnyOrder("anyone", "OU=node,CN=a", "OU=coordinator,CN=b");
    }

    @Test
    void aPasswordAlsoLocksEarlierRecordsOnceAllServersHaveIt() throws Exception {
        Optional<Path> password = Optional.of(Files.writeString(folder.resolve("password"), "correct horse"));
        CuratorFramework client = parts.add(ZooKeeperConnection.open(settings("a", "coordinator", password)));
        Server coordinator = new Server(client, new PasswordLock(new RecordTree(client, PATHS, nanos::get)));
        register(client, PATHS.coordinator("a"));
        settle(coordinator);
        oldNode.setData().forPath(PATHS.view(), new byte[] {2});
        oldNode.close();

        settle(coordinator);

        requireLocked(PATHS.view());
        assertThat(parts.add(ZooKeeperConnection.open(settings("b", "node", password)))
                        .getData()
                        .forPath(PATHS.view()))
                .containsExactly(2);
    }

    private void requireLocked(String path) {
        assertThatThrownBy(() -> viewer.setData().forPath(path, new byte[0])).isInstanceOf(NoAuthException.class);
        assertThatThrownBy(() -> viewer.delete().forPath(path)).isInstanceOf(NoAuthException.class);
        assertThatThrownBy(() -> register(viewer, PATHS.node("own"))).isInstanceOf(NoAuthException.class);
    }

    /** The first step shows the server's certificate, and the second sees it. */
    private void settle(Server server) throws Exception {
        server.lock().step();
        server.lock().step();
        nanos.addAndGet(RecordTree.SETTLING.toNanos());
        server.lock().step();
    }

    private static void register(CuratorFramework client, String path) throws Exception {
        client.create().creatingParentsIfNeeded().withMode(CreateMode.EPHEMERAL).forPath(path);
    }

    private Server server(String name, String role) throws Exception {
        ZooKeeperSettings settings = settings(name, role, Optional.empty());
        RecordAcl acl = new RecordAcl(settings);
        CuratorFramework client = parts.add(ZooKeeperConnection.open(settings, acl));
        return new Server(
                client,
                new IdentityLock(
                        new RecordTree(client, PATHS, nanos::get), new IdentityClaims(client, PATHS, settings), acl));
    }

    private ZooKeeperSettings settings(String name, String role, Optional<Path> password) throws Exception {
        return new ZooKeeperSettings(
                List.of(ensemble.endpoint()),
                Duration.ofSeconds(30),
                Optional.of(keyStore(authority, name, role)),
                Optional.of(authority.certificateFile()),
                Optional.empty(),
                password,
                Optional.empty());
    }

    private Path keyStore(Authority issuer, String name, String role) throws Exception {
        TlsSettings issued = issuer.issue(name, role, "localhost", Instant.now().plus(Duration.ofDays(1)));
        return Files.writeString(
                folder.resolve(name + "-zookeeper.pem"),
                Files.readString(issued.certificate().orElseThrow())
                        + Files.readString(issued.privateKey().orElseThrow()));
    }
}
