package org.morphogen.coordinator.fetch;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.progress.BuildListener.Stage;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WriteLock;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.ManifestCodec;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.snapshot.TableManifest;

/**
 * Fetches a snapshot whose digest is known from elsewhere. The digest proves the manifest, and the manifest each chunk.
 * All files gather in the folder {@code NAME.fetching}, where a later fetch finds them; it gets its name when it is
 * complete.
 */
public final class SnapshotFetch {
    /** Ends the name of the folder into which a snapshot is being fetched. */
    public static final String UNFINISHED = ".fetching";

    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);
    /** A wrong address shows at once. */
    private static final int FAILURES_AT_FIRST = 3;
    /** Pauses double, so a source may be away for some three minutes. */
    private static final int FAILURES_LATER = 12;

    private final SnapshotSource source;
    private final Duration firstPause;
    private final FetchFolder out;
    private final Path folder;

    public SnapshotFetch(SnapshotSource source, Path out, Duration firstPause) {
        this.source = source;
        this.firstPause = firstPause;
        this.out = new FetchFolder(out);
        this.folder = this.out.unfinished();
    }

    /**
     * Fetches a snapshot into the new folder {@code out}.
     *
     * @param address a URL that begins with {@code https:}, {@code http:}, {@code file:} or {@code s3:}, or a path
     * @param digest names the snapshot; see {@link SnapshotDirectory#digest}
     * @param connections how many files are fetched at a time
     * @throws MorphogenException SNAPSHOT_INVALID if the source has something else; UNAVAILABLE if nothing comes any
     *     more
     */
    public static SnapshotDirectory fetch(
            String address, Bytes32 digest, Path out, int connections, BuildListener listener) {
        return new SnapshotFetch(SnapshotSource.at(address), out, FIRST_PAUSE).run(digest, connections, listener);
    }

    public SnapshotDirectory run(Bytes32 digest, int connections, BuildListener listener) {
        return run(digest, OptionalLong.empty(), connections, listener);
    }

    private SnapshotDirectory run(Bytes32 digest, OptionalLong offeredBytes, int connections, BuildListener listener) {
        out.requireNew();
        Path target = out.target();
        try (BuildWorkers workers = new BuildWorkers(connections)) {
            Files.createDirectories(folder.resolveSibling("."));
            try (WriteLock _ = WriteLock.take(folder.resolveSibling(folder.getFileName() + ".lock"), target)) {
                Manifest manifest =
                        offeredBytes.isPresent() ? offeredManifest(digest, offeredBytes.getAsLong()) : manifest(digest);
                for (Map.Entry<String, Bytes32> small : manifest.smallFiles().entrySet()) {
                    fetchSmall(small.getKey(), small.getValue());
                }
                fetchChunks(manifest, offeredBytes.orElse(0) / 2, workers, listener);
                DurableFile.moveTree(folder, target);
            }
            return SnapshotDirectory.open(target);
        } catch (IOException e) {
            throw failed(e);
        } catch (UncheckedIOException e) {
            throw failed(Objects.requireNonNull(e.getCause()));
        }
    }

    /**
     * Fetches a snapshot that the source itself has chosen, in place of any other that was begun. It must have the
     * stated size, and leave half as much disk free, which its verification needs.
     */
    public SnapshotDirectory runOffered(Bytes32 digest, long matrixBytes, int connections, BuildListener listener) {
        return run(digest, OptionalLong.of(matrixBytes), connections, listener);
    }

    private Manifest offeredManifest(Bytes32 digest, long matrixBytes) throws IOException {
        out.keepOnly(digest);
        Manifest manifest = manifest(digest);
        if (manifest.matrixBytes() != matrixBytes) {
            throw FailureReason.PARTY_MISBEHAVES.because(source + Manifest.FILE + " lists " + manifest.matrixBytes()
                    + " bytes of rows, but " + matrixBytes + " were offered.");
        }
        return manifest;
    }

    private MorphogenException failed(IOException e) {
        return FailureReason.STORAGE_FAILED
                .because("Cannot write " + folder + ": " + e.getMessage()
                        + ". Fix that, then rerun the command; progress is kept.")
                .causedBy(e);
    }

    private Manifest manifest(Bytes32 digest) throws IOException {
        Path file = folder.resolve(Manifest.FILE);
        if (!Files.exists(file)) {
            byte[] fetched = fetch(Manifest.FILE, ManifestCodec.MAX_BYTES);
            if (!ManifestCodec.digest(fetched).equals(digest)) {
                throw FailureReason.SNAPSHOT_INVALID.because(source + Manifest.FILE + " has the digest "
                        + ManifestCodec.digest(fetched).hex() + ", not " + digest.hex()
                        + ". It is a different snapshot, or has been modified.");
            }
            Files.createDirectories(folder);
            DurableFile.write(file, fetched);
        }
        SnapshotDirectory begun = SnapshotDirectory.open(folder);
        if (!begun.digest().equals(digest)) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "digest: " + folder + " contains a partial download of another snapshot, "
                            + begun.digest().hex() + ". Remove that folder, or specify another one with --out.");
        }
        return begun.manifest();
    }

    private void fetchSmall(String file, Bytes32 stated) throws IOException {
        byte[] fetched = fetch(file, ManifestCodec.MAX_BYTES);
        if (!Sha256.of(fetched).equals(stated)) {
            throw FailureReason.SNAPSHOT_INVALID.because(source + file
                    + " does not match the manifest. Fetch the rest from another source; progress is kept.");
        }
        DurableFile.write(folder.resolve(file), fetched);
    }

    /** Fetches a small file; an oversized one is cut off one byte past the limit. */
    private byte[] fetch(String file, int maxBytes) {
        Retries retries = new Retries(firstPause, FAILURES_AT_FIRST);
        while (true) {
            try (InputStream in = source.open(file, 0)) {
                return in.readNBytes(maxBytes + 1);
            } catch (IOException e) {
                retries.pauseAfter(e, source + file);
            }
        }
    }

    private void fetchChunks(Manifest manifest, long spareBytes, BuildWorkers workers, BuildListener listener)
            throws IOException {
        AtomicLong arrived = new AtomicLong();
        AtomicLong missing = new AtomicLong();
        List<ChunkFetch> chunks = new ArrayList<>();
        for (TableManifest table : manifest.tables()) {
            for (ChunkEntry chunk : table.chunks()) {
                chunks.add(new ChunkFetch(
                        source, new Retries(firstPause, FAILURES_LATER), chunk, table.rowBytes(), folder, bytes -> {
                            long all = missing.get();
                            listener.progress(
                                    "the snapshot", Stage.READING, Math.min(all, arrived.addAndGet(bytes)), all);
                        }));
                missing.addAndGet(chunks.getLast().missing());
            }
        }
        requireDisk(missing.get() + spareBytes);
        workers.forEach(chunks.size(), i -> {
            try {
                chunks.get(i).run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void requireDisk(long bytes) throws IOException {
        long free = Files.getFileStore(folder).getUsableSpace();
        if (bytes > free) {
            throw FailureReason.CAPACITY_LACKING
                    .because("The snapshot needs " + (bytes >> 20) + " MiB more on the disk holding " + folder
                            + ", which has " + (free >> 20) + " MiB free.")
                    .advising("Free up space, then rerun the command.")
                    .with("neededBytes", Long.toString(bytes));
        }
    }
}
