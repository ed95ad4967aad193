package org.morphogen.coordinator;

import com.google.common.collect.Maps;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.morphogen.coordinator.cluster.leadership.Candidacy;
import org.morphogen.coordinator.cluster.membership.CoordinatorLinks;
import org.morphogen.coordinator.cluster.membership.MissingChunks;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.coordinator.cluster.membership.SelfRegistration;
import org.morphogen.coordinator.generation.ClusterState;
import org.morphogen.coordinator.generation.view.ViewBuilder;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the other coordinators which nodes this one reaches, and leaves the leadership to one that is not cut off. One thread polls. */
final class LinkWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkWatch.class);

    private final String coordinatorId;
    private final ClusterState cluster;
    private final LeaderWork leader;
    private final SelfRegistration record;
    private final Candidacy candidacy = new Candidacy();

    LinkWatch(String coordinatorId, CuratorFramework client, ClusterState cluster, LeaderWork leader) {
        this.coordinatorId = coordinatorId;
        this.cluster = cluster;
        this.leader = leader;
        this.record = new SelfRegistration(
                client,
                cluster.paths().links() + "/" + coordinatorId,
                CoordinatorLinks.CODEC.encode(CoordinatorLinks.NONE));
        record.start();
    }

    void poll() {
        if (!cluster.mirror().connected()) {
            return;
        }
        CoordinatorLinks own = observe();
        Map<String, CoordinatorLinks> others =
                new HashMap<>(cluster.membership().links());
        if (!own.equals(others.remove(coordinatorId))) {
            record.update(CoordinatorLinks.CODEC.encode(own));
        }
        boolean abstains = candidacy.abstains(own, others.values());
        if (abstains != leader.abstains()) {
            if (abstains) {
                LOG.warn(
                        "Leaving the leadership to a coordinator that reaches all shards; this one cannot reach {}",
                        own.unreached());
            }
            leader.abstain(abstains);
        }
    }

    private CoordinatorLinks observe() {
        Map<String, NodeObservation> nodes = cluster.watch().observations();
        Map<String, NodeObservation> reached = Maps.filterValues(nodes, node -> node.polled() && node.missed() == 0);
        boolean reachesAll = cluster.view()
                .known()
                .filter(ClusterView::hasServing)
                .map(ClusterView::getServing)
                .filter(served -> served.getShardsList().stream().allMatch(shard -> holds(reached, served, shard)))
                .isPresent();
        return new CoordinatorLinks(
                reached.keySet(),
                Maps.filterValues(nodes, NodeObservation::isUnreachable).keySet(),
                reachesAll);
    }

    private static boolean holds(Map<String, NodeObservation> nodes, ServedGeneration served, Shard shard) {
        // A node that is further behind may need the rows of the very replica that is cut off.
        long oldest = served.getHead().getEpoch() - served.getWindowCount();
        return shard.getReplicasList().stream()
                .flatMap(replica -> Stream.ofNullable(nodes.get(replica.getNodeId())))
                .flatMap(node -> node.held(served.getGeneration()).stream())
                .filter(held -> held.getHead().getEpoch() >= oldest)
                .anyMatch(held -> MissingChunks.among(ViewBuilder.record(shard).chunks(), held)
                        .isEmpty());
    }

    @Override
    public void close() {
        record.close();
    }
}
