package org.morphogen.coordinator.following.blocks;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.feed.BlockSource;
import org.morphogen.coordinator.feed.Chains;
import org.morphogen.coordinator.feed.FeedLimits;
import org.morphogen.coordinator.feed.JsonRpcServer;
import org.morphogen.coordinator.feed.RawChain;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.block.RawBlock;
import org.morphogen.coordinator.feed.live.JsonRpcFeed;
import org.morphogen.coordinator.feed.probe.BlockSupply;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;
import org.morphogen.protocol.v1.ClusterView;

@Tag("slow")
class ServedBlocksTest {
    private static final long HEAD = 8_300;
    private static final int WINDOW = 4;
    private static final int RECEIPT_BYTES = 1_000;
    private static final String RAW_BLOCK = "debug_getRawBlock";
    private static final String HEADER = "eth_getBlockByNumber";

    private final RawChain chain = new RawChain(HEAD, RECEIPT_BYTES);
    private final FakeViews views = new FakeViews();
    private final AtomicLong nanos = new AtomicLong();
    private final CountDownLatch held = new CountDownLatch(1);
    private final CountDownLatch release = new CountDownLatch(1);
    private final ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor();
    private volatile long heldBlock = -1;
    private JsonRpcServer node;
    private ServedBlocks blocks;

    @BeforeEach
    void start() throws IOException {
        node = new JsonRpcServer((method, params) -> {
            if (params.path(0).asText().equals(Hex.of(heldBlock))) {
                held.countDown();
                release.await();
            }
            return chain.to(method, params);
        });
        views.show(view(HEAD));
        blocks = new ServedBlocks(
                views,
                () -> Optional.of(new JsonRpcFeed(node.url(), FeedLimits.DEFAULT)),
                List.of(),
                nanos::get,
                4 * RECEIPT_BYTES);
    }

    @AfterEach
    void stop() {
        release.countDown();
        callers.close();
        blocks.close();
        node.close();
    }

    @Test
    void servesTheLast8192BlocksAndTheirHeaders() throws Exception {
        long oldest = HEAD - BlockSupply.SERVED_BLOCKS + 1;

        for (long number : List.of(HEAD, HEAD - WINDOW, oldest)) {
            assertThat(block(number)).isEqualTo(chain.payload(number));
        }
        assertThat(block(oldest - 1)).isEmpty();
        assertThat(blocks.headers(Set.of(-1L, oldest - 1, oldest, HEAD - 100, HEAD, HEAD + 1)))
                .containsExactlyInAnyOrder(header(oldest), header(HEAD - 100), header(HEAD));
    }

    @Test
    void hashesThatDoNotExistCostAHeaderAtMost() throws Exception {
        for (int i = 0; i < 20; i++) {
            nanos.addAndGet(FetchCache.RETRY_PAUSE.toNanos());
            for (long number : List.of(-1L, 5L, HEAD - 1000, HEAD, HEAD + 1)) {
                assertThat(blocks.block(number, Chains.info('x', i).hash())).isEmpty();
            }
            assertThat(blocks.block(HEAD - 1, chain.block(HEAD).hash())).isEmpty();
        }

        assertThat(node.calls()).containsExactly(HEADER);
    }

    @Test
    void callersWaitForTheFetchThatRunsAndShareIt() throws Exception {
        heldBlock = HEAD;
        List<Future<byte[]>> bodies = IntStream.range(0, 8)
                .mapToObj(_ -> callers.submit(() -> block(HEAD)))
                .toList();
        List<Future<List<ByteString>>> headers = IntStream.range(0, 8)
                .mapToObj(_ -> callers.submit(() -> blocks.headers(Set.of(HEAD))))
                .toList();
        held.await();
        Future<List<ByteString>> behind = callers.submit(() -> blocks.headers(Set.of(HEAD - 1)));

        release.countDown();

        for (int i = 0; i < bodies.size(); i++) {
            assertThat(bodies.get(i).get()).isEqualTo(chain.payload(HEAD));
            assertThat(headers.get(i).get()).containsExactly(header(HEAD));
        }
        assertThat(behind.get()).containsExactly(header(HEAD - 1));
        assertThat(node.calls()).containsExactlyInAnyOrder(RAW_BLOCK, "debug_getRawReceipts", HEADER, HEADER);
    }

    @Test
    void oldBlocksNeitherDelayNorEvictRecentOnes() throws Exception {
        heldBlock = HEAD - 1000;
        List<Future<byte[]>> old = new ArrayList<>(List.of(callers.submit(() -> block(HEAD - 1000))));
        held.await();
        LongStream.range(1, 12).forEach(back -> old.add(callers.submit(() -> block(HEAD - 1000 - back))));

        assertThat(block(HEAD - 255)).isEqualTo(chain.payload(HEAD - 255));
        assertThat(old).noneMatch(Future::isDone);

        release.countDown();
        for (Future<byte[]> one : old) {
            assertThat(one.get()).isNotEmpty();
        }
        int calls = node.calls().size();
        assertThat(block(HEAD - 255)).isNotEmpty();
        assertThat(node.calls()).hasSize(calls);
    }

    @Test
    void aBlockStaysCachedWhenItIsReplacedOrGrowsOld() throws Exception {
        Bytes32 replaced = chain.block(HEAD).hash();
        Optional<ByteString> before = blocks.block(HEAD, replaced);
        chain.replaceHead('b');
        views.show(view(HEAD));

        assertThat(block(HEAD)).isEqualTo(chain.payload(HEAD));
        assertThat(blocks.block(HEAD, replaced)).isPresent().isEqualTo(before);

        chain.growTo(HEAD + ServedBlocks.RECENT_BLOCKS, 'b');
        views.show(view(HEAD + ServedBlocks.RECENT_BLOCKS));
        assertThat(block(HEAD + ServedBlocks.RECENT_BLOCKS)).isNotEmpty();
        assertThat(block(HEAD)).isNotEmpty();
        assertThat(node.calls()).filteredOn(RAW_BLOCK::equals).hasSize(3);
    }

    @Test
    void aClientMayHaveANewerViewThanThisCoordinator() throws Exception {
        views.show(view(HEAD - 2));

        views.showLate(view(HEAD - 1));
        assertThat(blocks.headers(Set.of(HEAD - 1))).containsExactly(header(HEAD - 1));
        views.showLate(view(HEAD));
        assertThat(block(HEAD)).isEqualTo(chain.payload(HEAD));
    }

    @Test
    void aBlockWithoutItsReceiptsIsTriedAgainOnlyAfterAPause() throws Exception {
        chain.keepsReceiptsFrom(HEAD + 1);
        assertThat(block(HEAD)).isEmpty();
        chain.keepsReceiptsFrom(0);
        assertThat(block(HEAD)).isEmpty();

        nanos.addAndGet(FetchCache.RETRY_PAUSE.toNanos());

        assertThat(block(HEAD)).isNotEmpty();
        assertThat(node.calls()).filteredOn(RAW_BLOCK::equals).hasSize(2);
    }

    @Test
    void aBlockThatTheExecutionClientHasReplacedIsNotServedUnderTheOldHash() throws Exception {
        Bytes32 listed = chain.block(HEAD).hash();
        chain.replaceHead('b');

        assertThat(blocks.block(HEAD, listed)).isEmpty();
        assertThat(blocks.headers(Set.of(HEAD))).isEmpty();
    }

    @Test
    void withoutAnExecutionClientKeptBlocksGiveHeadersAndAccessLists() throws Exception {
        RawBlock raw = new RawBlock(Optional.of(header(HEAD)), Optional.of(ByteString.copyFrom(new byte[100_000])));
        BlockChanges kept =
                new BlockChanges(chain.block(HEAD), chain.block(HEAD - 1).hash(), List.of(), List.of(), List.of());
        try (ServedBlocks fromFile =
                new ServedBlocks(views, Optional::empty, List.of(_ -> Optional.of(kept.with(raw))), nanos::get)) {
            ByteString packed = fromFile.accessList(kept.block().hash()).orElseThrow();

            assertThat(packed.size()).isLessThan(1000);
            assertThat(new GZIPInputStream(packed.newInput())).hasBinaryContent(new byte[100_000]);
            assertThat(fromFile.accessList(kept.parentHash())).isEmpty();
            assertThat(fromFile.headers(Set.of(HEAD - 1, HEAD))).containsExactly(header(HEAD));
            assertThat(fromFile.block(HEAD, kept.block().hash())).isEmpty();
        }
    }

    @Test
    void aKeptBlockOfAForkWithoutAccessListsIsReadOnce() throws Exception {
        BlockChanges kept = new BlockChanges(
                        chain.block(HEAD), chain.block(HEAD - 1).hash(), List.of(), List.of(), List.of())
                .with(new RawBlock(Optional.of(header(HEAD)), Optional.empty()));
        AtomicLong reads = new AtomicLong();
        BlockSource archive = _ -> {
            reads.incrementAndGet();
            return Optional.of(kept);
        };
        try (ServedBlocks fromFile = new ServedBlocks(views, Optional::empty, List.of(archive), nanos::get)) {
            for (int i = 0; i < 3; i++) {
                assertThat(fromFile.accessList(kept.block().hash()).orElse(ByteString.EMPTY))
                        .isEmpty();
                nanos.addAndGet(FetchCache.RETRY_PAUSE.toNanos());
            }
        }

        assertThat(reads).hasValue(1);
    }

    private ClusterView view(long head) {
        return FakeViews.of(LongStream.rangeClosed(head - WINDOW + 1, head)
                .mapToObj(chain::block)
                .toList());
    }

    private ByteString header(long number) {
        return ByteString.copyFrom(chain.header(number));
    }

    private byte[] block(long number) throws IOException, InterruptedException {
        Optional<ByteString> packed = blocks.block(number, chain.block(number).hash());
        return packed.isEmpty() ? new byte[0] : new GZIPInputStream(packed.get().newInput()).readAllBytes();
    }
}
