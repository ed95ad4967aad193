package org.morphogen.coordinator.following.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.coordinator.following.epoch.ScriptedChain.balance;
import static org.morphogen.coordinator.following.epoch.ScriptedChain.number;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountChange;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.epoch.Overflow;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.Rlp;
import org.morphogen.trie.Nibbles;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieId;

/**
 * A stranger creates contracts whose addresses were searched so that the top pieces of their tries all want the same few
 * rows. They must not stop a block, and their slots must have proofs.
 */
@Tag("slow")
class CrowdedTriesTest {
    /** In each way, the chosen pieces lie among this many rows. */
    private static final int CROWDED = 8;
    /** Each piece needs a row of its own, and three ways have too few. */
    private static final int CHOSEN = 3 * CROWDED + 6;

    @TempDir
    private Path folder;

    private final ScriptedChain chain = new ScriptedChain();

    /** With long words, 40 slots are one group of more than half a row, and 50 need a branch. */
    @ParameterizedTest
    @CsvSource({"slot-groups, 40", "slot-branches, 50"})
    void chosenContractsStopNoBlockAndHaveProofs(String table, int slots) throws IOException {
        chain.putAccount(number(1), 1);
        FollowedTables tables = new FollowedTables(chain, folder.resolve("first"));
        SortedMap<String, List<String>> before = tables.contents();
        List<AccountAddress> chosen =
                chosen(tables.manifest().table(table).orElseThrow().addressing());

        for (String digit : List.of("a", "b")) {
            writeAndProve(tables, chosen, slots, Bytes32.parse(digit.repeat(64)));
            assertThat(tables.overflow().of(table)).hasSizeGreaterThanOrEqualTo(CHOSEN - 3 * CROWDED);
        }

        tables.follow(chain.next(
                chosen.stream()
                        .map(contract -> new AccountChange(contract, Optional.empty()))
                        .toList(),
                List.of()));
        assertThat(tables.overflow()).isEqualTo(Overflow.EMPTY);
        assertThat(tables.contents()).isEqualTo(before);
    }

    /** Searches for contracts whose piece with the empty prefix has all its rows among the first of their way. */
    private static List<AccountAddress> chosen(TableAddressing addressing) {
        return LongStream.iterate(0, tried -> tried + 1)
                .mapToObj(ScriptedChain::address)
                .filter(contract ->
                        Arrays.stream(addressing.rows(topKey(contract))).allMatch(row -> row < CROWDED))
                .limit(CHOSEN)
                .toList();
    }

    private static byte[] topKey(AccountAddress contract) {
        return PieceKey.group(TrieId.storageOf(contract.hash()), Nibbles.NONE).bytes();
    }

    private void writeAndProve(FollowedTables tables, List<AccountAddress> contracts, int slots, Bytes32 word) {
        List<SlotChange> writes = new ArrayList<>();
        for (AccountAddress contract : contracts) {
            LongStream.range(0, slots)
                    .forEach(slot -> writes.add(new SlotChange(contract, number(slot), Optional.of(word))));
        }
        tables.follow(chain.next(
                contracts.stream().map(contract -> balance(contract, 1)).toList(), writes));

        for (AccountAddress contract : contracts) {
            assertThat(tables.provenSlot(contract, number(0)).orElseThrow()).isEqualTo(Rlp.number(word.bytes()));
            assertThat(tables.provenSlot(contract, number(slots))).isEmpty();
        }
    }
}
