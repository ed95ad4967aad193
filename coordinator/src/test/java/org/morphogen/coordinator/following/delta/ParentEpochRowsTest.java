package org.morphogen.coordinator.following.delta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.morphogen.row.BytesN;
import org.morphogen.row.RowSchema;

class ParentEpochRowsTest {
    private static final RowSchema SCHEMA = new BytesN(32);

    private final List<Integer> calls = new ArrayList<>();
    private final RowReader reader = places -> {
        calls.add(places.size());
        return places.stream().map(place -> rowAt(place)).toList();
    };

    @Test
    void asksOnceForEachRowInFullCalls() {
        ParentEpochRows rows = new ParentEpochRows(reader, SCHEMA, new PlanningBounds(4, 100, 0));

        rows.fetch(places(0, 10));
        rows.fetch(places(5, 15));

        assertThat(calls).containsExactly(4, 4, 2, 4, 1);
        assertThat(rows.row(new RowPlace(0, 14))).isEqualTo(rowAt(new RowPlace(0, 14)));
        assertThat(calls).hasSize(5);
    }

    @Test
    void forgetsWhenFullAndReadsAgain() {
        ParentEpochRows rows = new ParentEpochRows(reader, SCHEMA, new PlanningBounds(4, 6, 0));

        rows.fetch(places(0, 8));

        assertThat(calls).containsExactly(4, 4);
        assertThat(rows.cached(new RowPlace(0, 0))).isEmpty();
        assertThat(rows.cached(new RowPlace(0, 7))).isPresent();
        assertThat(rows.room()).isEqualTo(2);
        assertThat(rows.row(new RowPlace(0, 0))).isEqualTo(rowAt(new RowPlace(0, 0)));
        assertThat(calls).containsExactly(4, 4, 1);
    }

    @Test
    void usualBoundsKeepToTheStatedMemory() {
        for (int rowBytes : new int[] {32, 64, 4096}) {
            PlanningBounds bounds = PlanningBounds.defaults(rowBytes);
            assertThat((long) bounds.cachedRows() * rowBytes).isLessThanOrEqualTo(128 << 20);
            assertThat(bounds.placesPerCall()).isBetween(4000, RowReader.MAX_PLACES);
        }
    }

    @Test
    void refusesImpossibleBounds() {
        assertThatThrownBy(() -> new PlanningBounds(0, 1, 0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new PlanningBounds(2, 1, 0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new PlanningBounds(1, 1, -1)).isInstanceOf(IllegalArgumentException.class);
    }

    private static byte[] rowAt(RowPlace place) {
        byte[] row = new byte[SCHEMA.rowBytes()];
        row[0] = 1;
        row[8] = (byte) place.row();
        SCHEMA.seal().write(place.way(), place.row(), row, 0, row.length);
        return row;
    }

    private static List<RowPlace> places(int from, int to) {
        List<RowPlace> places = new ArrayList<>();
        for (int row = from; row < to; row++) {
            places.add(new RowPlace(0, row));
        }
        return places;
    }
}
