package org.morphogen.coordinator.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.Chains;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FakeEthereumNode;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.recording.RecordedFeed;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.snapshot.BlockInfo;

/** Runs {@code morphogen record} beside an execution client, and replays its file as a party would. */
class RecordCommandTest {
    /** Blocks 1 to 20. */
    private static final List<Chains.Block> CHAIN = Chains.branch('a', Chains.info('a', 0), 20);

    private FakeEthereumNode node;

    @TempDir
    Path folder;

    @BeforeEach
    void start() throws IOException {
        node = new FakeEthereumNode();
        node.serve(CHAIN);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void recordsTheBlocksAskedForAndPrintsEach() throws InterruptedException {
        Outcome recorded = record("--after", 10, "--until", 16);

        assertPrinted(recorded, CHAIN.subList(10, 16));
        assertThat(recorded.err()).isEmpty();
        assertReplays(CHAIN.subList(10, 16));
    }

    @Test
    void beginsAfterTheNewestBlock() throws InterruptedException {
        node.serve(CHAIN.subList(0, 12));
        // The chain grows only when the command asks for block 13, so it has chosen its start by then.
        node.justBefore("\"0xd\"", () -> node.serve(CHAIN));

        assertPrinted(record("--until", 15), CHAIN.subList(12, 15));
        assertReplays(CHAIN.subList(12, 15));
    }

    @Test
    void goesOnAfterACrashAndAReorganisation() throws Exception {
        record("--after", 10, "--until", 16);
        Files.writeString(file(), "{\"number\":\"0x11\",\"ha", StandardOpenOption.APPEND);
        List<Chains.Block> other = Chains.branch('b', Chains.info('a', 14), 18);
        node.serve(Chains.joined(CHAIN.subList(0, 14), other));

        assertPrinted(record("--until", 18), other);
        assertReplays(Chains.joined(CHAIN.subList(10, 14), other));
    }

    @Test
    void saysOnceWhyItWaitsForTheNode() throws InterruptedException {
        AtomicInteger refusals = new AtomicInteger(4);
        node.refuseTraces(number -> number == 11 && refusals.getAndDecrement() > 0);

        Outcome recorded = record("--after", 10, "--until", 12);

        assertThat(recorded.err()).startsWith("warning: ").containsOnlyOnce("historical state is not available");
        assertPrinted(recorded, CHAIN.subList(10, 12));
        assertReplays(CHAIN.subList(10, 12));
    }

    @Test
    void refusesAnotherStartForAFileThatExists() throws IOException {
        record("--after", 10, "--until", 12);
        String before = Files.readString(file());

        assertUsageError(record("--after", 5, "--until", 14), "Omit --after, or name a new file");
        assertThat(file()).hasContent(before);
    }

    @Test
    void refusesAStartThatTheNodeDoesNotHave() {
        assertUsageError(record("--after", 21, "--until", 21), "the execution client does not have block 21");
        assertThat(file()).doesNotExist();
    }

    private static void assertUsageError(Outcome refused, String why) {
        assertThat(refused.err()).contains(why);
        assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    }

    private static void assertPrinted(Outcome recorded, List<Chains.Block> blocks) {
        assertThat(recorded.exitCode()).as(recorded.err()).isZero();
        assertThat(recorded.out().lines())
                .containsExactlyElementsOf(blocks.stream()
                        .map(block -> "block " + block.info().number() + " "
                                + block.info().hash())
                        .toList());
    }

    /** Checks that the file leads to these blocks, each with the one account that it changes. */
    private void assertReplays(List<Chains.Block> blocks) throws InterruptedException {
        List<BlockInfo> applied = new ArrayList<>(
                List.of(Chains.info('a', blocks.getFirst().info().number() - 1)));
        try (RecordedFeed feed = new RecordedFeed(file())) {
            while (replayStep(feed, applied)) {}
        }
        assertThat(applied.subList(1, applied.size()))
                .isEqualTo(blocks.stream().map(Chains.Block::info).toList());
    }

    private static boolean replayStep(RecordedFeed feed, List<BlockInfo> applied) throws InterruptedException {
        FeedStep step = feed.next(applied, ChangeScope.ACCOUNTS_AND_SLOTS, Duration.ZERO);
        if (step instanceof FeedStep.Append(BlockChanges changes)) {
            assertThat(changes.accounts())
                    .extracting(account -> account.address().toString())
                    .containsExactly(Chains.address(changes.block().number()));
            return applied.add(changes.block());
        }
        return step instanceof FeedStep.Undo(BlockInfo to) && applied.removeIf(block -> block.number() > to.number());
    }

    private Outcome record(Object... more) {
        List<Object> args = new ArrayList<>(List.of("--ethereum-node", node.url(), "--out", file()));
        args.addAll(List.of(more));
        return Outcome.of(new RecordCommand(), args.toArray());
    }

    private Path file() {
        return folder.resolve("blocks.jsonl");
    }
}
