package org.morphogen.coordinator.feed.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.coordinator.feed.BlockFeed;
import org.morphogen.coordinator.feed.Chains;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FakeEthereumNode;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.live.JsonRpcFaultsTest;
import org.morphogen.coordinator.feed.live.JsonRpcFeed;
import org.morphogen.coordinator.feed.live.JsonRpcFeedTest;
import org.morphogen.coordinator.feed.recording.BlockRecorder;
import org.morphogen.coordinator.feed.recording.RecordedFeed;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Seeds;
import org.morphogen.hash.Hex;
import org.morphogen.snapshot.BlockInfo;

/** Checks the slots that system calls wrote, which are in no trace. */
class SlotsFeedTest {
    private static final BlockInfo BASE = Chains.info('a', 10);
    private static final List<BlockInfo> APPLIED = List.of(BASE);
    private static final List<Chains.Block> CHAIN = Chains.branch('a', Chains.info('a', 9), 16);
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final String QUEUE = SystemCallSlotsTest.QUEUES.getFirst();
    private static final int SYSTEM_SLOTS = 19;

    private FakeEthereumNode node;
    private JsonRpcFeed feed;

    @TempDir
    private Path folder;

    @BeforeEach
    void open() throws IOException {
        node = new FakeEthereumNode();
        feed = new JsonRpcFeed(node.url(), JsonRpcFeedTest.limits(4));
        node.serve(CHAIN);
    }

    @AfterEach
    void close() {
        feed.close();
        node.close();
    }

    @Test
    void returnsWhatSystemCallsWroteAfterEachBlock() throws InterruptedException {
        for (Chains.Block block : CHAIN) {
            systemCalls(block.info());
        }
        List<BlockInfo> applied = new ArrayList<>(APPLIED);
        while (feed.next(applied, ChangeScope.ACCOUNTS_AND_SLOTS, Duration.ZERO)
                instanceof FeedStep.Append(BlockChanges changes)) {
            BlockInfo block = changes.block();
            assertThat(slotTexts(changes)).hasSize(SYSTEM_SLOTS).containsAll(systemWords(block));
            assertThat(changes.slots().stream().filter(s -> s.after().isPresent()))
                    .hasSize(systemWords(block).size());
            assertThat(changes.accounts()).hasSize(1);
            applied.add(block);
        }
        assertThat(applied).isEqualTo(Chains.infos('a', 10, 16));
    }

    @Test
    void aChainWithoutSystemContractsHasNothingInTheirSlots() throws InterruptedException {
        assertThat(next().slots())
                .hasSize(SYSTEM_SLOTS)
                .allSatisfy(slot -> assertThat(slot.after()).isEmpty());
    }

    @Test
    void slotsOfTheNodeTakePrecedenceOverTheTrace() throws InterruptedException {
        node.serve(withStorage("'0x0':'0x7','0x1':'0x7','0x9':'0x7'"));
        node.holds(Chains.info('a', 11), QUEUE, "0x0", word(3));

        assertThat(slotTexts(next()))
                .hasSize(SYSTEM_SLOTS + 1)
                .contains(
                        QUEUE + " 0x0 = " + Chains.word(3), QUEUE + " 0x1 = none", QUEUE + " 0x9 = " + Chains.word(7));
    }

    @Test
    void requestsAndReturnsNoSlotsForAccountsAlone() throws InterruptedException {
        node.serve(withStorage("'0x0':'0x7','0x9':'0x7'"));

        BlockChanges changes = appended(feed.next(APPLIED, ChangeScope.ACCOUNTS, LONG));

        assertThat(changes.accounts()).hasSize(1);
        assertThat(changes.slots()).isEmpty();
        assertThat(node.callsOf("eth_getStorageAt")).isZero();
    }

    @Test
    void blocksReadAheadAreDroppedIfOtherChangesAreRequested() throws InterruptedException {
        systemCalls(Chains.info('a', 12));
        feed.next(APPLIED, ChangeScope.ACCOUNTS, LONG);
        List<BlockInfo> applied = Chains.infos('a', 10, 11);

        assertThat(slotTexts(appended(feed.next(applied, ChangeScope.ACCOUNTS_AND_SLOTS, LONG))))
                .containsAll(systemWords(Chains.info('a', 12)));
        assertThat(appended(feed.next(applied, ChangeScope.ACCOUNTS, LONG)).slots())
                .isEmpty();
    }

    @Test
    void requestsTheSlotsOfOneBlockTogether() throws InterruptedException {
        next();

        assertThat(node.callsOf("eth_getStorageAt")).isEqualTo(4 * SYSTEM_SLOTS);
        // Headers, traces, and whether scripts run; then for each block its creations and its slots.
        assertThat(node.requests()).isEqualTo(1 + 1 + 1 + 4 * 2);
    }

    @Test
    void aReorganisationBetweenTraceAndStorageGivesTheNewBranch() throws InterruptedException {
        List<Chains.Block> other = Chains.joined(CHAIN.subList(0, 1), Chains.branch('b', BASE, 14));
        systemCalls(Chains.info('a', 11));
        systemCalls(Chains.info('b', 11));
        node.justBefore("eth_getStorageAt", () -> node.serve(other));

        BlockChanges changes = next();

        assertThat(changes.block()).isEqualTo(Chains.info('b', 11));
        assertThat(slotTexts(changes)).containsAll(systemWords(Chains.info('b', 11)));
    }

    @Test
    void reportsThatTheNodeNoLongerHasTheState() {
        node.keepsStateFrom(14);

        assertLacking("error -32000, 'missing trie node'");
    }

    @Test
    void goesOnOnceTheNodeHasTheState() throws InterruptedException {
        node.keepsStateFrom(14);

        FeedStep step = feed.next(Chains.infos('a', 10, 13), ChangeScope.ACCOUNTS_AND_SLOTS, LONG);

        assertThat(appended(step).block()).isEqualTo(Chains.info('a', 14));
    }

    @Test
    void reportsWhichCallTheNodeMustServe() {
        node.doesNotKnow("eth_getStorageAt");

        assertLacking("error -32601");
    }

    @Test
    void takesTheBlocksBeforeOneThatIsRefused() throws InterruptedException {
        node.holds(Chains.info('a', 13), QUEUE, "0x0", "null");

        assertThat(next().block()).isEqualTo(Chains.info('a', 11));
        List<BlockInfo> applied = Chains.infos('a', 10, 11);
        assertThat(appended(feed.next(applied, ChangeScope.ACCOUNTS_AND_SLOTS, LONG))
                        .block())
                .isEqualTo(Chains.info('a', 12));
        assertThatThrownBy(() -> feed.next(Chains.infos('a', 10, 12), ChangeScope.ACCOUNTS_AND_SLOTS, Duration.ZERO))
                .hasMessageContaining("storage at block 13 with null");
    }

    @Test
    void triesAgainWithinTheWait() throws InterruptedException {
        node.justBefore("debug_trace", () -> node.fail(FakeEthereumNode.reply(503, "")));

        assertThat(next().slots()).hasSize(SYSTEM_SLOTS);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "17 | storage: is not a string",
                "{} | storage: is not a string",
                "'0x' | storage: is not 0x and 1 to 64 hex digits",
                "'zz' | storage: 'zz' is not 0x and hex digits",
                "'0x00000000000000000000000000000000000000000000000000000000000000001' | 1 to 64 hex digits",
            })
    void refusesWhatIsNoWord(String answer, String why) {
        node.holds(Chains.info('a', 11), QUEUE, "0x2", answer.replace('\'', '"'));

        assertUnavailable(why);
    }

    @Test
    void takesAWordWithoutLeadingZeros() throws InterruptedException {
        node.holds(Chains.info('a', 11), QUEUE, "0x2", "\"0x5\"");

        assertThat(slotTexts(next())).contains(QUEUE + " 0x2 = " + Chains.word(5));
    }

    @Test
    void aBlockWithoutItsTimeIsEnoughForAccountsAlone() throws IOException, InterruptedException {
        String headers = node.answer(RpcCall.body(List.of(RpcCall.header(10), RpcCall.header(11))))
                .replaceAll("\"timestamp\":\"[^\"]*\",", "");
        try (JsonRpcFeed narrow = new JsonRpcFeed(node.url(), JsonRpcFeedTest.limits(1))) {
            node.fail(FakeEthereumNode.reply(200, headers));
            assertThat(narrow.next(APPLIED, ChangeScope.ACCOUNTS, Duration.ZERO))
                    .isInstanceOf(FeedStep.Append.class);
            node.fail(FakeEthereumNode.reply(200, headers));
            assertThatThrownBy(() -> narrow.next(APPLIED, ChangeScope.ACCOUNTS_AND_SLOTS, Duration.ZERO))
                    .isInstanceOf(MorphogenException.class)
                    .hasMessageContaining("block 11 without its timestamp");
        }
    }

    @Test
    @Tag("slow")
    void aGarbledReplyIsNothingWorseThanUnavailable() throws IOException {
        long seed = Seeds.seed();
        Random random = new Random(seed);
        systemCalls(Chains.info('a', 11));
        String storage = node.answer(RpcCall.body(SystemCallSlots.of(11, Chains.timestamp(11)).stream()
                .map(slot -> RpcCall.storage(header(11), slot))
                .toList()));
        try (JsonRpcFeed narrow = new JsonRpcFeed(node.url(), JsonRpcFeedTest.limits(1))) {
            for (int i = 0; i < 200; i++) {
                String garbled = JsonRpcFaultsTest.garbled(storage, random);
                node.justBefore("debug_trace", () -> node.fail(FakeEthereumNode.reply(200, garbled)));
                Throwable thrown =
                        catchThrowable(() -> narrow.next(APPLIED, ChangeScope.ACCOUNTS_AND_SLOTS, Duration.ZERO));
                if (thrown != null) {
                    assertThat(thrown).as("seed %d, round %d", seed, i).isInstanceOf(MorphogenException.class);
                }
            }
        }
    }

    @Test
    void aRecordedChainGivesTheSameSteps() throws InterruptedException {
        node.serve(withStorage("'0x0':'0x7','0x9':'0x7'"));
        systemCalls(Chains.info('a', 11));
        List<FeedStep> live = new ArrayList<>();
        Path file = folder.resolve("blocks.jsonl");
        BlockFeed recording = new BlockFeed() {
            @Override
            public FeedStep next(List<BlockInfo> applied, ChangeScope scope, Duration wait)
                    throws InterruptedException {
                live.add(feed.next(applied, scope, wait));
                return live.getLast();
            }

            @Override
            public void close() {}
        };

        new BlockRecorder(recording, Duration.ZERO, block -> {}).record(BASE, 11, file);

        try (RecordedFeed recorded = new RecordedFeed(file)) {
            assertThat(recorded.next(APPLIED, ChangeScope.ACCOUNTS_AND_SLOTS, LONG))
                    .isEqualTo(live.getFirst());
        }
        assertThat(slotTexts(appended(live.getFirst())))
                .hasSize(SYSTEM_SLOTS + 1)
                .containsAll(systemWords(Chains.info('a', 11)));
    }

    private BlockChanges next() throws InterruptedException {
        return appended(feed.next(APPLIED, ChangeScope.ACCOUNTS_AND_SLOTS, LONG));
    }

    /** Sets the slots of the node after a block as if system calls had been made. */
    private void systemCalls(BlockInfo block) {
        long time = Chains.timestamp(block.number()) % 8191;
        node.holds(block, SystemCallSlotsTest.BEACON_ROOTS, hex(time), word(Chains.timestamp(block.number())));
        node.holds(block, SystemCallSlotsTest.BEACON_ROOTS, hex(time + 8191), word(root(block)));
        node.holds(block, SystemCallSlotsTest.BLOCK_HASHES, hex(block.number() - 1), word(root(block) + 1));
        for (String queue : SystemCallSlotsTest.QUEUES) {
            node.holds(block, queue, "0x3", word(root(block) + 2));
        }
    }

    /** Returns the slots that {@link #systemCalls} sets, in the format of {@link #slotTexts}. */
    private static List<String> systemWords(BlockInfo block) {
        long time = Chains.timestamp(block.number()) % 8191;
        List<String> words = new ArrayList<>(List.of(
                SystemCallSlotsTest.BEACON_ROOTS + " " + hex(time) + " = "
                        + Chains.word(Chains.timestamp(block.number())),
                SystemCallSlotsTest.BEACON_ROOTS + " " + hex(time + 8191) + " = " + Chains.word(root(block)),
                SystemCallSlotsTest.BLOCK_HASHES + " " + hex(block.number() - 1) + " = "
                        + Chains.word(root(block) + 1)));
        for (String queue : SystemCallSlotsTest.QUEUES) {
            words.add(queue + " 0x3 = " + Chains.word(root(block) + 2));
        }
        return words;
    }

    /** Returns a number that no other block has. */
    private static long root(BlockInfo block) {
        return 16 * Long.parseLong(block.hash().toString().substring(50), 16);
    }

    /** Returns the chain up to block 11, which sets these slots of the first queue. */
    private static List<Chains.Block> withStorage(String slots) {
        Chains.Block block = CHAIN.get(1);
        String trace = "[{'result':{'pre':{},'post':{'" + QUEUE + "':{'nonce':1,'storage':{" + slots + "}}}}}]";
        return List.of(
                CHAIN.getFirst(),
                new Chains.Block(
                        block.info(), block.parentHash(), block.transactions(), trace.replace('\'', '"'), "[]"));
    }

    private static List<String> slotTexts(BlockChanges changes) {
        return changes.slots().stream()
                .map(slot -> slot.address() + " " + Hex.trimmed(slot.slot()) + " = "
                        + slot.after().map(Object::toString).orElse("none"))
                .toList();
    }

    private static BlockHeader header(long number) {
        return CHAIN.stream()
                .filter(block -> block.info().number() == number)
                .map(block -> new BlockHeader(
                        block.info(), block.parentHash(), OptionalLong.empty(), List.of(), List.of(), Map.of()))
                .findFirst()
                .orElseThrow();
    }

    private static String hex(long number) {
        return Hex.of(number);
    }

    private static String word(long value) {
        return "\"" + Chains.word(value) + "\"";
    }

    private static BlockChanges appended(FeedStep step) {
        assertThat(step).isInstanceOf(FeedStep.Append.class);
        return ((FeedStep.Append) step).changes();
    }

    private void assertLacking(String answered) {
        assertUnavailable("answered a request for storage at block 11 with " + answered);
        assertUnavailable("serves eth_getStorageAt by block hash (EIP-1898)");
        assertUnavailable("follow an archive node (geth: --gcmode archive); otherwise only a newer snapshot helps");
    }

    private void assertUnavailable(String why) {
        assertThatThrownBy(() -> feed.next(APPLIED, ChangeScope.ACCOUNTS_AND_SLOTS, Duration.ZERO))
                .isInstanceOfSatisfying(
                        MorphogenException.class, e -> assertThat(e.reason()).isEqualTo(FailureReason.UNAVAILABLE))
                .hasMessageContaining(why);
    }
}
