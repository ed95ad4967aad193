package org.morphogen.bench.measure;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Counts the bytes that nodes of any release add to their delta logs, whose old files they delete. Not thread-safe. */
public final class LoggedDeltas {
    private final Map<Path, Long> largest = new HashMap<>();

    /** Looks at a node's folder. Each file must be seen once more after the node has finished it. */
    public void watch(Path nodeData) {
        FileSizes.ofDeltaLog(nodeData).forEach((file, bytes) -> largest.merge(file, bytes, Math::max));
    }

    public long bytes() {
        return FileSizes.sum(largest);
    }
}
