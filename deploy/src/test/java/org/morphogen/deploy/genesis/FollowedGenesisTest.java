package org.morphogen.deploy.genesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.recording.RecordedFeed;
import org.morphogen.coordinator.following.tries.BlockApplier;
import org.morphogen.coordinator.following.tries.ChangedState;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;
import org.morphogen.trie.TrieShape;

/** Applies blocks that were recorded from a real node to the tries of mainnet's genesis state. */
class FollowedGenesisTest {
    private static final TrieShape SHAPE = new TrieShape(TrieBuilder.DEFAULT_LIMIT, 8);

    @Test
    void everyBlockHasItsStateRootAndLeavesThePiecesThatAreBuiltAnew(@TempDir Path folder)
            throws IOException, InterruptedException {
        WorldState plain = WorldState.of(Genesis.balances());
        Map<PieceKey, String> pieces = pieces(plain);
        List<BlockInfo> applied = new ArrayList<>(List.of(ContractBlocks.BASE));
        try (RecordedFeed feed = new RecordedFeed(ContractBlocks.write(folder.resolve("blocks.jsonl")))) {
            while (feed.next(applied, ChangeScope.ACCOUNTS_AND_SLOTS, Duration.ZERO)
                    instanceof FeedStep.Append(BlockChanges block)) {
                ChangedState state = new BlockApplier(SHAPE, SHAPE, keys -> read(pieces, keys))
                        .apply(block, applied.getLast().stateRoot())
                        .orElseThrow();

                assertThat(state.root())
                        .as("block %d", block.block().number())
                        .isEqualTo(block.block().stateRoot());
                state.pieces().forEach((key, change) -> {
                    assertThat(pieces.remove(key))
                            .isEqualTo(change.before()
                                    .map(FollowedGenesisTest::hex)
                                    .orElse(null));
                    change.after().ifPresent(piece -> pieces.put(key, hex(piece)));
                });
                plain.apply(block);
                applied.add(block.block());
            }
        }
        assertThat(applied.getLast().number()).isEqualTo(ContractBlocks.LAST);
        assertThat(pieces).isEqualTo(pieces(plain));
    }

    private static Map<PieceKey, List<byte[]>> read(Map<PieceKey, String> pieces, Iterable<PieceKey> keys) {
        Map<PieceKey, List<byte[]>> found = new HashMap<>();
        keys.forEach(key -> Optional.ofNullable(pieces.get(key))
                .ifPresent(piece -> found.put(key, List.of(HexFormat.of().parseHex(piece)))));
        return found;
    }

    /** Builds all tries of a state. */
    private static Map<PieceKey, String> pieces(WorldState state) {
        Map<PieceKey, String> pieces = new HashMap<>();
        SortedMap<String, byte[]> accounts = new TreeMap<>();
        state.accounts().forEach((address, value) -> {
            Bytes32 key = Keccak256.of(HexFormat.of().parseHex(address.substring(2)));
            SortedMap<String, byte[]> slots = new TreeMap<>();
            state.slots().getOrDefault(address, Map.of()).forEach((slot, word) -> {
                byte[] number = new BigInteger(word.hex(), 16).toByteArray();
                int sign = number[0] == 0 ? 1 : 0;
                slots.put(
                        Keccak256.of(slot.bytes()).hex(), Rlp.string(Arrays.copyOfRange(number, sign, number.length)));
            });
            Bytes32 storage = build(TrieId.storageOf(key), slots, pieces);
            accounts.put(
                    key.hex(), new AccountLeaf(value.nonce(), value.balance(), storage, value.codeHash()).stored());
        });
        build(TrieId.WORLD, accounts, pieces);
        return pieces;
    }

    private static Bytes32 build(TrieId trie, SortedMap<String, byte[]> leaves, Map<PieceKey, String> pieces) {
        TrieBuilder builder = new TrieBuilder(
                TrieKind.ofEthereum(), trie, SHAPE.limit(), (key, piece) -> pieces.put(key, hex(piece)));
        leaves.forEach((key, value) -> builder.add(HexFormat.of().parseHex(key), value));
        return builder.finish().root();
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
