package org.morphogen.coordinator.cluster.membership;

import java.util.Optional;
import java.util.Set;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;

/**
 * Decides which nodes may get something to hold. Immutable.
 *
 * @param rule which nodes an administrator wants
 * @param approved ids of the nodes that are approved
 * @param holders ids of the nodes to which the records give chunks; those that are not approved were there before anybody had to
 *     be
 */
public record NodeAdmission(Admission rule, Set<String> approved, Set<String> holders) {
    /** Every node may get something. */
    public static final NodeAdmission OPEN = new NodeAdmission(Admission.ANY, Set.of(), Set.of());

    public NodeAdmission {
        approved = Set.copyOf(approved);
        holders = Set.copyOf(holders);
    }

    /**
     * Whether a node is heard only if its certificate names it, so that nobody can pose as it. One that held chunks before anybody had
     * to be approved goes on answering with the certificate that it has.
     */
    public boolean mustBeNamed(String nodeId) {
        return rule == Admission.APPROVED && approved.contains(nodeId);
    }

    /** Returns why a node gets nothing more, and what to do about it; empty if it may get something. */
    public Optional<Problem> obstacle(NodeObservation node) {
        String id = node.registration().nodeId();
        if (rule == Admission.ANY) {
            return Optional.empty();
        }
        if (!node.otherName().isEmpty()) {
            return Optional.of(problem(
                    Kind.NODE_MISNAMED,
                    id,
                    "Node %s is assigned no chunks, because its certificate does not name it: it was issued to %s."
                            .formatted(id, node.otherName()),
                    "Give the node one that has its nodeId as common name or DNS name, as 'morphogen certificates make"
                            + " --folder DIR node:" + id + "@HOST' does."));
        }
        return approved.contains(id) || holders.contains(id)
                ? Optional.empty()
                : Optional.of(problem(
                        Kind.NODE_UNAPPROVED,
                        id,
                        "Node " + id + " is new and is assigned no chunks until an administrator approves it.",
                        "If it belongs to this party, run 'morphogen admin approve " + id + "'; if not, stop it."));
    }

    private static Problem problem(Kind kind, String node, String description, String advice) {
        return Problem.newBuilder()
                .setKind(kind)
                .setSubject(node)
                .setDescription(description)
                .setAdvice(advice)
                .build();
    }
}
