package org.morphogen.node.pull;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.node.disk.UnfinishedFile;
import org.morphogen.protocol.v1.PartList;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.server.part.ChunkParts;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.transport.Backoff;
import org.morphogen.transport.Endpoint;

/**
 * Downloads chunks in parts, from all processes that have them at once: other nodes give what they have already, and
 * coordinators the rest. Each gets the next request when it has answered one, so who is faster gives more. Each part is
 * checked as it comes, and a wrong or lost one is fetched again, from whoever is free. The parts go into a temporary
 * file, with which the next attempt continues after a broken connection, a full disk or a restart. Thread-safe for
 * different chunks.
 */
public final class ChunkDownloader {
    /** Requests that a coordinator gets at once for a chunk, so that it need not wait for the next one. */
    private static final int REQUESTS_EACH = 2;
    /** Requests to coordinators for all chunks together, since each takes 8 MiB of memory. */
    private static final int MAX_REQUESTS = 8;
    /** The same for requests to other nodes. */
    private static final int MAX_NODE_REQUESTS = 4;
    /** Consecutive failures after which a process is not asked again in this attempt to download a chunk. */
    private static final int MAX_FAILURES = 3;

    /** Fetchers hash and write parts, which on virtual threads would keep the node's calls waiting for a carrier. */
    private static final ThreadFactory FETCHERS =
            Thread.ofPlatform().daemon().name("fetcher-", 0).factory();
    /** Time after which a node that had nothing new is asked again. */
    private static final Duration BETWEEN_LISTS = Duration.ofMillis(200);

    private static final Backoff PAUSES = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(1));

    private final SnapshotSources sources;
    private final UnfinishedFile.Opener opener;
    private final Map<ChunkId, ArrivingChunk> arriving;
    /** Names of the coordinators whose last failure was a refusal, in the last attempt at each chunk that is missing. */
    private final Map<ChunkId, Set<String>> refusing = new ConcurrentHashMap<>();

    private final Semaphore requests = new Semaphore(MAX_REQUESTS, true);
    private final Semaphore nodeRequests = new Semaphore(MAX_NODE_REQUESTS, true);

    /**
     * Creates a downloader for one snapshot.
     *
     * @param sources coordinators that serve the snapshot
     * @param opener opens the temporary files that receive the bytes
     * @param arriving where chunks stand while they are being downloaded, for other nodes to have their parts
     */
    public ChunkDownloader(
            SnapshotSources sources, UnfinishedFile.Opener opener, Map<ChunkId, ArrivingChunk> arriving) {
        this.sources = sources;
        this.opener = opener;
        this.arriving = arriving;
    }

    /**
     * A chunk to download: the length and the digest of its rows in the snapshot, and where to store it, while
     * incomplete and when complete.
     *
     * @param replicas the other nodes that load the chunk
     */
    public record Target(
            ChunkId chunk, ChunkParts parts, Bytes32 digest, Path part, Path complete, Replicas replicas) {}

    /**
     * Downloads a chunk. The file is then complete, correct and survives a crash. Fails with STORAGE_FAILED,
     * PARTY_MISBEHAVES, or the failure of the last coordinator, when none of them sends what is missing.
     */
    public void pull(Target target) {
        refusing.remove(target.chunk());
        try {
            DurableFile.createFolders(Objects.requireNonNull(target.complete().getParent()));
        } catch (IOException e) {
            throw StorageFailures.failed("create the folder of", target.complete(), e);
        }
        download(target, digests(target));
        refusing.remove(target.chunk());
        try {
            DurableFile.move(target.part(), target.complete());
        } catch (IOException e) {
            throw StorageFailures.failed("rename", target.part(), e);
        }
    }

    /** Whether the last download of a chunk failed, and every coordinator answered that it has no sound copy. */
    public boolean isRefusedByAll(ChunkId chunk) {
        Set<String> names = refusing.getOrDefault(chunk, Set.of());
        return !names.isEmpty() && sources.coordinators().stream().allMatch(giver -> names.contains(giver.name()));
    }

    private void noteFailure(PartSource coordinator, ChunkId chunk, MorphogenException failure) {
        Set<String> names = refusing.computeIfAbsent(chunk, _ -> ConcurrentHashMap.newKeySet());
        if (SnapshotSources.isRefusal(failure)) {
            names.add(coordinator.name());
        } else {
            names.remove(coordinator.name());
        }
    }

    /** Returns the digests of a chunk's parts from the first coordinator that states right ones. */
    private byte[] digests(Target target) {
        MorphogenException last = sources.noneKnown();
        for (PartSource giver : sources.coordinators()) {
            try {
                PartList list = giver.list(target.chunk(), SnapshotSources.LONGEST_CALL);
                byte[] sha256s = list.getSha256S().toByteArray();
                if (Sha256.of(sha256s).equals(target.digest())) {
                    return sha256s;
                }
                last = giver.misbehaves(target.chunk(), "sent part checksums that do not match the manifest");
            } catch (MorphogenException e) {
                last = e;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw FailureReason.UNAVAILABLE.because("Downloading was stopped.");
            }
            noteFailure(giver, target.chunk(), last);
        }
        throw last;
    }

    private void download(Target target, byte[] sha256s) {
        long missing = target.parts().bytes();
        try (ArrivingChunk chunk = ArrivingChunk.open(target, sha256s, opener)) {
            missing = chunk.missingBytes();
            arriving.put(target.chunk(), chunk);
            fetchAll(target, chunk);
            chunk.complete();
        } catch (IOException e) {
            throw StorageFailures.failed("write the missing " + missing + " bytes of", target.part(), e);
        } finally {
            arriving.remove(target.chunk());
        }
    }

    /** Fetches parts until none is missing, or nobody gives any more. */
    private void fetchAll(Target target, ArrivingChunk chunk) {
        AtomicBoolean coordinatorsGive = new AtomicBoolean(true);
        try (ExecutorService exchanging = Executors.newThreadPerTaskExecutor(FETCHERS)) {
            for (Endpoint node : target.replicas().others()) {
                exchanging.execute(() -> exchange(sources.node(node), target, chunk, coordinatorsGive));
            }
            try (ExecutorService fetching = Executors.newThreadPerTaskExecutor(FETCHERS)) {
                for (PartSource giver : sources.coordinators()) {
                    for (int i = 0; i < REQUESTS_EACH; i++) {
                        fetching.execute(() -> untilInterrupted(() -> fetchFromCoordinator(giver, target, chunk)));
                    }
                }
            } finally {
                coordinatorsGive.set(false);
            }
        }
    }

    /** Takes from another node what it has, and lets coordinators give the rest once the node does not any more. */
    private void exchange(PartSource node, Target target, ArrivingChunk chunk, AtomicBoolean coordinatorsGive) {
        try {
            untilInterrupted(() -> fetchFromNode(node, target, chunk, coordinatorsGive));
        } finally {
            chunk.note(node, PartList.getDefaultInstance());
        }
    }

    private static void untilInterrupted(Fetching fetching) {
        try {
            fetching.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Fetches parts from a coordinator until none is missing, or the coordinator has failed too often. */
    private void fetchFromCoordinator(PartSource giver, Target target, ArrivingChunk chunk)
            throws InterruptedException {
        int failures = 0;
        while (failures < MAX_FAILURES) {
            OptionalInt part = chunk.nextFromCoordinator();
            if (part.isEmpty()) {
                return;
            }
            try {
                fetch(giver, requests, target, chunk, part.getAsInt());
                failures = 0;
            } catch (MorphogenException e) {
                chunk.failed(e);
                noteFailure(giver, target.chunk(), e);
                // A coordinator that has much to do fails nobody.
                failures += e.reason() == FailureReason.BUSY ? 0 : 1;
                chunk.pause(PAUSES.after(Math.max(1, failures)));
            }
        }
    }

    /**
     * Fetches parts that another node has, until none is missing, or the node has failed too often.
     *
     * @param coordinatorsGive false when nothing more comes from coordinators, so that a node which waits for nothing
     *     from them will have no more than it has
     */
    private void fetchFromNode(PartSource node, Target target, ArrivingChunk chunk, AtomicBoolean coordinatorsGive)
            throws InterruptedException {
        int failures = 0;
        while (failures < MAX_FAILURES && !chunk.isOver()) {
            try {
                boolean last = !coordinatorsGive.get();
                PartList theirs = node.list(target.chunk(), node.timeout());
                chunk.note(node, theirs);
                OptionalInt part = chunk.nextFromNode(theirs);
                if (part.isPresent()) {
                    fetch(node, nodeRequests, target, chunk, part.getAsInt());
                } else if (last && theirs.getComing().isEmpty()) {
                    return;
                } else {
                    chunk.pause(BETWEEN_LISTS);
                }
                failures = 0;
            } catch (MorphogenException e) {
                failures++;
                chunk.note(node, PartList.getDefaultInstance());
                chunk.pause(PAUSES.after(failures));
            }
        }
    }

    /** Fetches one part, checks it, and writes it to disk. */
    private static void fetch(PartSource giver, Semaphore permits, Target target, ArrivingChunk chunk, int part)
            throws InterruptedException {
        try {
            permits.acquire();
            try {
                byte[] rows = giver.fetch(target.chunk(), part, target.parts().length(part));
                if (!chunk.isRight(part, rows)) {
                    throw giver.misbehaves(
                            target.chunk(), "sent part " + part + ", which does not match the manifest's checksum");
                }
                chunk.write(part, rows);
            } finally {
                permits.release();
            }
        } finally {
            chunk.release(part);
        }
    }

    @FunctionalInterface
    private interface Fetching {
        void run() throws InterruptedException;
    }
}
