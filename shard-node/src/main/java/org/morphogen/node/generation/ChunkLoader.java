package org.morphogen.node.generation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.disk.ChunkReader;
import org.morphogen.node.disk.GenerationFolder;
import org.morphogen.node.disk.ParityRepair;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.node.epoch.CheckpointFile;
import org.morphogen.node.epoch.EpochStore;
import org.morphogen.node.handover.ChunkCopier;
import org.morphogen.node.memory.ChunkMemory;
import org.morphogen.node.pull.ChunkDownloader;
import org.morphogen.node.pull.SnapshotSources;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.server.part.ChunkParts;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a generation's chunks into memory, each from the first of these places that has it: this node's disk, if the
 * chunk's file is intact; the coordinators that serve the snapshot, if this node has all deltas since the snapshot;
 * another replica. Thread-safe.
 */
final class ChunkLoader {
    private static final Logger LOG = LoggerFactory.getLogger(ChunkLoader.class);

    private final HeldGeneration held;
    private final Manifest manifest;
    private final EpochStore store;
    private final GenerationFolder folder;
    private final ChunkDownloader pull;
    private final ChunkCopier copier;
    private final LoadingSettings settings;
    /** Chunks whose file on this node's disk cannot be used, with the reason. */
    private final Map<ChunkId, String> flaws = new ConcurrentHashMap<>();

    ChunkLoader(
            HeldGeneration held,
            Manifest manifest,
            EpochStore store,
            GenerationFolder folder,
            SnapshotSources sources,
            LoadingSettings settings) {
        this.held = held;
        this.manifest = manifest;
        this.store = store;
        this.folder = folder;
        this.pull = new ChunkDownloader(sources, settings.opener(), held.arriving());
        this.copier = new ChunkCopier(
                held.assignment().party(),
                held.assignment().generation(),
                held.donors(),
                settings.tls(),
                settings.executor(),
                settings.opener(),
                settings.epochs().watch());
        this.settings = settings;
    }

    /** Whether a chunk must and can be downloaded from the coordinators, because it is not on disk. */
    boolean mustPull(ChunkId chunk) {
        return !Files.exists(folder.checkpointFile(chunk))
                && !Files.exists(folder.chunkFile(chunk))
                && store.hasDeltasSince(chunk, held.assignment().base());
    }

    /**
     * Loads a chunk from disk, or downloads it from the coordinators that serve the snapshot. Returns false if only
     * another replica can have the chunk's rows.
     */
    boolean load(ChunkId chunk) {
        try {
            return loadNow(chunk);
        } catch (MorphogenException e) {
            if (!pull.isRefusedByAll(chunk)) {
                throw e;
            }
            held.refused().add(chunk);
            return false;
        } finally {
            held.come().remove(chunk);
        }
    }

    private boolean loadNow(ChunkId chunk) {
        Epoch base = held.assignment().base();
        boolean wrong = held.isWrong(chunk);
        if (wrong) {
            flaws.put(chunk, "This node's rows of chunk " + chunk + " are corrupt.");
        } else if (loadCheckpoint(chunk)) {
            return true;
        }
        if (!store.hasDeltasSince(chunk, base)) {
            discard(folder.chunkFile(chunk));
            discard(folder.partFile(chunk));
            held.needsReplica(chunk);
            return false;
        }
        Optional<ChunkMemory> kept = Files.exists(folder.chunkFile(chunk)) ? readOrDiscard(chunk) : Optional.empty();
        if (kept.isEmpty()) {
            ChunkGeometry geometry = ManifestChunkLookup.geometry(manifest, chunk);
            pull.pull(new ChunkDownloader.Target(
                    chunk,
                    new ChunkParts(geometry.rowBytes(), geometry.bytes(chunk.index())),
                    digest(chunk),
                    folder.partFile(chunk),
                    folder.chunkFile(chunk),
                    held.assignment().replicasOf(chunk)));
            held.refused().remove(chunk);
            held.come().put(chunk, geometry.bytes(chunk.index()));
        }
        ChunkMemory rows = kept.orElseGet(() -> read(chunk));
        if (wrong) {
            discard(folder.checkpointFile(chunk));
        }
        addChunk(chunk, rows, base);
        return true;
    }

    /**
     * Loads a chunk for which {@link #load} has returned false. Coordinators that refused it are asked again first,
     * since an operator may have put the snapshot back.
     */
    void recover(ChunkId chunk) {
        try {
            if (!held.isOnlyOnReplicas(chunk) && loadNow(chunk)) {
                return;
            }
        } catch (MorphogenException e) {
            if (!held.refused().contains(chunk)
                    || held.donors().named().endpoints().isEmpty()) {
                throw e;
            }
            held.report("chunk " + chunk, "chunk " + chunk + ": " + e.explain());
        } finally {
            held.come().remove(chunk);
        }
        discard(folder.partFile(chunk));
        copy(chunk);
    }

    /** Copies a chunk from another replica and loads it. Waits while the node is copying as many chunks as it may. */
    private void copy(ChunkId chunk) {
        if (store.isTooEarlyFor(chunk)) {
            // The loader tries again soon.
            throw FailureReason.EPOCH_OUTSIDE_WINDOW.because(
                    "Chunk " + chunk + " cannot be copied until a few more blocks have arrived.");
        }
        // Waits for a permit first, so that no deltas are kept for the chunk while it waits.
        try {
            settings.copyPermits().acquire();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw FailureReason.UNAVAILABLE.because("Copying chunks was stopped.");
        }
        try {
            copyNow(chunk);
        } finally {
            held.come().remove(chunk);
            settings.copyPermits().release();
        }
    }

    private void copyNow(ChunkId chunk) {
        // Tries to load the chunk from disk first: it may have been copied before, and only loading it failed.
        if (!flaws.containsKey(chunk) && loadCheckpoint(chunk)) {
            return;
        }
        ChunkGeometry geometry = ManifestChunkLookup.geometry(manifest, chunk);
        try (EpochStore.ArrivingChunk arrival = store.arrival(chunk)) {
            copier.copy(
                    new ChunkCopier.Target(
                            chunk, geometry.bytes(chunk.index()), geometry.rowBytes(), folder.checkpointFile(chunk)),
                    arrival,
                    bytes -> held.come().put(chunk, bytes));
            flaws.remove(chunk);
            if (!loadCheckpoint(chunk)) {
                throw FailureReason.EPOCH_OUTSIDE_WINDOW.because(
                        "A reorg has undone the epoch at which chunk " + chunk + " was copied.");
            }
        } catch (MorphogenException e) {
            String flaw = flaws.getOrDefault(chunk, "");
            throw e.reason()
                    .because(flaw.isEmpty() ? String.valueOf(e.getMessage()) : flaw + " " + e.getMessage())
                    .with(e.facts())
                    .causedBy(e);
        }
    }

    /**
     * Loads a chunk from its file at a later epoch than the snapshot's. Returns false if there is none or it cannot be
     * used; an unusable file stays until another replaces it.
     */
    private boolean loadCheckpoint(ChunkId chunk) {
        Path file = folder.checkpointFile(chunk);
        if (!Files.exists(file)) {
            return false;
        }
        try {
            Epoch rowsEpoch = repairing(chunk, () -> CheckpointFile.epochOf(file));
            if (!store.hasDeltasSince(chunk, rowsEpoch)) {
                flaws.put(chunk, file + " is at epoch " + rowsEpoch + ", from which this node cannot reach its head.");
                return false;
            }
            ChunkGeometry geometry = ManifestChunkLookup.geometry(manifest, chunk);
            CheckpointFile.Loaded loaded = repairing(
                    chunk,
                    () -> CheckpointFile.read(
                            file, geometry.rowBytes(), geometry.rows(chunk.index()), settings.memory()));
            addChunk(chunk, loaded.memory(), loaded.epoch());
        } catch (MorphogenException e) {
            if (e.reason() != FailureReason.SNAPSHOT_INVALID) {
                throw e;
            }
            String flaw = e.getMessage() + " Check the disk.";
            LOG.error("Generation {}: {}", held.assignment().generation(), flaw);
            if (flaws.put(chunk, flaw) == null) {
                settings.damagedChunks().increment();
            }
            return false;
        }
        discard(folder.chunkFile(chunk));
        return true;
    }

    /** Reads from a checkpoint, and does so again if parity has rebuilt some of it. */
    private <T> T repairing(ChunkId chunk, Supplier<T> read) {
        try {
            return read.get();
        } catch (MorphogenException e) {
            Path file = folder.checkpointFile(chunk);
            boolean isOfFile =
                    e.reason() == FailureReason.SNAPSHOT_INVALID || e.reason() == FailureReason.STORAGE_FAILED;
            if (!isOfFile || ParityRepair.repair(file) == 0) {
                throw e;
            }
            T repaired = read.get();
            settings.parityRepairs().increment();
            settings.damagedChunks().increment();
            LOG.warn(
                    "{} was damaged, and has been rebuilt from its parity. Check the disk if this happens again.",
                    file);
            return repaired;
        }
    }

    private void addChunk(ChunkId chunk, ChunkMemory memory, Epoch rowsEpoch) {
        held.add(chunk, ManifestChunkLookup.segments(manifest, chunk, settings.memory()), memory, rowsEpoch);
    }

    private ChunkMemory read(ChunkId chunk) {
        ChunkGeometry geometry = ManifestChunkLookup.geometry(manifest, chunk);
        return ChunkReader.read(
                folder.chunkFile(chunk),
                geometry.rowBytes(),
                geometry.rows(chunk.index()),
                digest(chunk),
                settings.memory());
    }

    private Optional<ChunkMemory> readOrDiscard(ChunkId chunk) {
        try {
            return Optional.of(read(chunk));
        } catch (MorphogenException e) {
            if (e.reason() != FailureReason.SNAPSHOT_INVALID) {
                throw e;
            }
            String problem = e.getMessage() + " The node will download it again. Check the disk.";
            LOG.error("Generation {}: {}", held.assignment().generation(), problem);
            held.report("chunk " + chunk, problem);
            settings.damagedChunks().increment();
            discard(folder.chunkFile(chunk));
            return Optional.empty();
        }
    }

    private Bytes32 digest(ChunkId chunk) {
        return ManifestChunkLookup.entry(manifest, chunk).sha256();
    }

    private static void discard(Path file) {
        try {
            DurableFile.delete(file);
        } catch (IOException e) {
            throw StorageFailures.failed("remove", file, e);
        }
    }
}
