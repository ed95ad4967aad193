package org.morphogen.coordinator.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.snapshot.BlockInfo;

class ReadAheadFeedTest {

    private final List<BlockInfo> applied = new ArrayList<>(List.of(Chains.info('a', 0)));
    private final ForgetfulNode node = new ForgetfulNode(applied.getFirst(), 1000);
    private final List<Long> shared = new CopyOnWriteArrayList<>();
    private final Map<BlockInfo, BlockChanges> archive = new ConcurrentHashMap<>();
    private ReadAheadFeed feed = new ReadAheadFeed(new CatchUpFeed(
            new BlockSources(
                    List.of(parent -> Optional.ofNullable(archive.get(parent))),
                    List.of(),
                    List.of(),
                    block -> shared.add(block.block().number())),
            node));

    @AfterEach
    void close() {
        feed.close();
    }

    @Test
    void fetchesABoundedNumberAheadAndEachBlockOnce() throws InterruptedException {
        node.grow('a', 40);
        apply(2);
        awaitReader();
        assertThat(node.traces()).isEqualTo(2 + ReadAheadFeed.MAX_BLOCKS);
        assertThat(shared).as("only confirmed blocks").containsExactly(1L, 2L);

        apply(38);
        assertThat(next()).isInstanceOf(FeedStep.Nothing.class);
        assertThat(node.traces()).isEqualTo(40);
        assertThat(shared).hasSize(40).isSorted();
    }

    @Test
    void fetchesNothingAheadForACallerThatRepeatsABlock() throws InterruptedException {
        node.grow('a', 40);
        assertThat(next()).isEqualTo(next());
        assertThat(feed.hasBacklog()).isFalse();
    }

    @Test
    void aReorgDiscardsWhatWasFetched() throws InterruptedException {
        node.grow('a', 40);
        apply(2);
        awaitReader();
        node.takeBack(1);
        node.grow('b', 40);
        apply(1);
        awaitReader();

        assertThat(next()).isEqualTo(new FeedStep.Undo(Chains.info('a', 1)));
        applied.subList(2, applied.size()).clear();
        apply(39);
        assertThat(applied).isEqualTo(node.chain());
    }

    @Test
    void aFailureComesAfterTheFetchedBlocksAndEndsWithItsCause() throws InterruptedException {
        node.grow('a', 40);
        apply(2);
        awaitReader();
        node.setAway(true);

        apply(ReadAheadFeed.MAX_BLOCKS);
        assertThatThrownBy(this::next).hasMessageContaining("The node is away");
        node.setAway(false);
        apply(30);
        assertThat(applied).isEqualTo(node.chain());
    }

    @Test
    void aRejectionBlamesTheSourceOfThatBlock() throws InterruptedException {
        node.grow('a', 40);
        BlockInfo parent = Chains.info('a', 3);
        BlockChanges wrong = new BlockChanges(Chains.info('a', 4), parent.hash(), List.of(), List.of(), List.of());
        archive.put(parent, wrong);
        apply(3);
        assertThat(next()).isEqualTo(new FeedStep.Append(wrong));
        awaitReader();

        feed.reject(wrong.block());

        assertThat(next()).isEqualTo(new FeedStep.Append(ForgetfulNode.block('a', 4, parent)));
    }

    @Test
    void closingEndsARequestThatHangs() throws InterruptedException {
        node.grow('a', 40);
        CountDownLatch hangs = new CountDownLatch(1);
        CountDownLatch closed = new CountDownLatch(1);
        feed = new ReadAheadFeed(new BlockFeed() {
            @Override
            public FeedStep next(List<BlockInfo> before, ChangeScope scope, Duration wait) throws InterruptedException {
                if (before.getLast().number() == 2) {
                    hangs.countDown();
                    closed.await();
                }
                return node.next(before, scope, wait);
            }

            @Override
            public void close() {
                closed.countDown();
            }
        });
        apply(2);
        hangs.await();

        feed.close();

        awaitReader();
        assertThat(closed.getCount()).isZero();
    }

    private FeedStep next() throws InterruptedException {
        return feed.next(applied, ChangeScope.CHECKED_STATE, Duration.ZERO);
    }

    private void apply(int blocks) throws InterruptedException {
        for (int i = 0; i < blocks; i++) {
            BlockChanges block = ((FeedStep.Append) next()).changes();
            assertThat(block.isChildOf(applied.getLast())).isTrue();
            feed.confirm(block.block());
            applied.add(block.block());
        }
    }

    private void awaitReader() throws InterruptedException {
        var _ = feed.newestBlock();
    }
}
