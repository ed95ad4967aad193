package org.morphogen.party.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;

/** A server's output, in a file and its predecessor, each of a bounded size. For one thread. */
final class ServerLog {
    private final Path file;
    private final long maxBytes;
    private final Consumer<String> out;
    private boolean warned;

    ServerLog(Path file, long maxBytes, Consumer<String> out) {
        this.file = file;
        this.maxBytes = maxBytes;
        this.out = out;
    }

    void append(String line) {
        try {
            if (file.toFile().length() >= maxBytes) {
                Files.move(file, file.resolveSibling(file.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
            }
            Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            warned = false;
        } catch (IOException e) {
            // A full disk must not stop the server, and its stack traces would drown the cause in the party's output.
            if (!warned) {
                out.accept("warning: " + file + " is missing lines that could not be written: " + e.getMessage() + ".");
            }
            warned = true;
        }
    }
}
