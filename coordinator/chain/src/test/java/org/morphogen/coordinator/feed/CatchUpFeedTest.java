package org.morphogen.coordinator.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.recording.BlockRecorder;
import org.morphogen.coordinator.feed.recording.RecordedFile;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** A feed behind the chain asks one place after the other; the execution client traces only its newest four blocks. */
class CatchUpFeedTest {
    private static final BlockInfo BASE = Chains.info('a', 1);

    @TempDir
    private Path folder;

    private final Shelf own = new Shelf("own");
    private final Shelf colleague = new Shelf("colleague");
    private final Shelf other = new Shelf("other");
    private final ForgetfulNode node = new ForgetfulNode(BASE, 4);
    private final List<BlockInfo> taken = new ArrayList<>();
    private final List<BlockChanges> repaired = new ArrayList<>();
    private final List<Long> borrowed = new ArrayList<>();
    private final List<String> givers = new ArrayList<>();
    private final CatchUpFeed feed = new CatchUpFeed(
            new BlockSources(
                    List.of(own),
                    List.of(colleague),
                    List.of(other),
                    block -> taken.add(block.block()),
                    repaired::add,
                    block -> borrowed.add(block.block().number())),
            node);

    /** Some blocks, by their parent. */
    private final class Shelf implements BlockSource {
        private final String name;
        private final Map<Bytes32, BlockChanges> blocks = new HashMap<>();
        private boolean fails;

        Shelf(String name) {
            this.name = name;
        }

        Shelf put(char branch, int from, int to) {
            for (int number = from; number <= to; number++) {
                put(ForgetfulNode.block(branch, number, Chains.info('a', number - 1)));
            }
            return this;
        }

        void put(BlockChanges block) {
            blocks.put(block.parentHash(), block);
        }

        @Override
        public Optional<BlockChanges> after(BlockInfo parent) {
            if (fails) {
                throw FailureReason.UNAVAILABLE.because(name + " is away");
            }
            Optional<BlockChanges> found = Optional.ofNullable(blocks.get(parent.hash()));
            found.ifPresent(block -> givers.add(name + " " + block.block().number()));
            return found;
        }
    }

    @BeforeEach
    void growChain() {
        node.grow('a', 12);
    }

    private static BlockChanges incomplete(long number) {
        return new BlockChanges(
                Chains.info('a', number), Chains.info('a', number - 1).hash(), List.of(), List.of(), List.of());
    }

    private BlockChanges checked(long number) throws InterruptedException {
        return ((FeedStep.Append)
                        feed.next(List.of(Chains.info('a', number - 1)), ChangeScope.CHECKED_STATE, Duration.ZERO))
                .changes();
    }

    @Test
    void aBlockIsSharedAndReplacesAWrongOneOnlyOnceItIsConfirmed() throws InterruptedException {
        own.put(incomplete(12));
        feed.reject(checked(12).block());

        BlockChanges right = checked(12);
        assertThat(taken).isEmpty();
        assertThat(repaired).isEmpty();
        feed.confirm(right.block());

        assertThat(taken).containsExactly(right.block());
        assertThat(repaired).containsExactly(ForgetfulNode.block('a', 12, Chains.info('a', 11)));
    }

    @Test
    void whatFollowsABlockOfTheOtherPartyIsKeptOnceItIsConfirmed() throws InterruptedException {
        own.put('a', 6, 6);
        other.put(incomplete(7));
        feed.confirm(checked(6).block());
        feed.reject(checked(7).block());
        other.put('a', 7, 8);
        for (int number = 7; number <= 12; number++) {
            feed.confirm(checked(number).block());
        }
        assertThat(feed.next(List.of(Chains.info('a', 12)), ChangeScope.CHECKED_STATE, Duration.ZERO))
                .isInstanceOf(FeedStep.Nothing.class);
        node.grow('a', 13);
        feed.confirm(checked(13).block());
        assertThat(borrowed).containsExactly(7L, 8L, 9L, 10L, 11L, 12L);
    }

    @Test
    void aPlaceThatWasWrongIsBelievedWhenItSaysSomethingElse() throws InterruptedException {
        other.put(incomplete(2));
        feed.reject(checked(2).block());
        assertThatThrownBy(() -> checked(2)).hasMessageContaining("No archive");

        other.put('a', 2, 2);

        assertThat(checked(2)).isEqualTo(ForgetfulNode.block('a', 2, BASE));
    }

    @Test
    void asksThisProcessThenThePartyThenTheNodeThenTheOtherParty() throws Exception {
        own.put('a', 2, 3);
        colleague.put('a', 3, 5);
        other.put('a', 2, 12);

        assertThat(follow(BASE, 11)).isEqualTo(Chains.infos('a', 2, 12));

        assertThat(givers)
                .containsExactly("own 2", "own 3", "colleague 4", "colleague 5", "other 6", "other 7", "other 8");
        assertThat(taken).isEqualTo(Chains.infos('a', 9, 12));
    }

    @Test
    void atTheNewestBlockTheNodeAloneIsAskedBesideThisProcess() throws Exception {
        assertThat(next(Chains.info('a', 12))).isInstanceOf(FeedStep.Nothing.class);
        colleague.put('a', 13, 13);
        node.grow('a', 13);

        assertThat(follow(Chains.info('a', 12), 1)).hasSize(1);

        assertThat(givers).isEmpty();
    }

    @Test
    void passesOverPlacesThatFailOrLie() throws Exception {
        own.fails = true;
        colleague.put(new BlockChanges(
                new BlockInfo(2, Chains.info('a', 2).hash(), Bytes32.ZERO),
                BASE.hash(),
                List.of(),
                List.of(),
                List.of()));
        other.put('a', 2, 2);
        assertThat(follow(BASE, 1)).isEqualTo(Chains.infos('a', 2, 2));

        // The header is right, and what the block changed is not: only the state root shows that.
        colleague.put(new BlockChanges(Chains.info('a', 2), BASE.hash(), List.of(), List.of(), List.of()));
        assertThat(changes(BASE).accounts()).isEmpty();
        feed.reject(Chains.info('a', 2));
        assertThat(changes(BASE)).isEqualTo(ForgetfulNode.block('a', 2, BASE));
    }

    @Test
    void aBlockThatWasReplacedIsNotTakenAgain() throws Exception {
        own.put('a', 2, 12);
        node.takeBack(10);
        node.grow('b', 13);

        assertThat(next(Chains.info('a', 10), Chains.info('a', 11))).isEqualTo(new FeedStep.Undo(Chains.info('a', 10)));
        assertThat(changes(Chains.info('a', 10)).block()).isEqualTo(Chains.info('b', 11));
    }

    @Test
    void withoutAnEthereumNodeThePartysOwnArchivesAreBelieved() throws Exception {
        node.setAway(true);
        own.put('a', 2, 2);
        colleague.put('a', 3, 3);
        other.put('a', 4, 4);

        assertThat(follow(BASE, 2)).isEqualTo(Chains.infos('a', 2, 3));
        assertThatThrownBy(() -> next(Chains.info('a', 3)))
                .hasMessageContaining("The node is away")
                .hasMessageContaining("No archive that this party can read has block 4 either");
    }

    @Test
    void readsAFileThatGrows() throws Exception {
        Path file = folder.resolve("blocks.jsonl");
        record(file, 2, 4);
        CatchUpFeed fromFile =
                new CatchUpFeed(new BlockSources(List.of(new RecordedFile(file)), List.of(), List.of(), _ -> {}), node);
        assertThat(follow(fromFile, BASE, 3)).isEqualTo(Chains.infos('a', 2, 4));
        assertThatThrownBy(() -> follow(fromFile, Chains.info('a', 4), 1)).hasMessageContaining("no state");

        record(file, 5, 8);

        assertThat(follow(fromFile, Chains.info('a', 4), 8)).isEqualTo(Chains.infos('a', 5, 12));
    }

    @Test
    void readsALineOnceItIsWhole() throws Exception {
        Path file = folder.resolve("blocks.jsonl");
        record(file, 2, 5);
        byte[] all = Files.readAllBytes(file);
        int cut = all.length - 10;
        Files.write(file, Arrays.copyOf(all, cut));
        RecordedFile recorded = new RecordedFile(file);
        assertThat(recorded.after(Chains.info('a', 3))).isPresent();
        assertThatThrownBy(() -> recorded.after(Chains.info('a', 4))).hasMessageContaining("line 4");

        Files.write(file, Arrays.copyOfRange(all, cut, all.length), StandardOpenOption.APPEND);

        assertThat(recorded.after(Chains.info('a', 4))).isPresent();
    }

    @Test
    void readsAFileThatTakesThePlaceOfAnother() throws Exception {
        Path file = folder.resolve("blocks.jsonl");
        record(file, 2, 4);
        RecordedFile recorded = new RecordedFile(file);
        assertThat(recorded.after(Chains.info('a', 4))).isEmpty();
        Path longer = folder.resolve("longer.jsonl");
        record(longer, 2, 9);

        Files.move(longer, file, StandardCopyOption.REPLACE_EXISTING);

        assertThat(recorded.after(Chains.info('a', 4))).isPresent();
        assertThat(recorded.after(BASE)).isPresent();
    }

    @Test
    void takesTheNextNodeWhenOneFailsOrLies() throws Exception {
        ForgetfulNode second = new ForgetfulNode(BASE, 100);
        second.grow('a', 12);
        AnyNodeFeed nodes = new AnyNodeFeed(List.of(node, second), () -> Instant.EPOCH);

        assertThat(nodes.next(List.of(BASE), ChangeScope.ACCOUNTS, Duration.ZERO))
                .isInstanceOf(FeedStep.Append.class);
        second.lie();
        assertThat(nodes.next(List.of(Chains.info('a', 11)), ChangeScope.ACCOUNTS, Duration.ZERO))
                .isNotEqualTo(new FeedStep.Append(ForgetfulNode.block('a', 12, Chains.info('a', 11))));
        nodes.reject(Chains.info('a', 12));
        assertThat(nodes.next(List.of(Chains.info('a', 11)), ChangeScope.ACCOUNTS, Duration.ZERO))
                .isEqualTo(new FeedStep.Append(ForgetfulNode.block('a', 12, Chains.info('a', 11))));
        node.setAway(true);
        second.setAway(true);
        assertThatThrownBy(nodes::newestBlock).hasMessageContaining("away");
    }

    private static void record(Path file, int from, int to) throws InterruptedException {
        List<FeedStep> steps = new ArrayList<>();
        for (int number = from; number <= to; number++) {
            steps.add(new FeedStep.Append(ForgetfulNode.block('a', number, Chains.info('a', number - 1))));
        }
        BlockRecorder recorder = new BlockRecorder(new ScriptedFeed(steps), Duration.ZERO, _ -> {});
        if (from == 2) {
            recorder.record(BASE, to, file);
        } else {
            recorder.resume(to, file);
        }
    }

    private FeedStep next(BlockInfo... applied) throws InterruptedException {
        return feed.next(List.of(applied), ChangeScope.ACCOUNTS_AND_SLOTS, Duration.ZERO);
    }

    private BlockChanges changes(BlockInfo parent) throws InterruptedException {
        return ((FeedStep.Append) next(parent)).changes();
    }

    private List<BlockInfo> follow(BlockInfo from, int count) throws InterruptedException {
        return follow(feed, from, count);
    }

    private static List<BlockInfo> follow(BlockFeed feed, BlockInfo from, int count) throws InterruptedException {
        List<BlockInfo> applied = new ArrayList<>(List.of(from));
        for (int i = 0; i < count; i++) {
            FeedStep step = feed.next(applied, ChangeScope.ACCOUNTS_AND_SLOTS, Duration.ZERO);
            assertThat(step).isInstanceOf(FeedStep.Append.class);
            applied.add(((FeedStep.Append) step).changes().block());
        }
        return applied.subList(1, applied.size());
    }
}
