package org.morphogen.node.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.node.fixture.Latches;
import org.morphogen.snapshot.ChunkId;

/** What a restart reads, and what it does about damaged indexes and pieces. */
class LogReplayTest {
    private static final long LOG_BYTES = 8 << 20;

    @TempDir
    private Path folder;

    /** The disk hangs within a checkpoint: the first, so that all chunks need the whole log, or a later one. */
    @ParameterizedTest
    @ValueSource(ints = {1, 9})
    @EnabledOnOs(OS.LINUX)
    @Tag("slow")
    void aRestartReadsTheLogOnce(int hanging) throws IOException {
        try (FollowingNode node = hangingAt(hanging)) {
            // Loads the classes, whose bytes would count.
            node.restart();
            while (node.store().stats().logBytes() < LOG_BYTES) {
                node.apply(20, 60);
                node.undoBlock();
            }
            long stored = node.snapshot.bytes() + node.store().stats().logBytes();
            long before = bytesRead();
            node.restart();
            assertThat(bytesRead() - before).isLessThan(stored * 5 / 4);
            node.assertExact();
        }
    }

    @Test
    @Tag("slow")
    void indexesThatAreLostDamagedOrOfAnotherFileAreRebuilt() throws IOException {
        try (FollowingNode node = hangingAt(1)) {
            node.apply(30, 200);
            List<Path> indexes = LongStream.rangeClosed(1, 5)
                    .mapToObj(number -> LogIndexFile.beside(node.log().file(number)))
                    .toList();
            List<byte[]> sound = new ArrayList<>();
            for (Path index : indexes) {
                sound.add(Files.readAllBytes(index));
            }
            Path stray =
                    Files.move(indexes.get(0), LogIndexFile.beside(node.log().file(999)));
            flip(indexes.get(1), 7);
            flip(indexes.get(2), sound.get(2).length - 40);
            Files.write(indexes.get(3), sound.get(4));
            Files.write(indexes.get(4), new byte[0]);
            node.restart();
            node.assertExact();
            assertThat(stray).doesNotExist();
            for (int i = 0; i < indexes.size(); i++) {
                assertThat(indexes.get(i)).hasBinaryContent(sound.get(i));
            }
        }
    }

    @Test
    @Tag("slow")
    void anIndexThatCannotBeWrittenStopsNothing() throws IOException {
        try (FollowingNode node = hangingAt(1)) {
            Files.createDirectory(LogIndexFile.beside(node.log().file(1)));
            node.apply(12, 200);
            node.restart();
            node.assertExact();
        }
    }

    @Test
    @Tag("slow")
    void aDamagedPieceCostsOnlyItsChunk() throws IOException {
        try (FollowingNode node = hangingAt(1)) {
            node.apply(12, 200);
            ChunkId chunk = node.snapshot.chunkIds().getLast();
            Path file = node.log().file(1);
            LogIndexFile index = LogIndexFile.open(file, id -> id).orElseThrow().file();
            flip(file, (int) index.pieces(chunk).orElseThrow().getFirst().at());
            node.reopen();
            node.holder().awaitProblem(1, "needs its rows from another replica");
            await().until(() -> node.holder().progress(1).chunksReady() == 15);
            assertThat(node.store().digest(chunk, node.store().epochs().head())).isEmpty();
        }
    }

    private FollowingNode hangingAt(int checkpoint) {
        AtomicInteger begun = new AtomicInteger();
        return new FollowingNode(folder, new EpochSettings(FollowingNode.WINDOW, 64 << 20, LOG_BYTES, step -> {
            if (step == CrashPointListener.Step.CHECKPOINT_BEGUN && begun.incrementAndGet() >= checkpoint) {
                Latches.await(new CountDownLatch(1));
            }
        }));
    }

    private static void flip(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 1;
        Files.write(file, bytes);
    }

    private static long bytesRead() throws IOException {
        return Long.parseLong(
                Files.readAllLines(Path.of("/proc/self/io")).getFirst().replace("rchar: ", ""));
    }
}
