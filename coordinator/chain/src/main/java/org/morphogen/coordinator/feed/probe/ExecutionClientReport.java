package org.morphogen.coordinator.feed.probe;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The result of probing an execution client. Warnings and lacks are whole sentences, with the remedy.
 *
 * @param client its address, without the parts that may be secret
 * @param facts what it is and serves, by topic
 * @param warnings what makes following it slower or less safe
 * @param lacks why it cannot feed a party
 * @param answered false if no HTTP server answered at all
 * @param fedBlocks how many of its newest blocks it can feed; {@link Long#MAX_VALUE} for all, or if that is not known
 */
public record ExecutionClientReport(
        String client,
        SequencedMap<String, String> facts,
        List<String> warnings,
        List<String> lacks,
        boolean answered,
        long fedBlocks) {
    public ExecutionClientReport {
        facts = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(facts));
        warnings = List.copyOf(warnings);
        lacks = List.copyOf(lacks);
    }
}
