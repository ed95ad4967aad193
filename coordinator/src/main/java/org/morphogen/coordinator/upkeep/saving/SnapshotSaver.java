package org.morphogen.coordinator.upkeep.saving;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.morphogen.coordinator.cluster.membership.NodeLink;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.SaveProgress;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.ManifestFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves what a party serves.
 *
 * @param party the number of the party
 * @param term returns the newest known leader's term
 * @param nodes returns the connection for calls to a registered node, by node id
 * @param library has the snapshot from which the served generation was made
 * @param work folder beside the snapshots for what is not whole yet, or no longer; what a crash has left there is removed at
 *     the next start
 */
public record SnapshotSaver(
        int party, LongSupplier term, Function<String, Optional<NodeLink>> nodes, SnapshotLibrary library, Path work) {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSaver.class);

    /** Deletes what a process that was killed has left in the work folder. Call this before anything is saved. */
    public void removeLeftovers() {
        try {
            WorkFolder.remove(work);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("{} could not be removed: {}", work, e.toString());
        }
    }

    /**
     * Saves a generation as it is at one epoch of its window; see {@link SnapshotSaving#save}. Returns the progress at the
     * end, with the digest.
     */
    public SaveProgress save(
            ServedGeneration serving,
            EpochBinding at,
            SnapshotTarget target,
            Consumer<SaveProgress> progress,
            BooleanSupplier cancelled) {
        ManifestFile before = library.manifest(DeltaCodec.snapshotDigest(serving.getSnapshotDigest()));
        Bytes32 digest = new SnapshotSaving(party, term.getAsLong(), nodes, serving, at, before)
                .save(work, target, progress, cancelled);
        int chunks = before.manifest().files().size();
        return SaveProgress.newBuilder()
                .setBlockNumber(at.getBlockNumber())
                .setChunks(chunks)
                .setChunksDone(chunks)
                .setSnapshotDigest(DeltaCodec.bytes(digest))
                .build();
    }
}
