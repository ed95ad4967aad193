package org.morphogen.coordinator.health.comparison;

import java.util.Set;
import java.util.stream.Collectors;
import org.morphogen.protocol.v1.Replica;

/**
 * Rows that differ although they should be equal, where it is not known which are right.
 *
 * @param subject the shard whose replicas differ, or the other party; empty if neither is known
 * @param description what differs, in whole sentences
 * @param advice what the operator should do
 */
public record Difference(String subject, String description, String advice) {
    static Difference betweenReplicas(ShardTable differing) {
        String name = "shard " + differing.shard().getId();
        return new Difference(
                name,
                "The replicas of %s (%s) answer the same lookups in table %s differently, and nothing shows which is right."
                        .formatted(
                                name,
                                differing.shard().getReplicasList().stream()
                                        .map(Replica::getNodeId)
                                        .collect(Collectors.joining(", ")),
                                differing.table().name()),
                "Another replica would decide. 'morphogen admin digests --block N' at both parties shows which one"
                        + " agrees with the other party. If you suspect one"
                        + " node's machine, stop it, empty its dataDirectory and start it again: it copies its rows"
                        + " from others.");
    }

    static Difference inSelfTests(Set<String> nodes) {
        return new Difference(
                "",
                "The leader finds wrong answers in the self-tests of %s, and no other node passes them. So the fault may be its own."
                        .formatted(String.join(", ", nodes)),
                "Start the nodes that are away. If none is, test the memory of the leader's machine.");
    }

    static Difference betweenParties(int otherParty, ShardTable differing) {
        return new Difference(
                "party " + otherParty,
                "Table %s has different rows at party %d, so some lookups fail."
                        .formatted(differing.table().name(), otherParty),
                "Compare what 'morphogen admin digests --block N' prints at both parties. The party that is wrong must"
                        + " publish its snapshot again with 'morphogen admin publish NAME --again'.");
    }
}
