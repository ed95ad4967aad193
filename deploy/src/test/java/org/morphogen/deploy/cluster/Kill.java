package org.morphogen.deploy.cluster;

import java.util.HashMap;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.morphogen.server.zookeeper.ClusterPaths;

/**
 * Kills a party's processes with SIGKILL. Sessions are long, so that a busy machine ends none; so that tests need not wait
 * for that of a dead process, its ephemeral znodes are deleted at once, as its expiry would.
 */
public final class Kill {
    private Kill() {}

    public static void zooKeeper(LocalParty party) {
        party.zooKeeperProcess().orElseThrow().kill();
    }

    public static void coordinator(LocalParty party) {
        party.coordinatorProcess().orElseThrow().kill();
        expireOwnerOf(party, new ClusterPaths(party.number()).coordinator("coordinator-" + party.number()));
    }

    public static void node(LocalParty party, int index) {
        party.nodeProcess(index).orElseThrow().kill();
        expireOwnerOf(party, new ClusterPaths(party.number()).node(party.nodeId(index)));
    }

    private static void expireOwnerOf(LocalParty party, String registration) {
        if (party.zooKeeperProcess().filter(process -> !process.isAlive()).isPresent()) {
            return;
        }
        try (CuratorFramework zooKeeper =
                CuratorFrameworkFactory.newClient(party.zooKeeper().toString(), new RetryNTimes(10, 100))) {
            zooKeeper.start();
            Map<String, Long> owners = new HashMap<>();
            findEphemerals(zooKeeper, new ClusterPaths(party.number()).root(), owners);
            for (Map.Entry<String, Long> znode : owners.entrySet()) {
                if (znode.getValue().equals(owners.get(registration))) {
                    zooKeeper.delete().quietly().forPath(znode.getKey());
                }
            }
        } catch (Exception e) {
            throw new IllegalStateException("the session of a killed process could not be ended", e);
        }
    }

    private static void findEphemerals(CuratorFramework zooKeeper, String path, Map<String, Long> owners)
            throws Exception {
        try {
            Stat stat = new Stat();
            for (String child : zooKeeper.getChildren().storingStatIn(stat).forPath(path)) {
                findEphemerals(zooKeeper, path + "/" + child, owners);
            }
            if (stat.getEphemeralOwner() != 0) {
                owners.put(path, stat.getEphemeralOwner());
            }
        } catch (KeeperException.NoNodeException e) {
            owners.remove(path);
        }
    }
}
