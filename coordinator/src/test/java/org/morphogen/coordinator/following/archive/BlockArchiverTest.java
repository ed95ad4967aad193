package org.morphogen.coordinator.following.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.BlockSources;
import org.morphogen.coordinator.feed.Chains;
import org.morphogen.coordinator.feed.ForgetfulNode;
import org.morphogen.snapshot.BlockInfo;

@Tag("slow")
class BlockArchiverTest {
    private static final BlockInfo BASE = Chains.info('a', 500);

    @TempDir
    private Path folder;

    private final ForgetfulNode node = new ForgetfulNode(BASE, 100);
    private BlockArchive archive;
    private BlockArchiver archiver;

    @AfterEach
    void stop() {
        archiver.close();
    }

    @BeforeEach
    void start() {
        archive = new BlockArchive(folder);
        startArchiver(Duration.ofDays(1));
    }

    private void startArchiver() {
        startArchiver(Duration.ofDays(1));
    }

    private void startArchiver(Duration keep) {
        BlockSources places = new BlockSources(List.of(archive), List.of(), List.of(), _ -> {});
        archiver = new BlockArchiver(archive, places, node, keep, Duration.ofMillis(5));
        archiver.start();
    }

    private void awaitNewest() {
        await().until(
                        () -> archive.chain(),
                        chain -> !chain.isEmpty()
                                && chain.getLast().equals(node.chain().getLast()));
    }

    @Test
    void followsTheChainThroughRestartsAndReorganisationsWithoutAskingTwice() {
        await().until(() -> {
            node.grow('a', node.chain().getLast().number() + 1);
            return archive.newest().isPresent();
        });
        awaitNewest();
        long shared = node.chain().getLast().number() + 1;
        // A running archiver could look into the archive before the block is shared, and ask the node after it has
        // come.
        archiver.close();
        archive.share(ForgetfulNode.block('a', shared, Chains.info('a', shared - 1)));
        int before = node.traces();
        node.grow('a', shared);
        startArchiver();
        awaitNewest();
        assertThat(node.traces()).isEqualTo(before);

        node.takeBack(shared - 1);
        node.grow('b', shared + 3);
        awaitNewest();
        archiver.close();
        node.grow('b', shared + 50);
        start();
        awaitNewest();

        assertThat(archive.oldest().orElseThrow()).isLessThan(shared);
        assertThat(archive.after(Chains.info('b', shared)))
                .contains(ForgetfulNode.block('b', shared + 1, Chains.info('b', shared)));
    }

    @Test
    void deletesOldFilesAlsoWhileNoBlockCanBeAdded() throws IOException {
        archiver.close();
        archive.add(ForgetfulNode.block('a', 999, Chains.info('a', 998)));
        archive.add(ForgetfulNode.block('a', 1000, Chains.info('a', 999)));

        Path old = folder.resolve("blocks-000000999.jsonl.gz");
        Files.setLastModifiedTime(old, FileTime.fromMillis(0));
        // A day has passed, and the next block can no longer be traced.
        node.grow('a', 8200);

        startArchiver();

        await().until(() -> Files.notExists(old));
    }

    @Test
    void leavesAGapWhenTheMissedBlocksCannotBeHadAnyMore() {
        await().until(() -> {
            node.grow('a', node.chain().getLast().number() + 1);
            return archive.newest().isPresent();
        });
        awaitNewest();
        long last = archive.newest().orElseThrow();
        archiver.close();
        node.grow('a', last + 300);
        start();

        await().until(() -> {
            node.grow('a', node.chain().getLast().number() + 1);
            return archive.newest().orElseThrow() > last;
        });

        assertThat(archive.oldest().orElseThrow()).isGreaterThan(last + 300);
        assertThat(archive.after(Chains.info('a', last))).isEmpty();
    }

    @Test
    void deletesOldFilesAlsoWhileTheExecutionClientIsDown() throws IOException {
        archiver.close();
        for (long number = 999; number <= 1002; number++) {
            archive.add(ForgetfulNode.block('a', number, Chains.info('a', number - 1)));
        }
        Path old = folder.resolve("blocks-000000999.jsonl.gz");
        Files.setLastModifiedTime(old, FileTime.fromMillis(0));
        node.setAway(true);

        startArchiver(Duration.ofSeconds(12));

        await().until(() -> Files.notExists(old));
    }
}
