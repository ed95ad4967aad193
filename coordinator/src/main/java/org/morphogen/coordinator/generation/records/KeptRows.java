package org.morphogen.coordinator.generation.records;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.cluster.placement.AssignmentRecord;

/**
 * What a generation was when the party gave it up before its replacement served. Nodes keep its files meanwhile.
 *
 * @param block the block that the replacement must reach
 * @param assignment which nodes had which chunks; empty if that is unknown, so that the party cannot return to it
 * @param window its epochs, oldest first; empty without the assignment
 * @param incomplete whether rows were missing, which may still turn up
 * @param replaced whether the replacement has served since. Rows can turn up even then, and hide the replacement's, as a disk
 *     does that is mounted over them
 */
public record KeptRows(
        long block,

        @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonSetter(nulls = Nulls.AS_EMPTY)
        Optional<AssignmentRecord> assignment,

        List<EpochRecord> window,
        boolean incomplete,
        boolean replaced) {
    public KeptRows {
        window = List.copyOf(window);
    }

    /** Returns the record of rows that are only kept until a replacement has reached this block. */
    public static KeptRows until(long block) {
        return new KeptRows(block, Optional.empty(), List.of(), false, false);
    }

    /** Returns what is still worth knowing once the replacement serves. */
    Optional<KeptRows> afterReplacement() {
        return Optional.of(new KeptRows(block, assignment, window, true, true)).filter(_ -> incomplete);
    }
}
