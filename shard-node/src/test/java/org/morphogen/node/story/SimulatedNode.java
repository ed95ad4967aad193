package org.morphogen.node.story;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import org.morphogen.epoch.Epoch;
import org.morphogen.epoch.Overflow;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.carousel.Carousel;
import org.morphogen.node.carousel.TimedCarousel;
import org.morphogen.node.disk.ChunkReader;
import org.morphogen.node.disk.GenerationFolder;
import org.morphogen.node.epoch.CheckpointFile;
import org.morphogen.node.epoch.EpochSettings;
import org.morphogen.node.epoch.EpochStore;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.ChunkMemory;
import org.morphogen.node.memory.HostMemory;
import org.morphogen.node.memory.MemoryBudget;
import org.morphogen.node.memory.RowMemory;
import org.morphogen.node.shake.Schedule;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ChunkId;

/**
 * One run of a node, from opening its folder until it is closed or killed: its epochs, chunks and carousel, assembled
 * as in a real node, but with the snapshot as the only source of chunks.
 */
final class SimulatedNode {
    private static final long MEMORY = 64 << 20;

    private final Schedule schedule;
    private final SyntheticSnapshot snapshot;
    private final GenerationFolder folder;
    private final EpochStore store;
    private final Carousel carousel;
    private final RowMemory memory = new HostMemory(new MemoryBudget(MEMORY));
    private final ReentrantLock changing = new ReentrantLock();
    private final Map<ChunkId, LiveChunk> loaded = new TreeMap<>();
    private final Set<ChunkId> assigned;
    private final List<Thread> actors = new ArrayList<>();
    private boolean killed;
    private boolean over;

    /** Opens the folder; no chunk is in memory yet. */
    SimulatedNode(
            Schedule schedule,
            SyntheticSnapshot snapshot,
            Path path,
            Set<ChunkId> assigned,
            EpochSettings settings,
            int workers) {
        this.schedule = schedule;
        this.snapshot = snapshot;
        this.folder = new GenerationFolder(path);
        this.assigned = new TreeSet<>(assigned);
        folder.keepOnly(assigned, List.of());
        store = EpochStore.open(
                snapshot.base(), snapshot.manifest(), folder, settings, _ -> Overflow.EMPTY, (what, problem) -> {});
        store.start();
        carousel = TimedCarousel.open(workers, new PointedEngine(), schedule::nanoTime);
    }

    EpochStore store() {
        return store;
    }

    Carousel carousel() {
        return carousel;
    }

    Path path() {
        return folder.path();
    }

    MemoryBudget budget() {
        return memory.budget();
    }

    /** Whether the node was killed, so that its behaviour no longer matters. */
    boolean isKilled() {
        return killed;
    }

    /** Whether actors must stop. */
    boolean isOver() {
        return over;
    }

    void end() {
        over = true;
    }

    /** Marks the node as killed. */
    void kill() {
        over = true;
        killed = true;
    }

    /** Starts an actor on this node, which runs until it is done or the run is over. */
    Thread act(String name, Act act) {
        Thread actor = schedule.start(name, () -> {
            try {
                act.run();
            } catch (RuntimeException | Error | InterruptedException e) {
                if (!killed) {
                    throw new AssertionError(name, e);
                }
            }
        });
        actors.add(actor);
        return actor;
    }

    /** The work of an actor. */
    @FunctionalInterface
    interface Act {
        void run() throws InterruptedException;
    }

    /** Waits until all actors have ended. */
    void awaitActors() throws InterruptedException {
        for (int next = 0; next < actors.size(); next++) {
            actors.get(next).join();
        }
    }

    boolean isAssigned(ChunkId id) {
        return assigned.contains(id);
    }

    Set<ChunkId> assigned() {
        return Set.copyOf(assigned);
    }

    Optional<LiveChunk> chunk(ChunkId id) {
        return Optional.ofNullable(loaded.get(id));
    }

    List<LiveChunk> chunks() {
        return List.copyOf(loaded.values());
    }

    /** Assigns a chunk to the node. */
    void assign(ChunkId id) {
        change(() -> assigned.add(id));
    }

    /** Removes a chunk from the assignment, and from memory. */
    void unassign(ChunkId id) {
        change(() -> {
            LiveChunk chunk = loaded.remove(id);
            if (chunk != null) {
                store.removeChunk(chunk);
            }
            assigned.remove(id);
        });
        folder.keepOnly(assigned, Set.copyOf(loaded.keySet()));
    }

    private void change(Runnable what) {
        changing.lock();
        try {
            what.run();
            store.localChunksLoaded(loaded.keySet().containsAll(assigned));
        } finally {
            changing.unlock();
        }
    }

    /** Loads a chunk, from its checkpoint or else from the snapshot. */
    void load(ChunkId id) {
        int rowBytes = geometry(id).rowBytes();
        int rows = geometry(id).rows(id.index());
        if (Files.exists(folder.checkpointFile(id))) {
            CheckpointFile.Loaded found = CheckpointFile.read(folder.checkpointFile(id), rowBytes, rows, memory);
            addChunk(id, found.memory(), found.epoch());
            delete(folder.chunkFile(id));
        } else {
            pull(id);
            Bytes32 sha256 = snapshot.entry(id).sha256();
            addChunk(id, ChunkReader.read(folder.chunkFile(id), rowBytes, rows, sha256, memory), snapshot.base());
        }
    }

    private void addChunk(ChunkId id, ChunkMemory loadedRows, Epoch rowsEpoch) {
        LiveChunk chunk;
        try {
            chunk = store.addChunk(id, segments(id), loadedRows, rowsEpoch);
        } catch (RuntimeException | Error e) {
            loadedRows.release();
            throw e;
        }
        change(() -> {
            if (!assigned.contains(id) || loaded.putIfAbsent(id, chunk) != null) {
                store.removeChunk(chunk);
            }
        });
    }

    private void pull(ChunkId id) {
        Path file = folder.chunkFile(id);
        try {
            if (!Files.exists(file)) {
                Files.createDirectories(file.getParent());
                Files.copy(snapshot.folder().resolve(id.fileName()), file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void delete(Path file) {
        try {
            DurableFile.delete(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ChunkGeometry geometry(ChunkId id) {
        return snapshot.manifest().table(id.table()).orElseThrow().geometry();
    }

    /** Divides a chunk into segments of one tile, the smallest possible, so that there are several. */
    private SegmentGeometry segments(ChunkId id) {
        return SegmentGeometry.of(geometry(id), 1);
    }

    /** Stops the node as a real one stops, and releases all memory. */
    void close() throws InterruptedException {
        over = true;
        carousel.close();
        awaitActors();
        store.close();
        for (LiveChunk chunk : chunks()) {
            loaded.remove(chunk.id());
            store.removeChunk(chunk);
        }
    }
}
