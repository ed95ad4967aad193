package org.morphogen.coordinator.following.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.coordinator.following.epoch.ScriptedChain.address;
import static org.morphogen.coordinator.following.epoch.ScriptedChain.balance;
import static org.morphogen.coordinator.following.epoch.ScriptedChain.number;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountChange;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.snapshot.TrieManifest;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.TrieBuilder;

/**
 * A stranger has made keys that begin like that of an account, and like that of a slot, as many as a group holds. When the
 * account and the slot come, both groups become branches. If clients do not ask for so long a prefix, these stand in the
 * overflow.
 */
class DeepBranchesTest {
    private static final int LEVELS = 8;
    private static final AccountAddress ACCOUNT = address(1);
    private static final AccountAddress CONTRACT = address(2);
    private static final Bytes32 SLOT = number(5);
    /** The weight of an account that has one wei and nothing else. */
    private static final int ACCOUNT_WEIGHT = 37;
    /** The weight of a slot whose word is one. */
    private static final int SLOT_WEIGHT = 33;

    @TempDir
    private Path folder;

    private final ScriptedChain chain = new ScriptedChain();

    @Test
    @Tag("slow")
    void theyComeChangeAndGoInTheOverflow() throws IOException {
        FollowedTables tables = withFullGroupsAt(LEVELS);
        SortedMap<String, List<String>> before = tables.contents();

        writeAndProve(tables, 1);
        List<OverflowEntry> first = tables.overflow().entries();
        assertThat(first).extracting(OverflowEntry::table).containsExactly("account-branches", "slot-branches");

        writeAndProve(tables, 2);
        assertThat(tables.overflow().entries()).hasSameSizeAs(first).doesNotContainAnyElementsOf(first);

        removeAndProve(tables);
        assertThat(tables.overflow()).isEqualTo(Overflow.EMPTY);
        assertThat(tables.contents()).isEqualTo(before);
    }

    /** Each block tries to find rows for what stands in the overflow, but no client would look for these there. */
    @Test
    void theyStayThereWhileOtherBlocksPass() throws IOException {
        FollowedTables tables = withFullGroupsAt(LEVELS);
        writeAndProve(tables, 1);
        Overflow deep = tables.overflow();

        tables.follow(chain.next(List.of(balance(CONTRACT, 9)), List.of()));

        assertThat(tables.overflow().entries()).isNotEmpty().isEqualTo(deep.entries());
    }

    @Test
    void theDeepestBranchesThatClientsAskForHaveRows() throws IOException {
        FollowedTables tables = withFullGroupsAt(LEVELS - 1);

        writeAndProve(tables, 1);

        assertThat(tables.overflow()).isEqualTo(Overflow.EMPTY);
        assertThat(tables.contents().get("account-branches")).hasSize(3);
        assertThat(tables.contents().get("slot-branches")).hasSize(2);
    }

    @Test
    @Tag("slow")
    void theNextSnapshotHasMoreLevelsAndTheSamePiecesInRows() throws IOException {
        FollowedTables tables = withFullGroupsAt(LEVELS);
        writeAndProve(tables, 1);

        FollowedTables next = new FollowedTables(chain, folder.resolve("next"));

        assertThat(next.manifest().tries()).extracting(TrieManifest::levels).containsExactly(LEVELS + 3, LEVELS + 3);
        assertThat(next.contents()).isEqualTo(tables.contents());
        writeAndProve(next, 2);
        assertThat(next.overflow()).isEqualTo(Overflow.EMPTY);
    }

    /** Returns tables in which the account and the slot are missing, and their groups have prefixes of this length. */
    private FollowedTables withFullGroupsAt(int length) throws IOException {
        chain.putAccount(CONTRACT.hash(), 1);
        neighbours(ACCOUNT.hash(), length, ACCOUNT_WEIGHT).forEach(key -> chain.putAccount(key, 1));
        neighbours(Keccak256.of(SLOT.bytes()), length, SLOT_WEIGHT)
                .forEach(key -> chain.putSlot(CONTRACT.hash(), key, number(1)));
        FollowedTables tables = new FollowedTables(chain, folder.resolve("first"));
        assertThat(tables.manifest().tries()).extracting(TrieManifest::levels).containsOnly(LEVELS);
        return tables;
    }

    /** Returns keys that fill the group at a prefix of the key, and one that parts from them at the prefix's last nibble. */
    private static List<Bytes32> neighbours(Bytes32 key, int length, int weight) {
        String prefix = key.hex().substring(0, length);
        String beside = prefix.substring(0, length - 1) + (prefix.endsWith("0") ? "1" : "0");
        Stream<String> group =
                IntStream.range(0, TrieBuilder.DEFAULT_LIMIT / weight).mapToObj(i -> prefix + "%02x".formatted(2 * i));
        return Stream.concat(group, Stream.of(beside))
                .map(start -> Bytes32.parse(start + "0".repeat(2 * Bytes32.LENGTH - start.length())))
                .toList();
    }

    private void writeAndProve(FollowedTables tables, int value) {
        tables.follow(chain.next(
                List.of(balance(ACCOUNT, value)), List.of(new SlotChange(CONTRACT, SLOT, Optional.of(number(value))))));

        assertThat(tables.provenAccount(ACCOUNT).map(AccountLeaf::balance)).contains(BigInteger.valueOf(value));
        assertThat(tables.provenSlot(CONTRACT, SLOT).orElseThrow())
                .isEqualTo(Rlp.number(number(value).bytes()));
    }

    private void removeAndProve(FollowedTables tables) {
        tables.follow(chain.next(
                List.of(new AccountChange(ACCOUNT, Optional.empty())),
                List.of(new SlotChange(CONTRACT, SLOT, Optional.empty()))));

        assertThat(tables.provenAccount(ACCOUNT)).isEmpty();
        assertThat(tables.provenSlot(CONTRACT, SLOT)).isEmpty();
    }
}
