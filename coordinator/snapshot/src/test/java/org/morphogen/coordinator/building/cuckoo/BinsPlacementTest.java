package org.morphogen.coordinator.building.cuckoo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.addressing.TableSeeds;
import org.morphogen.placing.ItemPlacer;
import org.morphogen.placing.ItemRows;
import org.morphogen.placing.LooseItem;
import org.morphogen.placing.RowPositions;
import org.morphogen.row.BinsN;
import org.morphogen.row.RowItem;

class BinsPlacementTest {
    private static final BinsN SCHEMA = new BinsN(512);

    private final TableAddressing addressing = new TableAddressing(TableSeeds.derive(new byte[] {1}, "bins", 3, 0), 16);
    private final RowPositions positions = new RowPositions(addressing);

    /** Compares with rows that hold contents, from tables with much room to tables in which some item finds no row. */
    @Test
    void givesTheTableThatContentsWouldGive() {
        int full = 0;
        for (int seed = 0; seed < 16; seed++) {
            List<byte[]> contents = randomContents(seed, 0.85 + 0.01 * seed);
            BinsPlacement placement = placement(contents);
            OptionalInt withoutRow = placement.place();

            PlainRows rows = new PlainRows();
            Optional<RowItem> expected = placeBySize(contents, rows);
            assertThat(withoutRow.stream()
                            .mapToObj(item -> item(item, contents))
                            .findFirst())
                    .as("seed %d", seed)
                    .isEqualTo(expected);
            for (int item = 0; expected.isEmpty() && item < contents.size(); item++) {
                long position = positions.position(placement.way(item), placement.row(item));
                assertThat(rows.items(position)).as("seed %d", seed).contains(item(item, contents));
            }
            full += expected.isPresent() ? 1 : 0;
        }
        assertThat(full).isBetween(1, 8);
    }

    @Test
    void equalTagsAreOrderedByContent() {
        NumberedRows rows = new NumberedRows(3, 1, SCHEMA.itemBytes(), (one, other) -> Integer.compare(other, one));
        rows.set(0, 0, 7, 20);
        rows.set(1, 0, 7, 20);
        rows.set(2, 0, -1, 20);
        for (int item : new int[] {2, 0, 1}) {
            rows.add(0, rows.item(item));
        }
        assertThat(rows.items(0)).extracting(NumberedItem::number).containsExactly(1, 0, 2);
    }

    @Test
    void refusesContentsThatFitIntoNoRow() {
        BinsPlacement placement = placement(List.of(new byte[494]));
        assertThat(placement.place()).isEmpty();
        assertThatThrownBy(() -> placement.set(0, key(0), 495)).hasMessageStartingWith("content:");
    }

    @Test
    void heapBytesCountsEveryArray() {
        assertThat(BinsPlacement.heapBytes(132_000_000, 5_700_000)).isEqualTo(2_478_600_000L);
    }

    private BinsPlacement placement(List<byte[]> contents) {
        BinsPlacement placement = new BinsPlacement(addressing, SCHEMA, contents.size(), new BinsPlacement.Watcher() {
            @Override
            public int compareContents(int one, int other) {
                return Arrays.compareUnsigned(contents.get(one), contents.get(other));
            }

            @Override
            public void placed(int items) {}
        });
        for (int item = 0; item < contents.size(); item++) {
            placement.set(item, key(item), contents.get(item).length);
        }
        return placement;
    }

    /** Places items with their contents, larger ones first, up to the first that finds no row, and returns that one. */
    private Optional<RowItem> placeBySize(List<byte[]> contents, PlainRows rows) {
        ItemPlacer<RowItem> placer = new ItemPlacer<>(positions, rows);
        List<RowItem> unplaced = new ArrayList<>();
        List<Integer> bySize = IntStream.range(0, contents.size())
                .boxed()
                .sorted(Comparator.comparingInt(item -> -contents.get(item).length))
                .toList();
        for (int i = 0; i < bySize.size() && unplaced.isEmpty(); i++) {
            long firstRow = addressing.row(0, key(bySize.get(i)));
            placer.place(new LooseItem<>(firstRow, item(bySize.get(i), contents)), loose -> unplaced.add(loose.item()));
        }
        return unplaced.stream().findFirst();
    }

    private RowItem item(int item, List<byte[]> contents) {
        return new RowItem(addressing.tag(key(item)), contents.get(item));
    }

    private List<byte[]> randomContents(long seed, double load) {
        Random random = new Random(seed);
        List<byte[]> contents = new ArrayList<>();
        for (double free = load * 3 * addressing.rowsPerWay() * SCHEMA.itemBytes(); free > 0; ) {
            byte[] content = new byte[random.nextInt(random.nextInt(10) == 0 ? 480 : 90)];
            random.nextBytes(content);
            contents.add(content);
            free -= RowItem.OVERHEAD_BYTES + content.length;
        }
        return contents;
    }

    private static byte[] key(int item) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(item).array();
    }

    /** Rows as lists of items with their contents. */
    private static final class PlainRows implements ItemRows<RowItem> {
        private final Map<Long, List<RowItem>> rows = new HashMap<>();

        @Override
        public int freeBytes(long position) {
            return SCHEMA.freeBytes(items(position));
        }

        @Override
        public List<RowItem> items(long position) {
            return rows.getOrDefault(position, List.of()).stream().sorted().toList();
        }

        @Override
        public void add(long position, RowItem item) {
            rows.computeIfAbsent(position, _ -> new ArrayList<>()).add(item);
        }

        @Override
        public void remove(long position, RowItem item) {
            rows.computeIfPresent(position, (_, items) -> {
                items.remove(item);
                return items;
            });
        }
    }
}
