package org.morphogen.node.round;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.round.RoundId;
import org.morphogen.runtime.disk.DurableFile;

/** The folder of one round: a file for each publication, named by its SHA-256, and {@code ends}, when it may be removed. */
record RoundFolder(Path path) {
    private static final String ENDS = "ends";
    private static final String UNFINISHED = ".part";

    static RoundFolder of(Path rounds, RoundId id) {
        return new RoundFolder(rounds.resolve(id.toString()));
    }

    /** Creates the folder, and notes until when the round is kept, in seconds since 1970. */
    void create(long ends) {
        try {
            DurableFile.createFolders(path);
            DurableFile.write(path.resolve(ENDS), Long.toString(ends).getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw StorageFailures.failed("write", path, e);
        }
    }

    /** Returns until when the round is kept; 0 if the folder does not say so, since it is of no use then. */
    long ends() {
        try {
            return Long.parseLong(Files.readString(path.resolve(ENDS)).strip());
        } catch (NoSuchFileException | NumberFormatException e) {
            return 0;
        } catch (IOException e) {
            // The file may be readable again later, so the round must stay.
            return Long.MAX_VALUE;
        }
    }

    boolean exists() {
        return Files.exists(path.resolve(ENDS));
    }

    Path publication(Bytes32 sha256) {
        return path.resolve(sha256.hex());
    }

    /** Returns a file for a publication that is still arriving. */
    Path unfinished(Bytes32 sha256) {
        return path.resolve(sha256.hex() + "-" + Thread.currentThread().threadId() + UNFINISHED);
    }

    /** Returns a file in which a table is made. */
    Path table() {
        return path.resolve("table" + UNFINISHED);
    }

    void remove() {
        if (!Files.exists(path)) {
            return;
        }
        try (Stream<Path> files = Files.list(path)) {
            List<Path> all = files.toList();
            // Without this file, whatever a crash leaves of the folder is removed at the next start.
            DurableFile.delete(path.resolve(ENDS));
            for (Path file : all) {
                Files.deleteIfExists(file);
            }
            DurableFile.delete(path);
        } catch (UncheckedIOException e) {
            throw StorageFailures.failed("remove", path, e);
        } catch (IOException e) {
            throw StorageFailures.failed("remove", path, e);
        }
    }
}
