package org.morphogen.coordinator.health.digest;

import java.util.List;
import java.util.function.Predicate;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.DigestsRequest;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.ServedGeneration;

/** Finds the epoch at which an administrator requests the digests of chunks. */
public final class RequestedEpoch {
    private RequestedEpoch() {}

    /**
     * Returns the epoch of the window whose number or block the request contains; the head if it contains neither.
     * Fails with EPOCH_OUTSIDE_WINDOW.
     */
    public static EpochBinding of(DigestsRequest request, ServedGeneration serving) {
        return switch (request.getAtCase()) {
            case EPOCH -> find(serving, epoch -> epoch.getEpoch() == request.getEpoch());
            case BLOCK_NUMBER -> find(serving, epoch -> epoch.getBlockNumber() == request.getBlockNumber());
            case AT_NOT_SET -> serving.getHead();
        };
    }

    private static EpochBinding find(ServedGeneration serving, Predicate<EpochBinding> wanted) {
        List<EpochBinding> window = serving.getWindowList();
        return window.stream().filter(wanted).findFirst().orElseThrow(() -> {
            EpochBinding oldest = window.isEmpty() ? serving.getHead() : window.getFirst();
            EpochBinding head = serving.getHead();
            return FailureReason.EPOCH_OUTSIDE_WINDOW
                    .because("This party answers for epochs %d to %d, blocks %d to %d."
                            .formatted(
                                    oldest.getEpoch(), head.getEpoch(), oldest.getBlockNumber(), head.getBlockNumber()))
                    .with("first", Long.toString(oldest.getEpoch()))
                    .with("last", Long.toString(head.getEpoch()));
        });
    }
}
