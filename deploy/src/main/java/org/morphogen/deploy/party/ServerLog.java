package org.morphogen.deploy.party;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** A server's output, in a file and its predecessor, each of a bounded size. For one thread. */
record ServerLog(Path file, long maxBytes) {
    void append(String line) {
        try {
            if (file.toFile().length() >= maxBytes) {
                Files.move(file, file.resolveSibling(file.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
            }
            Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException _) {
            // A full disk must not stop the server, and this line may explain it.
            System.err.println(line);
        }
    }
}
