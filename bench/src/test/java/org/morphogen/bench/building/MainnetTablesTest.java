package org.morphogen.bench.building;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.coordinator.building.sizing.TableRoom;
import org.morphogen.coordinator.building.sizing.TrieForecast;
import org.morphogen.coordinator.building.state.StateTables;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.Rlp;
import org.morphogen.row.RowItem;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.Leaves;
import org.morphogen.trie.Nibbles;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/** Computes mainnet's tables under both sizings. Real pieces below one prefix of a trie stand for those below all. */
@Tag("slow")
class MainnetTablesTest {
    private static final double CODE_BYTES = 12.1e9;

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void theForecastAddsAtMostATenth() {
        Tries accounts = new Tries(MainnetLikeState.MAINNET_ACCOUNTS, this::account);
        accounts.add(MainnetLikeState.MAINNET_ACCOUNTS, 1, 100_000);
        Tries slots = new Tries(MainnetLikeState.MAINNET_SLOTS, () -> Rlp.string(MainnetValues.word(random)));
        for (LongSummaryStatistics alike : contractsBySize()) {
            slots.add(Math.round(alike.getAverage()), alike.getCount(), 16_000);
        }
        long pages = (long) (CODE_BYTES / StateTables.CODE_PAGES.capacityBytes()) + MainnetLikeState.MAINNET_CODES / 2;
        TableRoom code = TableRoom.ofKeys(pages, TrieForecast.growthPercent(MainnetLikeState.MAINNET_ACCOUNTS));
        int pageBytes = StateTables.CODE_PAGES.rowBytes();

        double fixed = accounts.fixedBytes(0.85) + slots.fixedBytes(0.90) + pages / 0.78 * pageBytes;
        long forecast = accounts.forecastBytes() + slots.forecastBytes() + code.minRows() * pageBytes;

        assertThat(fixed).isBetween(120e9, 135e9);
        assertThat(forecast / fixed).isBetween(1.0, 1.1);
    }

    /** Returns classes of contracts whose numbers of slots differ by an eighth at most. */
    private static List<LongSummaryStatistics> contractsBySize() {
        SlotCounts counts = SlotCounts.of(MainnetLikeState.MAINNET_SLOTS);
        Map<Long, LongSummaryStatistics> classes = new TreeMap<>();
        for (long contract = 0; contract < counts.contracts(); contract++) {
            long slots = counts.slots(contract);
            long step = Math.max(1, Long.highestOneBit(slots) / 8);
            classes.computeIfAbsent(slots / step * step, _ -> new LongSummaryStatistics())
                    .accept(slots);
        }
        return List.copyOf(classes.values());
    }

    /** Of mainnet's accounts, 7% have storage, and as in {@link MainnetLikeState} 15% have code. */
    private byte[] account() {
        int percent = random.nextInt(100);
        return new AccountLeaf(
                        MainnetValues.nonce(random),
                        MainnetValues.balance(random),
                        percent < 7 ? Bytes32.ZERO : AccountLeaf.EMPTY_ROOT,
                        percent < 15 ? Bytes32.ZERO : AccountLeaf.NO_CODE)
                .stored();
    }

    private final class Tries {
        private final TrieForecast forecast;
        private final Supplier<byte[]> values;
        private long branches;
        private long groupBytes;

        Tries(long leaves, Supplier<byte[]> values) {
            this.forecast = new TrieForecast(TrieBuilder.DEFAULT_LIMIT, TrieForecast.growthPercent(leaves));
            this.values = values;
        }

        /** Adds {@code count} tries of one size, of which up to {@code maxBuilt} leaves are built. */
        void add(long leaves, long count, int maxBuilt) {
            int bits = 0;
            while (leaves >> bits > maxBuilt) {
                bits += 4;
            }
            long copies = Math.clamp(1_000 / leaves, 1, count);
            for (long copy = 0; copy < copies; copy++) {
                addBelowZeros(bits, leaves >> bits, (count << bits) / copies);
            }
        }

        private void addBelowZeros(int bits, long leaves, long count) {
            List<Map.Entry<PieceKey, byte[]>> pieces = new ArrayList<>();
            TrieBuilder trie = new TrieBuilder(
                    TrieKind.ofEthereum(),
                    TrieId.WORLD,
                    TrieBuilder.DEFAULT_LIMIT,
                    (key, piece) -> pieces.add(Map.entry(key, piece)));
            long weight = 0;
            for (long key : random.longs(leaves).sorted().toArray()) {
                byte[] value = values.get();
                trie.add(
                        ByteBuffer.allocate(Bytes32.LENGTH)
                                .putLong((key - Long.MIN_VALUE) >>> bits)
                                .array(),
                        value);
                weight += Bytes32.LENGTH + value.length;
            }
            // Prefixes have a branch above each 16 of them, and so on up to the root.
            long added = trie.finish().counts().branches() * count + (count - (count >> bits)) / 15;
            branches += added;
            forecast.addBranches(added);
            for (Map.Entry<PieceKey, byte[]> piece : pieces) {
                if (piece.getKey().shape() == PieceKey.Shape.GROUP) {
                    addGroup(piece.getKey().prefix(), piece.getValue(), weight << bits, count);
                }
            }
        }

        private void addGroup(Nibbles prefix, byte[] group, long trieWeight, long count) {
            groupBytes += count * (RowItem.OVERHEAD_BYTES + group.length);
            forecast.addGroups(group.length, count);
            forecast.grow(
                    Leaves.ofGroup(prefix, group).orElseThrow(), prefix.length(), trieWeight, count, random.nextLong());
        }

        double fixedBytes(double groupLoad) {
            return branches / 0.85 * StateTables.BRANCHES.rowBytes()
                    + groupBytes / groupLoad / StateTables.GROUPS.itemBytes() * StateTables.GROUPS.rowBytes();
        }

        long forecastBytes() {
            return forecast.branches().minRows() * StateTables.BRANCHES.rowBytes()
                    + forecast.groups().minRows() * StateTables.GROUPS.rowBytes();
        }
    }
}
