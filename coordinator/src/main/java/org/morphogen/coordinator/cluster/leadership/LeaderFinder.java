package org.morphogen.coordinator.cluster.leadership;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.morphogen.coordinator.cluster.membership.CoordinatorRegistration;
import org.morphogen.coordinator.cluster.membership.Membership;
import org.morphogen.coordinator.cluster.mirror.ZooKeeperMirror;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.morphogen.server.zookeeper.RecordCodec;

/** Finds the party's current leader in this coordinator's copy of ZooKeeper's contents. Thread-safe. */
public final class LeaderFinder {
    private static final RecordCodec<TermRecord> CODEC = new RecordCodec<>(TermRecord.class);

    private final ZooKeeperMirror mirror;
    private final Membership membership;
    private final ClusterPaths paths;

    public LeaderFinder(ZooKeeperMirror mirror, Membership membership, ClusterPaths paths) {
        this.mirror = mirror;
        this.membership = membership;
        this.paths = paths;
    }

    /** Returns the number of the newest leader's term; 0 before the first leader. */
    public long term() {
        return record().map(TermRecord::term).orElse(0L);
    }

    /**
     * Returns the coordinator that took the newest term, if it is alive and still the one that ZooKeeper has elected.
     */
    public Optional<CoordinatorRegistration> leader() {
        return record().filter(newest -> elected().equals(Optional.of(newest.coordinatorId())))
                .flatMap(newest -> membership.coordinator(newest.coordinatorId()));
    }

    /**
     * Returns the id of the coordinator that ZooKeeper has elected: the candidate whose znode has the lowest sequence
     * number, as in Curator's LeaderLatch.
     */
    private Optional<String> elected() {
        return mirror.children(paths.leader()).entrySet().stream()
                .min(Comparator.comparing(candidate ->
                        candidate.getKey().substring(candidate.getKey().lastIndexOf('-'))))
                .map(candidate -> new String(candidate.getValue(), StandardCharsets.UTF_8));
    }

    /**
     * Returns the failure with which a coordinator that does not lead refuses a change; it names the leader if there is
     * one.
     */
    public MorphogenException notLeader(String selfId) {
        if (!mirror.connected()) {
            return FailureReason.UNAVAILABLE.because("Coordinator " + selfId
                    + " cannot reach its ZooKeeper, without which there is no leader and nothing can be changed;"
                    + " lookups continue.");
        }
        Map<String, String> facts = new HashMap<>();
        Optional<CoordinatorRegistration> other =
                leader().filter(leader -> !leader.coordinatorId().equals(selfId));
        other.ifPresent(leader -> {
            facts.put("leaderId", leader.coordinatorId());
            facts.put("leaderEndpoint", leader.endpoint());
        });
        String leaderText = other.map(leader -> "the leader is " + leader.coordinatorId() + " at " + leader.endpoint())
                .orElse("there is no leader at the moment");
        return FailureReason.NOT_LEADER
                .because("Coordinator " + selfId + " is not the leader; " + leaderText + ".")
                .with(facts);
    }

    private Optional<TermRecord> record() {
        return mirror.read(paths.term(), CODEC);
    }
}
