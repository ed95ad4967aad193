package org.morphogen.gateway.state;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the private state is kept.
 *
 * @param remembers whether code, and which leaves were read, outlast a restart
 */
public record StateFiles(Path folder, long chainId, boolean remembers) {
    private static final Logger LOG = LoggerFactory.getLogger(StateFiles.class);

    Optional<Path> code() {
        return Optional.of(codeFolder()).filter(_ -> remembers);
    }

    /** It lies apart: if code that was read privately spared a read in the clear, that would show. */
    Optional<Path> publicCode() {
        return Optional.of(publicCodeFolder()).filter(_ -> remembers);
    }

    Kept reads() {
        return new Kept(Optional.of(readsFile()).filter(_ -> remembers));
    }

    /** It tells nothing of what was read, so it is always kept. */
    Kept backOff() {
        return new Kept(Optional.of(folder.resolve("private/back-off-" + chainId + ".json")));
    }

    private Path codeFolder() {
        return folder.resolve("code");
    }

    private Path publicCodeFolder() {
        return folder.resolve("public-code");
    }

    private Path readsFile() {
        return folder.resolve("private/reads-" + chainId + ".json");
    }

    /** Deletes what an earlier run has remembered. */
    void forget() {
        try {
            Files.deleteIfExists(readsFile());
            deleteCode(codeFolder());
            deleteCode(publicCodeFolder());
        } catch (IOException e) {
            LOG.warn(
                    "--no-remember: delete {} and {} yourself. They cannot be deleted: {}",
                    readsFile(),
                    codeFolder(),
                    e.getClass().getSimpleName());
        }
    }

    private static void deleteCode(Path in) throws IOException {
        if (Files.isDirectory(in)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(in, CodeStore::isCodeFile)) {
                for (Path file : files) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
