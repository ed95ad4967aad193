package org.morphogen.node.generation;

import java.util.Map;
import java.util.Optional;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.epoch.EpochStore;
import org.morphogen.node.handover.DonorReplicas;

/**
 * A leader's command to a node that lacks rows of a generation: copy them from other replicas.
 *
 * @param donors replicas that have the rows
 * @param beginning epoch at which the node's epochs must restart; empty if the node has the deltas from its own epochs
 *     to the party's head
 */
public record RecoveryCommand(DonorReplicas.Named donors, Optional<EpochRestart> beginning) {
    public RecoveryCommand {
        if (beginning.isPresent() && donors.endpoints().isEmpty()) {
            throw new IllegalArgumentException("donors: none given, but all chunks must be copied from a donor");
        }
    }

    /**
     * The leader's request that a node forgets its epochs and starts at another one. It is valid only while the node's
     * head is the one that the leader saw.
     *
     * @param epoch epoch to start at
     * @param found digest of the head that the leader saw; empty if the node had none
     */
    public record EpochRestart(Epoch epoch, Optional<Bytes32> found) {
        /**
         * Fails if the node's head is no longer the one that the leader saw, so that a late command does not discard
         * rows that were copied meanwhile.
         */
        void requireFound(HeldGeneration held) {
            Optional<Epoch> head = held.store()
                    .map(EpochStore::epochs)
                    .map(epochs -> epochs.head().epoch());
            requireFoundAt(head);
            if (head.isEmpty() && !held.progress().wantsReplica()) {
                throw FailureReason.NOT_SERVING.because("This node has not read its delta log yet.");
            }
        }

        /**
         * Fails unless {@code head}, the last head of a node that has stopped loading, is the one that the leader saw.
         */
        void requireFoundAt(Optional<Epoch> head) {
            if (!head.map(Epoch::digest).equals(found)) {
                throw FailureReason.EPOCH_MISMATCH
                        .because("begin_at: this node's head has changed since the leader saw it; the node "
                                + head.map(at -> "is at epoch " + at).orElse("has no epoch yet") + ".")
                        .with(head.map(at -> Map.of(
                                        "headEpoch", Long.toString(at.number()),
                                        "headDigest", at.digest().hex()))
                                .orElse(Map.of()));
            }
        }
    }
}
