package org.morphogen.coordinator.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.coordinator.epoch.ScriptedChain.address;
import static org.morphogen.coordinator.epoch.ScriptedChain.number;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.Address;
import org.morphogen.coordinator.feed.BlockChanges;
import org.morphogen.coordinator.feed.SlotChange;
import org.morphogen.epoch.Delta;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/**
 * Compares blocks that spend all their gas on writing slots with what a delta holds. On mainnet nearly every write has a row
 * to itself, and a word of another length shifts the rest of that row.
 */
class FullestBlockTest {
    private static final long SEED = 14;
    /** A write costs at least 5000 gas, and this allows for blocks of 120 million. */
    private static final int MOST_WRITES = 120_000_000 / 5000;
    /** Mainnet's tries are deeper: up to eight more branches change, each in one hash, its weight and its seal. */
    private static final int BYTES_OF_DEEPER_BRANCHES = 8 * 64;
    /** One short word and 47 long ones need a branch, but are one group as soon as a second word is short. */
    private static final int PREPARED_SLOTS = 48;

    private static final int SHORT = 1;
    private static final int LONG = Bytes32.LENGTH;
    private static final Address LARGE = address(0);

    @TempDir
    private Path folder;

    private final Random random = new Random(SEED);
    private final ScriptedChain chain = new ScriptedChain();

    /** Few writes in many rows show what a write takes when it shares its row with no other. */
    @Test
    void writesOfAnyLengthLeaveRoomForTheFullestBlock() throws IOException {
        int writes = 60;
        FollowedTables tables = tables(50_000);

        for (Optional<Integer> length : List.of(Optional.of(LONG), Optional.of(SHORT), Optional.<Integer>empty())) {
            BuiltDelta.Whole built =
                    tables.follow(block(writes, i -> new SlotChange(LARGE, number(i), length.map(this::word))));

            assertThat(built.changes().get("slot-groups")).hasSizeGreaterThan(writes * 9 / 10);
            long bytesPerWrite = built.delta().entryBytes() / writes + BYTES_OF_DEEPER_BRANCHES;
            assertThat(bytesPerWrite * MOST_WRITES)
                    .as("seed %d, words of %s bytes", SEED, length)
                    .isLessThan(Delta.MAX_BYTES);
        }
    }

    /** The table of groups is larger than a delta here, so its size does not limit what the block changes. */
    @Test
    @Tag("long")
    void theFullestBlockIsOneDelta() throws IOException {
        FollowedTables tables = tables(1_500_000);
        assertThat(tables.manifest().matrixBytes()).isGreaterThan(Delta.MAX_BYTES);

        BuiltDelta.Whole built =
                tables.follow(block(MOST_WRITES, i -> new SlotChange(LARGE, number(i), Optional.of(word(SHORT)))));

        assertThat(built.delta().entryBytes()).as("seed %d", SEED).isLessThan(Delta.MAX_BYTES);
    }

    /**
     * This is the limit that the security model names: a write that joins 16 groups changes 17 rows, and a block of less than
     * 60 million gas has enough of them to exceed a delta.
     */
    @Test
    @Tag("long")
    void aBlockThatJoinsThousandsOfPreparedGroupsIsTooLarge() throws IOException {
        for (int contract = 0; contract < 32_000; contract++) {
            putContract(address(contract), PREPARED_SLOTS, 1);
        }
        FollowedTables tables = new FollowedTables(chain, folder.resolve("first"));

        BuiltDelta built =
                tables.build(block(5000, i -> new SlotChange(address(i), number(1), Optional.of(word(SHORT)))));

        assertThat(built)
                .as("seed %d", SEED)
                .isInstanceOfSatisfying(
                        BuiltDelta.Impossible.class,
                        impossible -> assertThat(impossible.why().reason()).isEqualTo(StallReason.TOO_LARGE));
    }

    /** Returns tables with one contract of so many long words. */
    private FollowedTables tables(int slots) throws IOException {
        putContract(LARGE, slots, 0);
        return new FollowedTables(chain, folder.resolve("first"));
    }

    private void putContract(Address contract, int slots, int shortWords) {
        Bytes32 key = contract.hash();
        chain.putAccount(key, 1);
        for (int slot = 0; slot < slots; slot++) {
            chain.putSlot(key, Keccak256.of(number(slot).bytes()), word(slot < shortWords ? SHORT : LONG));
        }
    }

    private BlockChanges block(int writes, LongFunction<SlotChange> write) {
        return chain.next(List.of(), LongStream.range(0, writes).mapToObj(write).toList());
    }

    /** Returns a random word that has so many bytes without its leading zeros. */
    private Bytes32 word(int length) {
        byte[] word = new byte[Bytes32.LENGTH];
        for (int i = word.length - length; i < word.length; i++) {
            word[i] = (byte) random.nextInt(1, 128);
        }
        return Bytes32.of(word);
    }
}
