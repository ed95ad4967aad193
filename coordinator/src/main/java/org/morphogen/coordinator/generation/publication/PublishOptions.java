package org.morphogen.coordinator.generation.publication;

import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.failure.FailureReason;

/**
 * How a snapshot is to be published.
 *
 * @param again also if it is served already: as a new generation, placed on the nodes that are there now
 * @param older also if clients would go back to an older block
 * @param strategy what the served generation may give up, if nodes have no room for both
 * @param attempt id that is given to this attempt to publish, or empty; if the same id has started a generation before, its
 *     publication is joined, or its result returned
 */
public record PublishOptions(boolean again, boolean older, PublishStrategy strategy, String attempt) {
    public PublishOptions {
        if (attempt.length() > GenerationRecord.MAX_ATTEMPT_CHARS) {
            throw FailureReason.REQUEST_INVALID.because(
                    "attempt: at most " + GenerationRecord.MAX_ATTEMPT_CHARS + " characters.");
        }
    }
}
