package org.morphogen.node.handover;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.node.disk.UnfinishedDiskFile;
import org.morphogen.node.engine.ScalarEngine;
import org.morphogen.node.epoch.CrashPointListener;
import org.morphogen.node.epoch.EpochStore;
import org.morphogen.node.epoch.EpochTimeline;
import org.morphogen.node.epoch.KnownEpoch;
import org.morphogen.node.fixture.Holder;
import org.morphogen.node.fixture.QueryNode;
import org.morphogen.node.fixture.SimulatedLeader;
import org.morphogen.node.fixture.SnapshotServer;
import org.morphogen.node.fixture.SyntheticSnapshot;
import org.morphogen.node.fixture.TableSpec;
import org.morphogen.node.generation.AssignedChunks;
import org.morphogen.node.query.QueryLimits;
import org.morphogen.snapshot.ChunkId;

/**
 * Kills node processes at certain steps of copying chunks, several times in a row on one folder. Afterwards the same
 * commands bring the node to the head, and every epoch of its window is exact.
 */
class HandoverCrashTest {
    static final long MEMORY = 64L << 20;

    private static final long SEED = Long.getLong("morphogen.seed", 20261205);
    private static final int KILLS_IN_A_ROW = 4;

    /** For each step, how often it occurs at least while a node that was away restarts at a newer epoch. */
    private static final Map<CrashPointListener.Step, Integer> TIMES = new EnumMap<>(Map.of(
            CrashPointListener.Step.LOG_SHORTENED, 1,
            CrashPointListener.Step.LOG_BEGUN, 1,
            CrashPointListener.Step.CHECKPOINT_BEGUN, 18,
            CrashPointListener.Step.CHECKPOINT_SYNCED, 16,
            CrashPointListener.Step.CHECKPOINT_NAMED, 16,
            CrashPointListener.Step.LOG_WRITTEN, 5,
            CrashPointListener.Step.LOG_SYNCED, 5,
            CrashPointListener.Step.SEGMENT_MERGED, 10));

    /** Begins with the steps that occur only while a node copies rows. */
    private static final List<CrashPointListener.Step> STEPS = List.of(
            CrashPointListener.Step.LOG_SHORTENED,
            CrashPointListener.Step.LOG_BEGUN,
            CrashPointListener.Step.CHECKPOINT_BEGUN,
            CrashPointListener.Step.CHECKPOINT_NAMED,
            CrashPointListener.Step.CHECKPOINT_SYNCED,
            CrashPointListener.Step.LOG_WRITTEN,
            CrashPointListener.Step.LOG_SYNCED,
            CrashPointListener.Step.SEGMENT_MERGED);

    @TempDir
    private Path folder;

    private Optional<Surroundings> environmentToClose = Optional.empty();

    @AfterEach
    void stop() {
        environmentToClose.ifPresent(Surroundings::close);
    }

    static SyntheticSnapshot snapshot(Path folder, long seed) {
        return SyntheticSnapshot.make(
                folder,
                seed,
                new TableSpec("narrow", 32, 3, 1280, 256),
                new TableSpec("wide", 1024, 1, 3072, 2048, true));
    }

    @Test
    @Tag("slow")
    void aKilledNodeContinues() throws IOException, InterruptedException {
        rounds(KILLS_IN_A_ROW, SEED);
    }

    @Test
    @Tag("soak")
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void manyTimes() throws IOException, InterruptedException {
        rounds(120, SEED + 1);
    }

    private void rounds(int kills, long seed) throws IOException, InterruptedException {
        Surroundings environment = new Surroundings(folder, seed);
        environmentToClose = Optional.of(environment);
        SplittableRandom random = new SplittableRandom(seed);
        int killed = 0;
        for (int first = 0; first < kills; first += KILLS_IN_A_ROW) {
            Path node = folder.resolve("node-" + first);
            environment.prepareOldNode(node);
            for (int kill = first; kill < first + KILLS_IN_A_ROW; kill++) {
                CrashPointListener.Step step = STEPS.get(kill % STEPS.size());
                int times = 1 + random.nextInt(TIMES.getOrDefault(step, 1));
                String what = step + " " + times + " times, kill " + kill + ", seed " + seed;
                if (environment.run(node, step, times, what) == CrashMain.KILLED) {
                    killed++;
                }
            }
            environment.assertContinues(node, "after kill " + first + " and on, seed " + seed);
        }
        // A restarted node finds some work done, so a step may occur too rarely for a kill.
        assertThat(killed).isGreaterThan(kills / 2);
    }

    /** A donor at the head, the snapshot, and a leader. */
    private static final class Surroundings implements AutoCloseable {
        private final Path folder;
        private final long seed;
        private final SyntheticSnapshot snapshot;
        private final SimulatedLeader leader;
        private final SnapshotServer server;
        private final QueryNode donor;

        Surroundings(Path folder, long seed) {
            this.folder = folder;
            this.seed = seed;
            this.snapshot = snapshot(folder.resolve("snapshot"), seed);
            this.leader = new SimulatedLeader(snapshot, new SplittableRandom(seed));
            this.server = new SnapshotServer(snapshot.folder());
            this.donor = new QueryNode(
                    holder(folder.resolve("donor")), 0, new ScalarEngine(), new QueryLimits(64, 4096, 64));
            donor.holder().generations().hold(1, assignment());
            donor.holder().awaitComplete(1);
            leader.blocks(CrashLeader.BLOCKS, Pair.store(donor));
        }

        private AssignedChunks assignment() {
            return snapshot.assignment(0, 1, server.endpoint());
        }

        private static Holder holder(Path folder) {
            return new Holder(
                    0, folder, MEMORY, UnfinishedDiskFile::open, CrashLeader.settings(CrashPointListener.NONE));
        }

        /** Prepares the folder of a node that has followed a few blocks and then stopped. */
        void prepareOldNode(Path node) {
            SimulatedLeader start = new SimulatedLeader(snapshot, new SplittableRandom(seed));
            try (Holder holder = holder(node)) {
                holder.generations().hold(1, assignment());
                holder.awaitComplete(1);
                start.blocks(
                        3, holder.generations().find(1).orElseThrow().store().orElseThrow());
            }
        }

        /** Runs a node until it is at the head or kills itself, and returns its exit code. */
        int run(Path node, CrashPointListener.Step step, int times, String what)
                throws IOException, InterruptedException {
            Path errors = folder.resolve("errors");
            Process process = new ProcessBuilder(List.of(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "--add-modules",
                            "jdk.incubator.vector",
                            "--enable-native-access=ALL-UNNAMED",
                            "--sun-misc-unsafe-memory-access=allow",
                            "-XX:+UseSerialGC",
                            "-XX:TieredStopAtLevel=1",
                            "-Xmx256m",
                            "-cp",
                            System.getProperty("java.class.path"),
                            CrashMain.class.getName(),
                            node.toString(),
                            folder.resolve("child-snapshot").toString(),
                            Long.toString(seed),
                            donor.endpoint().toString(),
                            server.endpoint().toString(),
                            step.name(),
                            Integer.toString(times)))
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(errors.toFile())
                    .start();
            try {
                int code = process.waitFor();
                assertThat(code).as("%s: %s", what, Files.readString(errors)).isIn(0, CrashMain.KILLED);
                return code;
            } finally {
                process.destroyForcibly();
            }
        }

        void assertContinues(Path node, String what) throws InterruptedException {
            try (Holder holder = holder(node)) {
                new CrashLeader(leader, donor.endpoint()).bringToHead(holder);
                assertWindow(holder, CrashLeader.WINDOW, what);
            }
            // After that, the node works without a donor.
            try (Holder holder = holder(node)) {
                holder.awaitComplete(1);
                assertWindow(holder, 1, what);
            }
        }

        private void assertWindow(Holder holder, int least, String what) {
            EpochStore store =
                    holder.generations().find(1).orElseThrow().store().orElseThrow();
            List<KnownEpoch> window = store.epochs().window();
            assertThat(window).as(what).hasSizeGreaterThanOrEqualTo(least);
            assertThat(window.getFirst().epoch())
                    .as(what)
                    .isEqualTo(leader.chain().head());
            for (KnownEpoch known : window) {
                try (EpochTimeline.Pin pin =
                        store.epochs().pin(known.epoch().number(), known.epoch().mark())) {
                    for (ChunkId id : snapshot.chunkIds()) {
                        assertThat(store.digest(id, pin.epoch()))
                                .as("%s: chunk %s at %s", what, id, known.epoch())
                                .contains(leader.chain().digest(known.epoch(), id));
                    }
                }
                assertThat(holder.overflow(1, known.epoch()))
                        .as("%s: overflow at %s", what, known.epoch())
                        .isEqualTo(leader.chain().overflow(known.epoch()));
            }
        }

        @Override
        public void close() {
            donor.close();
            server.close();
        }
    }
}
