package org.morphogen.server.zookeeper;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/** Reads and changes the ACLs of a party's records. For one thread. */
final class RecordTree {
    /** A server that cannot pass a lock yet has this long for a restart. */
    static final Duration SETTLING = Duration.ofMinutes(5);

    private final CuratorFramework client;
    private final ClusterPaths paths;
    private final MonotonicClock clock;
    private OptionalLong readySinceNanos = OptionalLong.empty();

    record Znode(List<ACL> acl, Stat stat) {}

    RecordTree(CuratorFramework client, ClusterPaths paths, MonotonicClock clock) {
        this.client = client;
        this.paths = paths;
        this.clock = clock;
    }

    /** Returns the root's ACL, which changes last and so tells of the whole tree; empty while there are no records. */
    Optional<List<ACL>> rootAcl() throws Exception {
        return read(paths.root()).map(Znode::acl);
    }

    /** Looks at the servers' registrations, and returns whether all have been ready at each look for {@link #SETTLING}. */
    boolean settle(Predicate<Znode> isReady) throws Exception {
        List<Znode> registrations = new ArrayList<>();
        for (String parent : List.of(paths.coordinators(), paths.nodes())) {
            for (String child : children(parent)) {
                read(child).ifPresent(registrations::add);
            }
        }
        if (registrations.isEmpty() || !registrations.stream().allMatch(isReady)) {
            readySinceNanos = OptionalLong.empty();
            return false;
        }
        readySinceNanos = OptionalLong.of(readySinceNanos.orElseGet(clock::nanos));
        return clock.nanos() - readySinceNanos.getAsLong() >= SETTLING.toNanos();
    }

    /** Changes the ACL of every record; fails if another server changes one meanwhile. */
    void changeAll(UnaryOperator<List<ACL>> change) throws Exception {
        changeBelow(paths.root(), change);
    }

    private void changeBelow(String path, UnaryOperator<List<ACL>> change) throws Exception {
        for (String child : children(path)) {
            changeBelow(child, change);
        }
        change(path, change);
    }

    void change(String path, UnaryOperator<List<ACL>> change) throws Exception {
        Optional<Znode> znode = read(path);
        if (znode.isPresent()) {
            List<ACL> next = change.apply(znode.get().acl());
            if (!Set.copyOf(next).equals(Set.copyOf(znode.get().acl()))) {
                client.setACL()
                        .withVersion(znode.get().stat().getAversion())
                        .withACL(next)
                        .forPath(path);
            }
        }
    }

    private Optional<Znode> read(String path) throws Exception {
        try {
            Stat stat = new Stat();
            return Optional.of(new Znode(client.getACL().storingStatIn(stat).forPath(path), stat));
        } catch (KeeperException.NoNodeException _) {
            return Optional.empty();
        }
    }

    private List<String> children(String path) throws Exception {
        try {
            return client.getChildren().forPath(path).stream()
                    .map(name -> path + "/" + name)
                    .toList();
        } catch (KeeperException.NoNodeException _) {
            return List.of();
        }
    }
}
