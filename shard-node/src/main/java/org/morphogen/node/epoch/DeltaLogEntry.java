package org.morphogen.node.epoch;

import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;

/** A delta in the delta log, and the file that has it. */
record DeltaLogEntry(LogStep.Append step, IndexedLogFile file) {
    Epoch epoch() {
        return step.epoch();
    }

    Bytes32 parentDigest() {
        return step.parentDigest();
    }

    /** Returns where the delta ends in the whole log. */
    long end() {
        return file.start() + step.end();
    }
}
