package org.morphogen.node.generation;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.disk.DataDirectory;
import org.morphogen.node.disk.GenerationFolder;
import org.morphogen.node.generation.DiskRoom.Aside;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.runtime.disk.DurableFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The generations whose files this node keeps until their replacement serves. The caller runs changes one after
 * another; {@link #statuses} and {@link #bytes} may be called at any time, and never wait.
 */
final class SetAsideGenerations {
    private static final Logger LOG = LoggerFactory.getLogger(SetAsideGenerations.class);

    private final DataDirectory directory;
    private final Map<Long, Aside> listed = new ConcurrentSkipListMap<>();

    SetAsideGenerations(DataDirectory directory) {
        this.directory = directory;
    }

    /** Reads what is on disk. */
    void restore() {
        try {
            directory.unfinishedSetAside().remove();
        } catch (MorphogenException e) {
            LOG.warn("An unfinished copy of rows stays on the disk. {}", e.explain());
        }
        directory.setAsideGenerations().forEach(this::read);
    }

    List<GenerationStatus> statuses() {
        return listed.values().stream().map(Aside::status).toList();
    }

    long bytes() {
        return listed.values().stream().mapToLong(Aside::bytes).sum();
    }

    /**
     * Sets a held generation aside, in place of one of the same number.
     *
     * @param release ends all use of the generation's folder
     */
    void add(GenerationStatus status, Runnable release) {
        long generation = status.getGeneration();
        GenerationFolder folder = directory.generation(generation);
        try {
            DurableFile.write(folder.statusFile(), status.toByteArray());
        } catch (IOException e) {
            // A full disk must not keep the node from freeing its memory.
            LOG.warn("Generation {} cannot be taken back after a restart: {}", generation, e.toString());
            folder.removeStatus();
        }
        delete(generation);
        // Listed first, so that no status call finds the rows in neither place.
        listed.put(generation, new Aside(status, 0));
        try {
            release.run();
            folder.moveTo(directory.setAside(generation));
        } catch (RuntimeException e) {
            listed.remove(generation);
            throw e;
        }
        listed.put(generation, new Aside(status, size(directory.setAside(generation))));
    }

    /** Sets aside the folder of a generation that is not held, as a failed {@link #add} leaves it, if there is one. */
    void addLeftover(long generation) {
        GenerationFolder folder = directory.generation(generation);
        if (listed.containsKey(generation)) {
            folder.remove();
        } else {
            folder.moveTo(directory.setAside(generation));
            read(generation);
        }
    }

    /** Returns the folder with rows from which the node can go on with {@code wanted}, if there is one. */
    Optional<GenerationFolder> fitting(AssignedChunks wanted) {
        Aside aside = listed.get(wanted.generation());
        if (aside == null || aside.status().getSnapshotDigest().isEmpty()) {
            return Optional.empty();
        }
        GenerationFolder folder = directory.setAside(wanted.generation());
        try {
            return NodeAssignmentFile.read(folder.assignmentFile())
                    .filter(old -> old.party() == wanted.party()
                            && old.sameMatrix(wanted)
                            && old.assignmentVersion() <= wanted.assignmentVersion())
                    .map(_ -> folder);
        } catch (MorphogenException e) {
            LOG.error("Generation {} cannot be taken back. {}", wanted.generation(), e.explain());
            return Optional.empty();
        }
    }

    /**
     * Moves a generation's folder back.
     *
     * @param begin makes the node hold the generation, which is listed here until then
     */
    void takeBack(long generation, Runnable begin) {
        GenerationFolder folder = directory.generation(generation);
        directory.setAside(generation).moveTo(folder);
        try {
            folder.removeStatus();
            begin.run();
        } finally {
            listed.remove(generation);
        }
        directory.removeEmptySetAside();
        LOG.info("Generation {} goes on from the rows that were set aside", generation);
    }

    /** Deletes a generation's files. Its status goes first, so that half of them never pass for the whole. */
    void delete(long generation) {
        GenerationFolder folder = directory.setAside(generation);
        folder.removeStatus();
        listed.computeIfPresent(generation, (_, old) -> new Aside(numberAlone(generation), old.bytes()));
        folder.remove();
        listed.remove(generation);
        directory.removeEmptySetAside();
    }

    /** Deletes generations until the disk has {@code neededBytes} free, or none is left. */
    void makeRoom(long neededBytes) {
        while (!listed.isEmpty()) {
            // Measures again each time, since deleting a hard link frees nothing.
            long freeBytes = directory.usableBytes().orElse(neededBytes);
            List<Long> surplus = DiskRoom.toDelete(freeBytes, neededBytes, listed.values());
            if (surplus.isEmpty()) {
                return;
            }
            LOG.warn(
                    "Deleting generation {}, which was set aside: the disk has {} bytes free, and the node needs {}.",
                    surplus.getFirst(),
                    freeBytes,
                    neededBytes);
            delete(surplus.getFirst());
        }
    }

    private void read(long generation) {
        GenerationFolder folder = directory.setAside(generation);
        if (Files.isDirectory(folder.path())) {
            listed.put(generation, new Aside(storedStatus(folder, generation), size(folder)));
        }
    }

    private static GenerationStatus storedStatus(GenerationFolder folder, long generation) {
        try {
            GenerationStatus stored = GenerationStatus.parseFrom(Files.readAllBytes(folder.statusFile()));
            return stored.getGeneration() == generation ? stored : numberAlone(generation);
        } catch (IOException _) {
            return numberAlone(generation);
        }
    }

    private static GenerationStatus numberAlone(long generation) {
        return GenerationStatus.newBuilder().setGeneration(generation).build();
    }

    private static long size(GenerationFolder folder) {
        try {
            return folder.chunkBytes();
        } catch (MorphogenException e) {
            LOG.warn("Rows that are set aside do not count as free space. {}", e.explain());
            return 0;
        }
    }
}
