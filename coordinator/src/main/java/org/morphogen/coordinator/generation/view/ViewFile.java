package org.morphogen.coordinator.generation.view;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.runtime.disk.DurableFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file on this coordinator's disk that contains the last cluster view. With it clients find the party's nodes while
 * ZooKeeper is unreachable or has lost its data. Not thread-safe.
 */
final class ViewFile {
    private static final Logger LOG = LoggerFactory.getLogger(ViewFile.class);

    private final Path file;
    private boolean failed;

    ViewFile(Path file) {
        this.file = file;
    }

    /** Returns the stored cluster view; empty if there is none or it cannot be read. */
    Optional<ClusterView> read() {
        try {
            return Files.exists(file) ? Optional.of(ClusterView.parseFrom(Files.readAllBytes(file))) : Optional.empty();
        } catch (IOException e) {
            LOG.warn("Cannot read the last view in {}; it is needed only while ZooKeeper does not have it", file, e);
            return Optional.empty();
        }
    }

    /** Stores a cluster view. A failing disk is logged only once, because everything else works without the file. */
    void write(ClusterView view) {
        Path next = file.resolveSibling(file.getFileName() + ".next");
        try {
            Files.write(next, view.toByteArray());
            DurableFile.moveUnsynced(next, file);
            failed = false;
        } catch (IOException e) {
            if (!failed) {
                LOG.warn("Cannot store the view in {}: {}", file, e.toString());
            }
            failed = true;
        }
    }
}
