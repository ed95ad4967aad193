package org.morphogen.coordinator.feed.recording;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.Chains;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.ScriptedFeed;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountChange;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.BalanceCredit;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.coordinator.feed.account.StorageWords;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Seeds;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;

class BlockRecorderTest {
    private static final BlockInfo BASE = Chains.info('a', 1);

    @TempDir
    private Path folder;

    @Test
    void whatIsRecordedIsWhatTheFeedGave() throws InterruptedException {
        long seed = Seeds.seed();
        Random random = new Random(seed);
        List<FeedStep> steps = new ArrayList<>();
        for (BlockInfo block : Chains.infos('a', 2, 30)) {
            steps.add(new FeedStep.Append(randomChanges(block, Chains.info('a', block.number() - 1), random)));
        }
        Path file = folder.resolve("blocks.jsonl");
        List<BlockInfo> written = new ArrayList<>();

        BlockInfo newest =
                new BlockRecorder(new ScriptedFeed(steps), Duration.ZERO, written::add).record(BASE, 99, file);

        assertThat(newest).isEqualTo(Chains.info('a', 30));
        assertThat(written).isEqualTo(Chains.infos('a', 2, 30));
        assertThat(replay(file)).as("seed %d", seed).isEqualTo(steps);
    }

    @Test
    void recordsReorganisationsAndStopsAtTheBlockAskedFor() throws InterruptedException {
        Random none = new Random(1);
        List<FeedStep> steps = List.of(
                new FeedStep.Append(randomChanges(Chains.info('a', 2), BASE, none)),
                new FeedStep.Append(randomChanges(Chains.info('a', 3), Chains.info('a', 2), none)),
                new FeedStep.Undo(BASE),
                new FeedStep.Append(randomChanges(Chains.info('b', 2), BASE, none)),
                new FeedStep.Append(randomChanges(Chains.info('b', 3), Chains.info('b', 2), none)),
                new FeedStep.Append(randomChanges(Chains.info('b', 4), Chains.info('b', 3), none)),
                new FeedStep.Append(randomChanges(Chains.info('b', 5), Chains.info('b', 4), none)));
        Path file = folder.resolve("blocks.jsonl");

        new BlockRecorder(new ScriptedFeed(steps), Duration.ZERO, block -> {}).record(BASE, 4, file);

        assertThat(replay(file)).isEqualTo(steps.subList(0, 6));
    }

    @Test
    void goesOnAfterACrash() throws Exception {
        Random random = new Random(7);
        List<FeedStep> steps = new ArrayList<>();
        for (BlockInfo block : Chains.infos('a', 2, 9)) {
            steps.add(new FeedStep.Append(randomChanges(block, Chains.info('a', block.number() - 1), random)));
        }
        Path file = folder.resolve("blocks.jsonl");
        new BlockRecorder(new ScriptedFeed(steps.subList(0, 4)), Duration.ZERO, block -> {}).record(BASE, 99, file);
        Files.writeString(file, "{\"number\":\"0x6\",\"ha", StandardOpenOption.APPEND);

        BlockInfo newest =
                new BlockRecorder(new ScriptedFeed(steps.subList(4, 8)), Duration.ZERO, block -> {}).resume(99, file);

        assertThat(newest).isEqualTo(Chains.info('a', 9));
        assertThat(replay(file)).isEqualTo(steps);
    }

    @Test
    void keepsAFileThatIsThere() throws Exception {
        Path file = Files.writeString(folder.resolve("there"), "precious");

        assertThatThrownBy(() ->
                        new BlockRecorder(new ScriptedFeed(List.of()), Duration.ZERO, b -> {}).record(BASE, 4, file))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        e -> assertThat(e.reason()).isEqualTo(FailureReason.SETTINGS_INVALID));
        assertThat(file).hasContent("precious");
    }

    @Test
    void reportsWhenTheChainIsGone() {
        ScriptedFeed feed = new ScriptedFeed(List.of(new FeedStep.TooDeep("it is another chain")));

        assertThatThrownBy(() ->
                        new BlockRecorder(feed, Duration.ZERO, b -> {}).record(BASE, 4, folder.resolve("none.jsonl")))
                .isInstanceOf(MorphogenException.class)
                .hasMessageContaining("it is another chain");
    }

    private static List<FeedStep> replay(Path file) throws InterruptedException {
        List<FeedStep> steps = new ArrayList<>();
        List<BlockInfo> applied = new ArrayList<>(List.of(BASE));
        try (RecordedFeed feed = new RecordedFeed(file)) {
            while (true) {
                FeedStep step = feed.next(applied, ChangeScope.ACCOUNTS_AND_SLOTS, Duration.ZERO);
                switch (step) {
                    case FeedStep.Append(BlockChanges changes) -> applied.add(changes.block());
                    case FeedStep.Undo(BlockInfo to) ->
                        applied.subList(applied.indexOf(to) + 1, applied.size()).clear();
                    case FeedStep.TooDeep(String why) -> throw new AssertionError(why);
                    case FeedStep.Nothing _ -> {
                        return steps;
                    }
                }
                steps.add(step);
            }
        }
    }

    private static BlockChanges randomChanges(BlockInfo block, BlockInfo parent, Random random) {
        List<AccountChange> accounts = new ArrayList<>();
        List<SlotChange> slots = new ArrayList<>();
        List<BalanceCredit> credits = new ArrayList<>();
        SortedMap<Bytes32, ContractCode> codes = new TreeMap<>(StorageWords.ORDER);
        for (AccountAddress address : addresses(random)) {
            // An account of which only slots changed may be in neither list.
            int kind = random.nextInt(5);
            if (kind == 0) {
                credits.add(new BalanceCredit(
                        address, BigInteger.valueOf(1 + random.nextInt(9)).multiply(BigInteger.TEN.pow(9))));
            } else if (kind > 1) {
                boolean gone = random.nextInt(4) == 0;
                ContractCode code = ContractCode.of(word(random).bytes());
                AccountValue value = value(random, code);
                accounts.add(new AccountChange(
                        address, gone ? Optional.empty() : Optional.of(value), !gone && random.nextInt(3) == 0));
                if (!gone && value.codeHash().equals(code.hash())) {
                    codes.put(code.hash(), code);
                }
            }
            words(random)
                    .forEach((slot, word) -> slots.add(new SlotChange(
                            address, slot, word.equals(Bytes32.ZERO) ? Optional.empty() : Optional.of(word))));
        }
        return new BlockChanges(block, parent.hash(), accounts, slots, credits, List.copyOf(codes.values()));
    }

    private static Set<AccountAddress> addresses(Random random) {
        Set<AccountAddress> addresses = new TreeSet<>();
        for (int i = random.nextInt(20); i > 0; i--) {
            byte[] bytes = new byte[AccountAddress.LENGTH];
            random.nextBytes(bytes);
            addresses.add(AccountAddress.of(bytes));
        }
        return addresses;
    }

    /** Returns an account without code, with this code, or with code of which nobody knows more than the hash. */
    private static AccountValue value(Random random, ContractCode code) {
        Bytes32 known = random.nextBoolean() ? code.hash() : word(random);
        return new AccountValue(
                new BigInteger(1 + random.nextInt(128), random).setBit(0),
                random.nextLong(),
                random.nextBoolean() ? AccountLeaf.NO_CODE : known);
    }

    private static SortedMap<Bytes32, Bytes32> words(Random random) {
        SortedMap<Bytes32, Bytes32> words = new TreeMap<>(StorageWords.ORDER);
        for (int i = random.nextInt(4); i > 0; i--) {
            words.put(word(random), random.nextBoolean() ? word(random) : Bytes32.ZERO);
        }
        return words;
    }

    private static Bytes32 word(Random random) {
        byte[] bytes = new byte[Bytes32.LENGTH];
        random.nextBytes(bytes);
        return Bytes32.of(bytes);
    }
}
