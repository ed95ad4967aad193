package org.morphogen.node.epoch;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.runtime.disk.DurableFile;

/** Names, lists and deletes the delta log's files in a generation's folder. */
record LogFolder(Path path) {
    private static final Pattern NAME = Pattern.compile("deltas-(\\d{10})\\.log");

    Path file(long number) {
        return path.resolve(String.format(Locale.ROOT, "deltas-%010d.log", number));
    }

    /** Returns the numbers of the log's files, oldest first. */
    List<Long> numbers() throws IOException {
        try (Stream<Path> all = Files.list(path)) {
            return all.map(file -> NAME.matcher(String.valueOf(file.getFileName())))
                    .filter(Matcher::matches)
                    .map(name -> Long.valueOf(name.group(1)))
                    .sorted()
                    .toList();
        }
    }

    /** Deletes a file of the log, and its index. */
    static void delete(Path file) throws IOException {
        Files.deleteIfExists(LogIndexFile.beside(file));
        DurableFile.delete(file);
    }

    /** Deletes the indexes whose files are gone, as a release without indexes leaves them after a rollback. */
    void deleteStrayIndexes() throws IOException {
        Set<Path> wanted =
                numbers().stream().map(this::file).map(LogIndexFile::beside).collect(Collectors.toSet());
        try (DirectoryStream<Path> indexes = Files.newDirectoryStream(path, "deltas-*" + LogIndexFile.SUFFIX)) {
            for (Path index : indexes) {
                if (!wanted.contains(index)) {
                    Files.deleteIfExists(index);
                }
            }
        }
    }
}
