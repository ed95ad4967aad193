package org.morphogen.coordinator.following.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.coordinator.following.epoch.FollowedParty.GENERATION;
import static org.morphogen.coordinator.following.epoch.FollowedParty.await;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.FakeEpochControl;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.fixture.Seeds;

/** Leaders that stop in the middle of a block or a reorganisation, and the work of the next leader. */
@Tag("slow")
class LeaderFailoverTest {
    @TempDir
    Path folder;

    private final CountDownLatch reached = new CountDownLatch(1);
    private FollowedParty party;

    @BeforeEach
    void startParty() {
        long seed = Seeds.seed();
        System.out.println("seed " + seed);
        party = FollowedParty.of(folder, 4, seed);
        party.chain().grow(4);
        party.startLeader();
        party.awaitHead(0, 1, 2, 3);
    }

    @AfterEach
    void stopParty() {
        party.close();
    }

    @Test
    void aBlockThatEveryNodeTookAndNobodyPublishedIsMadeAgain() throws InterruptedException {
        party.store().beforePublish(FakeEpochRecordStore.stuck(reached));
        party.chain().grow(1);
        reached.await();
        Epoch unpublished = party.node(0).epochs(GENERATION).head();
        assertThat(unpublished.block()).isEqualTo(party.chain().head());
        party.stopLeader();
        party.store().beforePublish(window -> {});
        assertThat(party.store().head()).isNotEqualTo(unpublished);

        party.startLeader();

        party.awaitHead(0, 1, 2, 3);
        assertThat(party.store().head()).as("the same bytes again").isEqualTo(unpublished);
        party.assertMatchesChain(0, 1, 2, 3);
    }

    @Test
    void aBlockThatSomeNodesTookIsMadeAgain() throws InterruptedException {
        party.node(1).epochControl().beforeApply(FakeEpochControl.refusal(FailureReason.STORAGE_FAILED));
        party.node(3).epochControl().beforeApply(FakeEpochControl.refusal(FailureReason.STORAGE_FAILED));
        party.store().beforePublish(FakeEpochRecordStore.stuck(reached));
        party.chain().grow(1);
        reached.await();
        party.stopLeader();
        party.store().beforePublish(window -> {});
        party.node(1).epochControl().beforeApply(() -> {});
        party.node(3).epochControl().beforeApply(() -> {});

        party.startLeader();

        party.awaitHead(0, 1, 2, 3);
        party.assertMatchesChain(0, 1, 2, 3);
    }

    @Test
    void aBlockThatIsReplacedBeforeTheNextLeaderIsForgotten() throws InterruptedException {
        party.store().beforePublish(FakeEpochRecordStore.stuck(reached));
        party.chain().grow(1);
        reached.await();
        party.stopLeader();
        party.store().beforePublish(window -> {});
        party.chain().reorganise(1, 2);

        party.startLeader();

        party.awaitHead(0, 1, 2, 3);
        party.assertMatchesChain(0, 1, 2, 3);
    }

    @Test
    void aPublishedBlockWhoseLeaderNeverKnewGoesOn() throws InterruptedException {
        party.store().afterPublish(FakeEpochRecordStore.stuck(reached));
        party.chain().grow(1);
        reached.await();
        party.stopLeader();
        party.store().afterPublish(window -> {});
        party.chain().grow(1);

        party.startLeader();

        party.awaitHead(0, 1, 2, 3);
        party.assertMatchesChain(0, 1, 2, 3);
        assertThat(party.node(0).epochs(GENERATION).appliedDeltas()).isEqualTo(6);
    }

    @Test
    void nodesThatMissedBlocksOfAnEarlierLeaderGetThemMadeAgain() {
        party.node(1).kill();
        party.chain().grow(5);
        party.awaitHead(0, 2, 3);
        party.stopLeader();
        party.restart(1);

        // The new leader has none of the deltas that the earlier one built.
        party.startLeader();

        party.awaitHead(0, 1, 2, 3);
        party.assertMatchesChain(0, 1, 2, 3);
    }

    @Test
    void aReorganisationIsUndoneAndRedone() {
        party.chain().reorganise(3, 5);

        party.awaitHead(0, 1, 2, 3);

        party.assertMatchesChain(0, 1, 2, 3);
        assertThat(party.store().published())
                .as("first the shorter window, then block after block")
                .hasSize(4 + 1 + 5);
    }

    @Test
    void aNodeThatDoesNotGoBackIsBroughtAlongLater() {
        party.node(2).epochControl().beforeRewind(FakeEpochControl.refusal(FailureReason.STORAGE_FAILED));

        party.chain().reorganise(2, 3);

        party.awaitHead(0, 1, 3);
        party.node(2).epochControl().beforeRewind(() -> {});
        party.awaitHead(0, 1, 2, 3);
        party.assertMatchesChain(0, 1, 2, 3);
    }

    @Test
    void aLeaderThatGoesBetweenTheShorterWindowAndTheNodesLeavesTheNextOneToUndo() throws InterruptedException {
        party.store().afterPublish(FakeEpochRecordStore.stuck(reached));
        party.chain().reorganise(2, 3);
        reached.await();
        assertThat(party.store().head().number()).isEqualTo(2);
        assertThat(party.node(0).epochs(GENERATION).head().number()).isEqualTo(4);
        party.stopLeader();
        party.store().afterPublish(window -> {});

        party.startLeader();

        party.awaitHead(0, 1, 2, 3);
        party.assertMatchesChain(0, 1, 2, 3);
    }

    @Test
    void aLeaderThatGoesWhenHalfOfTheNodesHaveGoneBackLeavesTheOthersToTheNext() {
        CountDownLatch never = new CountDownLatch(1);
        party.node(1).epochControl().beforeRewind(never::await);
        party.node(3).epochControl().beforeRewind(never::await);
        party.store().beforePublish(window -> {
            if (window.size() == 5) {
                FakeEpochRecordStore.stuck(reached).of(window);
            }
        });
        party.chain().reorganise(1, 2);
        await().untilAsserted(() -> {
            assertThat(party.store().head().number()).isEqualTo(3);
            assertThat(party.node(0).epochs(GENERATION).head().number()).isLessThanOrEqualTo(4);
            assertThat(party.node(1).epochs(GENERATION).head().block())
                    .isNotEqualTo(party.chain().blocks().get(3).block());
        });
        party.stopLeader();
        party.store().beforePublish(window -> {});
        party.node(1).epochControl().beforeRewind(() -> {});
        party.node(3).epochControl().beforeRewind(() -> {});

        party.startLeader();

        party.awaitHead(0, 1, 2, 3);
        party.assertMatchesChain(0, 1, 2, 3);
    }

    @Test
    void aShorterWindowThatCouldNotBeWrittenIsWrittenAgain() {
        int[] left = {1};
        party.store().beforePublish(window -> {
            if (left[0]-- > 0) {
                FakeEpochRecordStore.failure().of(window);
            }
        });

        party.chain().reorganise(2, 3);

        party.awaitHead(0, 1, 2, 3);
        party.assertMatchesChain(0, 1, 2, 3);
    }
}
