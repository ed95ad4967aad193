package org.morphogen.coordinator.following.delta;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Nothing is asked for twice: neither a row, nor whether a row has an item. Here, each row has the item 100 + its number. */
class BlockRowsTest {
    private static final int ROW_BYTES = 16;

    private final List<PossibleRow> lookedFor = new ArrayList<>();
    private final List<RowPlace> read = new ArrayList<>();
    private final BlockRows rows = new BlockRows(ROW_BYTES, 1 << 20, new Numbered());

    /** Rows that consist of their number. */
    private final class Numbered implements RowReader {
        @Override
        public List<byte[]> read(List<RowPlace> places) {
            read.addAll(places);
            return places.stream().map(BlockRowsTest::row).toList();
        }

        @Override
        public Map<RowPlace, byte[]> find(List<PossibleRow> possible) {
            lookedFor.addAll(possible);
            Map<RowPlace, byte[]> found = new HashMap<>();
            possible.stream()
                    .filter(row -> row.tag() == 100 + row.place().row())
                    .forEach(row -> found.put(row.place(), row(row.place())));
            return found;
        }
    }

    private static byte[] row(RowPlace place) {
        byte[] row = new byte[ROW_BYTES];
        row[0] = (byte) place.row();
        return row;
    }

    private static PossibleRow possible(long row, long tag) {
        return new PossibleRow(new RowPlace(0, row), tag);
    }

    @Test
    void asksForNothingTwice() {
        List<PossibleRow> first = List.of(possible(1, 101), possible(2, 101));
        assertThat(rows.find(first)).containsOnlyKeys(new RowPlace(0, 1));
        assertThat(rows.find(first)).containsOnlyKeys(new RowPlace(0, 1));
        assertThat(lookedFor).isEqualTo(first);

        assertThat(rows.find(List.of(possible(2, 102), possible(1, 7))))
                .as("the item may be another one, and a row that is known may be returned")
                .containsOnlyKeys(new RowPlace(0, 1), new RowPlace(0, 2));
        assertThat(lookedFor).hasSize(3).endsWith(possible(2, 102));

        assertThat(rows.read(List.of(new RowPlace(0, 1), new RowPlace(0, 3))))
                .containsExactly(row(new RowPlace(0, 1)), row(new RowPlace(0, 3)));
        assertThat(read).containsExactly(new RowPlace(0, 3));
    }
}
