package org.morphogen.node.story;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.epoch.CrashPointListener;
import org.morphogen.node.epoch.EpochSettings;
import org.morphogen.node.epoch.EpochTimeline;
import org.morphogen.node.epoch.KnownEpoch;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.shake.Schedule;
import org.morphogen.snapshot.ChunkId;

/**
 * Several runs of a node, one after another on the same rows: a leader sends blocks, chunks are added and removed,
 * queries ask for any epoch, the disk fails now and then, and each run ends with a stop or, at any point, with a kill.
 * The seed and the schedule decide all of this.
 */
public final class Story implements Runnable {
    private static final long FOREVER_NANOS = 3_600_000_000_000L;
    private static final int MAX_MOVES = 14;
    private static final int MAX_LIVES = 3;
    private static final int MAX_EPOCHS = 6;
    /** Approximate time of a move, its pause included. */
    private static final long MOVE_NANOS = 300_000;

    private static final int[] LOG_BYTES = {1, 70 << 10, 140 << 10};
    private static final Map<Path, SyntheticSnapshot> SNAPSHOTS = new HashMap<>();

    private final Schedule schedule = Schedule.now();
    private final Path folder;
    private final SplittableRandom random;
    private final Map<String, Integer> outcomes;
    private final EpochModel model;
    private final EpochSettings settings;
    private final boolean faults;
    private final ChunkId movingChunk;
    private final Set<ChunkId> mayLack = new HashSet<>();
    private Set<ChunkId> changing = Set.of();
    private Set<ChunkId> assigned;
    private long faultsSoFar;
    /** Deltas in the log, in the order in which they were applied. */
    private final List<Logged> log = new ArrayList<>();

    private record Logged(long epoch, long bytes) {}

    /**
     * Must be created on a thread of a schedule.
     *
     * @param snapshot folder of the snapshot that all stories start with; created by the first
     * @param folder an empty folder of this story alone
     * @param outcomes counts of events, to which this story adds
     */
    public Story(Path snapshot, Path folder, long seed, Map<String, Integer> outcomes) {
        this.folder = folder;
        this.random = new SplittableRandom(seed);
        this.outcomes = outcomes;
        int windowEpochs = 1 + random.nextInt(MAX_EPOCHS);
        this.model = new EpochModel(SNAPSHOTS.computeIfAbsent(snapshot, Story::make), windowEpochs, random.split());
        this.faults = random.nextInt(3) == 0;
        this.settings = new EpochSettings(
                windowEpochs,
                64 << 20,
                LOG_BYTES[random.nextInt(LOG_BYTES.length)],
                new Watch(random.split())::reached);
        List<ChunkId> ids = model.snapshot().chunkIds();
        this.movingChunk = ids.get(random.nextInt(ids.size()));
        this.assigned = new HashSet<>(ids);
    }

    private static SyntheticSnapshot make(Path folder) {
        return SyntheticSnapshot.make(
                folder, 1, new TableSpec("narrow", 32, 2, 3072, 2048), new TableSpec("wide", 512, 1, 256, 128));
    }

    Schedule schedule() {
        return schedule;
    }

    EpochModel model() {
        return model;
    }

    @Override
    public void run() {
        try {
            Path path = folder.resolve("node-0");
            Files.createDirectories(path);
            int lives = 1 + random.nextInt(MAX_LIVES);
            for (int number = 1; number < lives; number++) {
                Path next = folder.resolve("node-" + number);
                runNode(path, next, random.nextBoolean());
                path = next;
            }
            runNode(path, folder.resolve("last"), false);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the node in one folder, and leaves a copy of the folder for the next run. */
    private void runNode(Path path, Path next, boolean killed) throws InterruptedException, IOException {
        SimulatedNode node =
                new SimulatedNode(schedule, model.snapshot(), path, assigned, settings, 1 + random.nextInt(3));
        note("node with " + node.store().epochs().span());
        model.checkRestart(window(node));
        int moves = 2 + random.nextInt(MAX_MOVES);
        Thread leader = begin(node, moves);
        if (killed) {
            schedule.sleep(random.nextLong(1 + moves * MOVE_NANOS));
            copy(path, next);
            node.kill();
            count("killed");
        } else {
            leader.join();
            node.end();
            node.awaitActors();
            sleepUntilIdle();
            new FinalChecks(this, node, settings).check(new Leader(this, node, random.split(), 0));
            copy(path, next);
            count("stopped");
        }
        node.close();
        if (node.budget().usedBytes() != 0) {
            throw new AssertionError("memory is still taken: " + node.budget().usedBytes());
        }
    }

    /** Starts all actors of a node, and returns the leader, whose end ends the run. */
    private Thread begin(SimulatedNode node, int moves) {
        List<Thread> loaders = assigned.stream()
                .sorted()
                .map(id -> node.act("load " + id, () -> load(node, id)))
                .toList();
        node.act("mover", new Mover(this, node, random.split(), movingChunk, loaders)::run);
        for (int i = 0; i < 2; i++) {
            node.act("reader-" + i, new Reader(this, node, random.split())::run);
            node.act("query-" + i, new QueryActor(this, node, random.split())::run);
        }
        return node.act("leader", new Leader(this, node, random.split(), moves)::run);
    }

    /** Waits until no thread can go on and all pauses are over. */
    void sleepUntilIdle() throws InterruptedException {
        schedule.sleep(FOREVER_NANOS);
    }

    private void load(SimulatedNode node, ChunkId id) {
        try {
            node.load(id);
        } catch (MorphogenException e) {
            if (!node.isKilled() && !mayLack(id)) {
                throw new AssertionError("chunk " + id + " was not added", e);
            }
        }
    }

    private static List<Epoch> window(SimulatedNode node) {
        return node.store().epochs().window().reversed().stream()
                .map(KnownEpoch::epoch)
                .toList();
    }

    /** Copies the files as a crash of the process would leave them now. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path file : tree.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    /** Pins an epoch if the node allows it, and checks that the node decided correctly. */
    Optional<EpochTimeline.Pin> pin(SimulatedNode node, Epoch epoch) {
        EpochModel.Claim claim = model.claim(epoch);
        Optional<EpochTimeline.Pin> pin = Optional.empty();
        Optional<FailureReason> refused = Optional.empty();
        try {
            pin = Optional.of(node.store().epochs().pin(epoch.number(), epoch.mark()));
        } catch (MorphogenException e) {
            refused = Optional.of(e.reason());
            count(e.reason().name());
        }
        if (!node.isKilled()) {
            model.judge(epoch, claim, refused);
        }
        return pin;
    }

    void requireLeft(SimulatedNode node, LiveChunk chunk) {
        if (node.chunk(chunk.id()).filter(now -> now == chunk).isPresent()) {
            throw new AssertionError("chunk " + chunk.id() + " is held but has no rows");
        }
    }

    /** Records that a delta which changes these chunks is being sent. */
    void changing(Collection<ChunkId> chunks) {
        changing = Set.copyOf(chunks);
        changing.stream().filter(id -> !assigned.contains(id)).forEach(mayLack::add);
    }

    /** Records that the chunk is no longer assigned to the node. */
    void absent(ChunkId id) {
        assigned.remove(id);
        if (changing.contains(id)) {
            mayLack.add(id);
        }
    }

    /** Records that the chunk is assigned to the node. */
    void present(ChunkId id) {
        assigned.add(id);
        if (changing.contains(id)) {
            mayLack.add(id);
        }
    }

    /** Whether the node may lack a delta's piece for this chunk. */
    boolean mayLack(ChunkId id) {
        return mayLack.contains(id);
    }

    /** Records that the node has applied a delta. */
    void logged(Epoch epoch, long bytes) {
        log.add(new Logged(epoch.number(), bytes));
    }

    /** Bytes that the log must hold for a node whose chunks are on disk at this epoch. */
    long loggedSince(long epoch) {
        return log.stream()
                .dropWhile(logged -> logged.epoch() < epoch)
                .mapToLong(Logged::bytes)
                .sum();
    }

    void requireFault(FailureReason reason) {
        if (reason != FailureReason.STORAGE_FAILED || faultsSoFar == 0) {
            throw new AssertionError("refused: " + reason);
        }
    }

    void count(String outcome) {
        note(outcome);
        outcomes.merge(outcome, 1, Integer::sum);
    }

    void note(String what) {
        schedule.note(what);
    }

    /** Makes the disk fail now and then, and observes when the log is shortened. */
    private final class Watch {
        private static final int ONE_FAULT_IN = 12;
        private final SplittableRandom chances;

        Watch(SplittableRandom chances) {
            this.chances = chances;
        }

        void reached(CrashPointListener.Step step) {
            count(step.name());
            switch (step) {
                case LOG_WRITTEN, CHECKPOINT_BEGUN, CHECKPOINT_SYNCED -> {
                    if (faults && chances.nextInt(ONE_FAULT_IN) == 0) {
                        faultsSoFar++;
                        throw FailureReason.STORAGE_FAILED.because("No space is left.");
                    }
                }
                // The log no longer has the deltas that follow the snapshot.
                case LOG_SHORTENED -> mayLack.add(movingChunk);
                case LOG_SYNCED, LOG_ROLLED, SEGMENT_MERGED, CHECKPOINT_NAMED, LOG_BEGUN -> {}
            }
        }
    }
}
