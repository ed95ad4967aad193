package org.morphogen.coordinator.health.condition;

import java.time.Instant;
import java.util.List;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.Shard;

/** Says of a node that is away whether a cluster of one's own heals by itself, and when. */
final class HealingAdvice {
    private HealingAdvice() {}

    /** Returns the problem, which has its start time, with that advice added if it is about such a node. */
    static Problem addedTo(Problem problem, ObservedParty party, Instant now) {
        boolean isAway = problem.getKind() == Kind.NODE_MISSING || problem.getKind() == Kind.NODE_UNREACHABLE;
        if (!isAway || party.supervision().isSupervised() || ShardCheck.fewestReady(party) == 0) {
            return problem;
        }
        List<List<String>> shards = party.view().getServing().getShardsList().stream()
                .map(HealingAdvice::nodes)
                .filter(nodes -> nodes.contains(problem.getSubject()))
                .toList();
        if (shards.isEmpty()) {
            return problem;
        }
        boolean hasSpare = shards.stream()
                .allMatch(nodes -> party.nodes().values().stream()
                        .anyMatch(node -> !node.isUnreachable()
                                && !nodes.contains(node.registration().nodeId())));
        Instant due = Instant.ofEpochSecond(problem.getSince())
                .plus(party.maintenance().fallbacks().healAfter());
        return problem.toBuilder()
                .setAdvice(problem.getAdvice() + " " + healing(hasSpare, due, now))
                .build();
    }

    private static String healing(boolean hasSpare, Instant due, Instant now) {
        if (!hasSpare) {
            return "The party cannot heal by itself: no other node could take over its rows.";
        }
        return now.isBefore(due)
                ? "Or wait: at about " + due + " ('healAfter'), other nodes with room take over its rows."
                : "Other nodes with room take over its rows now; 'morphogen admin plan' shows whether there is room.";
    }

    private static List<String> nodes(Shard shard) {
        return shard.getReplicasList().stream().map(Replica::getNodeId).toList();
    }
}
