package org.morphogen.coordinator.generation.retirement;

import java.util.Comparator;
import java.util.List;
import org.morphogen.coordinator.generation.records.EpochRecord;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.ServedGeneration;

/**
 * A generation that clients may query: the served one, or an earlier one that the party still holds.
 *
 * @param window epochs that clients can query
 */
public record AnsweredGeneration(GenerationRecord record, List<EpochRecord> window) {
    /** Orders generations by their snapshots, from old to new. The order is the same at both parties. */
    static final Comparator<AnsweredGeneration> BY_SNAPSHOT = Comparator.comparingLong((AnsweredGeneration answered) ->
                    answered.record().first().block().number())
            .thenComparing(answered -> answered.record().first().digest().hex());

    public AnsweredGeneration {
        window = List.copyOf(window);
    }

    /**
     * Whether this generation has an epoch in common with one of the other party, so that clients can query both
     * parties for that epoch.
     */
    boolean pairsWith(ServedGeneration other) {
        List<EpochBinding> theirs = other.getWindowList();
        return isOfSnapshot(other) && window.stream().map(EpochRecord::binding).anyMatch(theirs::contains);
    }

    /** Whether a generation of the other party was made from the same snapshot as this one. */
    boolean isOfSnapshot(ServedGeneration other) {
        return other.getSnapshotDigest().equals(DeltaCodec.bytes(record.first().digest()));
    }

    /**
     * Whether clients can use a newer generation of this party instead of this one, because both have the same snapshot
     * and an epoch in common.
     */
    boolean isReplacedBy(AnsweredGeneration newer) {
        return newer.record().generation() > record.generation()
                && newer.record().first().equals(record.first())
                && newer.window().stream().anyMatch(window::contains);
    }
}
