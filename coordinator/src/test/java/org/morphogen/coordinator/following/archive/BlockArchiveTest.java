package org.morphogen.coordinator.following.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.Chains;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.ForgetfulNode;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.recording.BlockRecorder;
import org.morphogen.coordinator.feed.recording.RecordedFeed;
import org.morphogen.snapshot.BlockInfo;

class BlockArchiveTest {
    private static final BlockInfo BASE = Chains.info('a', 985);

    @TempDir
    private Path folder;

    /** A seed decides when blocks are replaced, and when the process dies and how much of the last block is written. */
    @Test
    @Tag("slow")
    void everyBlockOfTheChainIsThereAfterKillsAndReorganisations() throws IOException {
        for (long seed = 1; seed <= 10; seed++) {
            Path own = folder.resolve("seed-" + seed);
            Random random = new Random(seed);
            BlockArchive archive = new BlockArchive(own);
            List<BlockChanges> chain = new ArrayList<>();
            for (int step = 0; step < 60; step++) {
                BlockChanges next = next(chain, random.nextBoolean() ? 'a' : 'b');
                archive.add(next);
                chain.add(next);
                if (random.nextInt(5) == 0) {
                    int undone = random.nextInt(Math.min(6, chain.size()));
                    chain.subList(chain.size() - undone, chain.size()).clear();
                } else if (random.nextInt(5) == 0) {
                    tear(own, next.block().number(), random);
                    archive = new BlockArchive(own);
                    chain.removeLast();
                    assertHolds(archive, chain, "seed " + seed + ", step " + step);
                }
            }
            assertHolds(archive, chain, "seed " + seed);
            assertThat(archive.oldest()).isEqualTo(OptionalLong.of(986));
        }
    }

    private static BlockChanges next(List<BlockChanges> chain, char branch) {
        BlockInfo last = chain.isEmpty() ? BASE : chain.getLast().block();
        return ForgetfulNode.block(branch, last.number() + 1, last);
    }

    /** Leaves the file as a crash can: the last block is cut off somewhere, or the disk has zeros in its place. */
    private static void tear(Path own, long number, Random random) throws IOException {
        Path path = own.resolve("blocks-%09d.jsonl.gz".formatted(number < 1000 ? 986 : 1000));
        int last = new ArchiveFile(path).headers().getLast().bytes();
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            long end = file.length();
            long whole = end - 1 - random.nextInt(last);
            file.setLength(whole);
            file.setLength(random.nextBoolean() ? whole : end);
        }
    }

    private static void assertHolds(BlockArchive archive, List<BlockChanges> chain, String what) {
        BlockInfo parent = BASE;
        for (BlockChanges block : chain) {
            assertThat(archive.after(parent)).as("%s, after %s", what, parent).contains(block);
            parent = block.block();
        }
    }

    @Test
    void goesOnAfterTheNewestBlockAndTellsWhereAGapIs() throws IOException {
        BlockArchive archive = new BlockArchive(folder);
        assertThat(archive.chain()).isEmpty();
        add(archive, 'a', 986, 1010);

        archive = new BlockArchive(folder);
        assertThat(archive.chain()).hasSize(25).last().isEqualTo(Chains.info('a', 1010));
        assertThat(archive.oldest()).hasValue(986);

        archive.leaveGap();
        add(archive, 'a', 1500, 2001);
        assertThat(archive.oldest()).hasValue(1500);
        assertThat(archive.newest()).hasValue(2001);
        assertThat(archive.after(Chains.info('a', 1010))).isEmpty();
        assertThat(archive.after(Chains.info('a', 1005))).isPresent();
        assertThat(new BlockArchive(folder).chain())
                .hasSize(BlockRecorder.WINDOW)
                .last()
                .isEqualTo(Chains.info('a', 2001));
    }

    @Test
    void aBackfillClosesAGapAndKeepsNoBlockTwice() throws IOException {
        BlockArchive archive = new BlockArchive(folder);
        add(archive, 'a', 986, 990);
        archive.leaveGap();
        add(archive, 'a', 1010, 1012);
        for (int number = 989; number <= 1014; number++) {
            assertThat(archive.oldest()).hasValue(number < 1010 ? 1010 : 986);
            archive.backfill(ForgetfulNode.block('a', number, Chains.info('a', number - 1)));
        }
        add(archive, 'a', 1013, 1013);
        assertThat(archive.newest()).hasValue(1014);
        add(archive, 'a', 1014, 1015);

        archive = new BlockArchive(folder);
        assertThat(archive.oldest()).hasValue(986);
        assertHolds(
                archive,
                IntStream.rangeClosed(986, 1015)
                        .mapToObj(number -> ForgetfulNode.block('a', number, Chains.info('a', number - 1)))
                        .toList(),
                "all");
        assertThat(files())
                .flatExtracting(file -> new ArchiveFile(file).headers())
                .hasSize(30);
    }

    @Test
    void deletesWhatIsOldAndNothingElse() throws IOException {
        BlockArchive archive = new BlockArchive(folder);
        add(archive, 'a', 999, 1001);
        Path given = Files.writeString(folder.resolve("given.jsonl"), "");
        Instant longAgo = Instant.now().minus(Duration.ofDays(40));
        for (Path file : files()) {
            Files.setLastModifiedTime(file, FileTime.from(longAgo));
        }

        archive.deleteBefore(longAgo.minusSeconds(9), 999);
        archive.deleteBefore(Instant.MAX, 998);
        assertThat(archive.oldest()).hasValue(999);
        archive.deleteBefore(longAgo.plusSeconds(9), 999);

        assertThat(archive.oldest()).hasValue(1000);
        assertThat(files()).containsExactlyInAnyOrder(folder.resolve("blocks-000001000.jsonl.gz"), given);
    }

    /**
     * What gzip unpacks is a recording, with the blocks that a reorganisation has replaced; and the other way round.
     */
    @Test
    void filesHoldTheLinesOfRecordings() throws Exception {
        BlockArchive archive = new BlockArchive(folder.resolve("archive"));
        add(archive, 'a', 986, 988);
        archive.add(ForgetfulNode.block('b', 988, Chains.info('a', 987)));
        Path lines = folder.resolve("lines.jsonl");
        try (InputStream packed =
                        new GZIPInputStream(Files.newInputStream(folder.resolve("archive/blocks-000000986.jsonl.gz")));
                OutputStream to = Files.newOutputStream(lines)) {
            packed.transferTo(to);
        }
        try (RecordedFeed feed = new RecordedFeed(lines)) {
            assertThat(feed.next(
                            List.of(Chains.info('a', 987), Chains.info('a', 988)),
                            ChangeScope.ACCOUNTS_AND_SLOTS,
                            Duration.ZERO))
                    .isEqualTo(new FeedStep.Undo(Chains.info('a', 987)));
        }

        Files.createDirectories(folder.resolve("empty"));
        Files.move(lines, folder.resolve("empty/lines.jsonl"));
        BlockArchive given = new BlockArchive(folder.resolve("empty"));
        assertThat(given.after(Chains.info('a', 987))).contains(ForgetfulNode.block('b', 988, Chains.info('a', 987)));
        assertThat(given.packedAfter(BASE)).isPresent();
    }

    private static void add(BlockArchive archive, char branch, int from, int to) throws IOException {
        for (int number = from; number <= to; number++) {
            archive.add(ForgetfulNode.block(branch, number, Chains.info(branch, number - 1)));
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }
}
