package org.morphogen.settings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A value that earlier releases read otherwise, so that a running party may have stored something under it.
 *
 * @param key path of keys in the settings file
 * @param now what the value means today; empty if it is refused
 * @param isPath whether both are absolute paths
 */
public record FormerReading(String key, String formerly, String now, boolean isPath) {
    /** Returns whether the former path holds files whose names begin like this. */
    public boolean hasFormerFiles(String beginning) {
        return isPath && isUsed(Path.of(formerly), beginning);
    }

    /** Returns whether the former path holds such files, and today's none. */
    public boolean hasOnlyFormerFiles(String beginning) {
        return hasFormerFiles(beginning) && (now.isEmpty() || !isUsed(Path.of(now), beginning));
    }

    private static boolean isUsed(Path path, String beginning) {
        if (!Files.isDirectory(path)) {
            return beginning.isEmpty() && Files.exists(path);
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.anyMatch(entry -> String.valueOf(entry.getFileName()).startsWith(beginning));
        } catch (IOException e) {
            // What cannot be listed may hold anything.
            return true;
        }
    }
}
