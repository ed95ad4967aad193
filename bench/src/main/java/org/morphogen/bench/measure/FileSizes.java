package org.morphogen.bench.measure;

import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import java.io.File;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/** Lists the files of a folder in which a running process creates and deletes them. */
public final class FileSizes {
    private FileSizes() {}

    public static Map<Path, Long> of(Path folder) {
        return Streams.stream(com.google.common.io.Files.fileTraverser().breadthFirst(folder.toFile()))
                .filter(File::isFile)
                .collect(Collectors.toMap(File::toPath, File::length, Math::max));
    }

    public static Map<Path, Long> ofDeltaLog(Path nodeData) {
        return Maps.filterKeys(of(nodeData), file -> file.toFile().getName().matches("deltas-.*[.]log"));
    }

    public static long sum(Map<Path, Long> sizes) {
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
