package org.morphogen.node.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.epoch.Epoch;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.snapshot.ChunkId;

/**
 * Kills node processes after each step that a crash may follow, several times in a row on one folder. After each
 * restart the node must know everything that it acknowledged, and every epoch of the window must be exact.
 */
class CrashMatrixTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261123);
    private static final int KILLS_IN_A_ROW = 5;
    private static final int MOVES_BETWEEN = 2;
    private static final long MEMORY = 64L << 20;

    /** For each step, the largest number of times that it occurs before the kill. */
    private static final Map<CrashPointListener.Step, Integer> TIMES = new EnumMap<>(Map.of(
            CrashPointListener.Step.LOG_WRITTEN, 15,
            CrashPointListener.Step.LOG_SYNCED, 15,
            CrashPointListener.Step.LOG_ROLLED, 3,
            CrashPointListener.Step.SEGMENT_MERGED, 100,
            CrashPointListener.Step.CHECKPOINT_BEGUN, 18,
            CrashPointListener.Step.CHECKPOINT_SYNCED, 18,
            CrashPointListener.Step.CHECKPOINT_NAMED, 18,
            CrashPointListener.Step.LOG_SHORTENED, 2));

    @TempDir
    private Path folder;

    /** Its time follows the disk's, since each move and checkpoint is synced. A node that hangs ends much sooner. */
    @Test
    @Tag("slow")
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void aNodeFindsWhatItAcknowledged() throws IOException, InterruptedException {
        rounds(10, SEED);
    }

    @Test
    @Tag("soak")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void manyTimes() throws IOException, InterruptedException {
        rounds(240, SEED + 1);
    }

    private void rounds(int kills, long seed) throws IOException, InterruptedException {
        SplittableRandom random = new SplittableRandom(seed);
        CrashPointListener.Step[] steps = TIMES.keySet().toArray(CrashPointListener.Step[]::new);
        for (int first = 0; first < kills; first += KILLS_IN_A_ROW) {
            Directory directory = new Directory(folder.resolve("rows-" + first), seed + first);
            for (int kill = first; kill < first + KILLS_IN_A_ROW; kill++) {
                CrashPointListener.Step step = steps[kill % steps.length];
                directory.kill(step, 1 + random.nextInt(TIMES.getOrDefault(step, 1)), random);
            }
        }
    }

    /**
     * A line that the node printed after an acknowledged move: the number of moves, the newest log file and its length.
     */
    private record Said(int moves, String log, long bytes) {
        private static final Pattern LINE = Pattern.compile("(\\d+) (deltas\\S+) (\\d+)");

        static List<Said> read(Path file) throws IOException {
            return Files.readAllLines(file).stream()
                    .map(LINE::matcher)
                    .filter(Matcher::matches)
                    .map(line ->
                            new Said(Integer.parseInt(line.group(1)), line.group(2), Long.parseLong(line.group(3))))
                    .toList();
        }
    }

    /** The folder of one node, and its expected state. */
    private static final class Directory {
        private final Path folder;
        private final Path node;
        private final Path generation;
        private final long seed;
        private final CrashScript script;

        Directory(Path folder, long seed) {
            this.folder = folder;
            this.node = folder.resolve("node");
            this.seed = seed;
            this.script = new CrashScript(folder.resolve("snapshot"), seed);
            try (SnapshotServer server = new SnapshotServer(script.snapshot().folder());
                    Holder holder = open()) {
                holder.generations().hold(1, script.snapshot().assignment(0, 1, server.endpoint()));
                holder.awaitComplete(1);
                this.generation = holder.directory().generation(1).path();
            }
        }

        private Holder open() {
            return new Holder(0, node, MEMORY, UnfinishedDiskFile::open, CrashScript.settings(CrashPointListener.NONE));
        }

        void kill(CrashPointListener.Step step, int times, SplittableRandom random)
                throws IOException, InterruptedException {
            String what = step + " " + times + " times, after " + script.done() + " moves, seed " + seed;
            int before = script.done();
            List<Said> printed = run(step, times, what);
            int acknowledged = printed.isEmpty() ? before : printed.getLast().moves();
            assertThat(acknowledged).as(what).isEqualTo(before + printed.size());
            boolean lost = !printed.isEmpty() && loseWhatWasNotSynced(printed.getLast(), random);
            script.skipTo(acknowledged);
            try (Holder holder = open()) {
                holder.awaitComplete(1);
                EpochStore store =
                        holder.generations().find(1).orElseThrow().store().orElseThrow();
                assertHead(store, lost, what);
                assertWindow(store, what);
                for (int i = 0; i < MOVES_BETWEEN; i++) {
                    script.next().applyTo(store, script.held());
                }
                assertWindow(store, what);
            }
        }

        /** Runs the node until it kills itself, and returns what it printed. */
        private List<Said> run(CrashPointListener.Step step, int times, String what)
                throws IOException, InterruptedException {
            Path printed = folder.resolve("said");
            Process process = new ProcessBuilder(List.of(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "--add-modules",
                            "jdk.incubator.vector",
                            "--enable-native-access=ALL-UNNAMED",
                            "-XX:+UseSerialGC",
                            "-XX:TieredStopAtLevel=1",
                            "-Xmx256m",
                            "-cp",
                            System.getProperty("java.class.path"),
                            CrashMain.class.getName(),
                            node.toString(),
                            folder.resolve("child-snapshot").toString(),
                            Long.toString(seed),
                            Integer.toString(script.done()),
                            step.name(),
                            Integer.toString(times)))
                    .redirectOutput(printed.toFile())
                    .redirectError(folder.resolve("errors").toFile())
                    .start();
            try {
                assertThat(process.waitFor()).as(() -> what + ": " + errors()).isEqualTo(CrashMain.KILLED);
            } finally {
                process.destroyForcibly();
            }
            return Said.read(printed);
        }

        private String errors() {
            try {
                return Files.readString(folder.resolve("errors"));
            } catch (IOException e) {
                return e.toString();
            }
        }

        /** Cuts off or damages what was written after the last acknowledged record; true if it changed the file. */
        private boolean loseWhatWasNotSynced(Said last, SplittableRandom random) throws IOException {
            Path log = CrashMain.newestLog(generation);
            boolean sameFile = log.endsWith(last.log());
            // A new file's first bytes are synced before it is used.
            long synced = sameFile ? last.bytes() : DeltaLogFile.firstRecord();
            try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
                if (file.length() <= synced || random.nextInt(3) == 0) {
                    return false;
                }
                if (random.nextBoolean()) {
                    file.setLength(synced + random.nextLong(file.length() - synced));
                } else {
                    damage(file, synced + random.nextLong(file.length() - synced));
                }
                return true;
            }
        }

        private static void damage(RandomAccessFile file, long at) throws IOException {
            file.seek(at);
            int old = file.read();
            file.seek(at);
            file.write(old ^ 0x55);
        }

        private void assertHead(EpochStore store, boolean lost, String what) {
            Epoch found = store.epochs().head().epoch();
            Epoch acknowledged = script.chain().head();
            if (!found.equals(acknowledged)) {
                assertThat(lost)
                        .as("%s: a lost move was applied: %s", what, found)
                        .isFalse();
                assertThat(script.next().after())
                        .as("%s: the move that was being made", what)
                        .isEqualTo(found);
            }
        }

        private void assertWindow(EpochStore store, String what) {
            List<Epoch> window = store.epochs().window().reversed().stream()
                    .map(KnownEpoch::epoch)
                    .toList();
            List<Epoch> all = script.chain().epochs();
            assertThat(window.getLast()).as(what).isEqualTo(all.getLast());
            assertThat(window.getFirst().number()).as("%s: oldest epoch", what).isLessThanOrEqualTo(script.oldest());
            assertThat(all.subList(all.size() - window.size(), all.size()))
                    .as(what)
                    .isEqualTo(window);
            window.forEach(epoch -> assertHolds(store, epoch, what));
        }

        private void assertHolds(EpochStore store, Epoch epoch, String what) {
            try (EpochTimeline.Pin pin = store.epochs().pin(epoch.number(), epoch.mark())) {
                for (ChunkId id : script.snapshot().chunkIds()) {
                    assertThat(store.digest(id, pin.epoch()))
                            .as("%s: chunk %s at %s", what, id, epoch)
                            .contains(script.chain().digest(epoch, id));
                }
            }
        }
    }
}
