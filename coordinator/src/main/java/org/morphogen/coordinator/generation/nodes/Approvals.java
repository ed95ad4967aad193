package org.morphogen.coordinator.generation.nodes;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.morphogen.coordinator.cluster.membership.Admission;
import org.morphogen.coordinator.cluster.membership.NodeAdmission;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;
import org.morphogen.coordinator.cluster.placement.ReplicaRecord;
import org.morphogen.coordinator.generation.records.GenerationStore;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.Problem.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the record of which nodes an administrator has approved. For the leader's thread only. */
public final class Approvals {
    private static final Logger LOG = LoggerFactory.getLogger(Approvals.class);

    private final GenerationStore store;
    private final Admission rule;

    public Approvals(GenerationStore store, Admission rule) {
        this.store = store;
        this.rule = rule;
    }

    /** Returns which nodes may get something, as the records are now. */
    NodeAdmission admission() {
        return new NodeAdmission(
                rule,
                store.goal().approved(),
                store.wanted().stream()
                        .flatMap(record -> store.assignment(record.generation()).stream())
                        .flatMap(AssignmentRecord::holders)
                        .map(ReplicaRecord::nodeId)
                        .collect(Collectors.toSet()));
    }

    /**
     * Approves the nodes that held chunks before anybody had to be approved. One whose certificate does not name it has to wait for
     * another: it goes on answering, and from its approval on nobody else can pose as this node.
     */
    public void approveHolders(PartyObservation now) {
        if (rule == Admission.ANY) {
            return;
        }
        Set<String> known = new TreeSet<>(store.goal().approved());
        boolean changed = known.addAll(now.nodes().values().stream()
                .filter(node -> node.status().isPresent()
                        && now.admission().obstacle(node).isEmpty())
                .map(node -> node.registration().nodeId())
                .toList());
        if (changed) {
            put(known);
        }
    }

    /** Approves a node, or revokes the approval; fails with REQUEST_INVALID if that is not possible. */
    public void approve(PartyObservation now, String node, boolean undo) {
        if (rule == Admission.ANY) {
            throw FailureReason.REQUEST_INVALID.because(
                    "admission: the leader's settings have 'any', so every node belongs to the party. Set 'approved' at all coordinators"
                            + " first.");
        }
        Set<String> approved = new TreeSet<>(store.goal().approved());
        if (!approved.contains(node)) {
            now.requireNode(node);
        }
        if (undo) {
            requireEmpty(now, node);
            approved.remove(node);
        } else {
            requireOwnName(now, node);
            approved.add(node);
        }
        if (!approved.equals(store.goal().approved())) {
            put(approved);
        }
    }

    private void put(Set<String> approved) {
        store.putGoal(store.goal().withApproved(approved));
        LOG.info("Approved nodes: {}", approved);
    }

    private static void requireEmpty(PartyObservation now, String node) {
        boolean holds = !now.assignments().forNode(node).isEmpty()
                || now.nodes().values().stream()
                        .filter(known -> known.registration().nodeId().equals(node))
                        .anyMatch(known -> !known.isEmpty());
        if (holds) {
            throw FailureReason.REQUEST_INVALID.because(
                    ("node: %1$s still holds data. Run 'morphogen admin drain %1$s', wait until 'morphogen admin"
                                    + " nodes' says DRAINED, and run this again.")
                            .formatted(node));
        }
    }

    private static void requireOwnName(PartyObservation now, String node) {
        now.nodes().values().stream()
                .filter(known -> known.registration().nodeId().equals(node))
                .flatMap(known -> now.admission().obstacle(known).stream())
                .filter(problem -> problem.getKind() == Kind.NODE_MISNAMED)
                .forEach(problem -> {
                    throw FailureReason.REQUEST_INVALID.because(
                            "node: " + problem.getDescription() + " " + problem.getAdvice());
                });
    }
}
