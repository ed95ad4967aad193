package org.morphogen.bench.wallet;

import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.morphogen.bench.wave.Table;
import org.morphogen.bench.wave.WaveModel;

/** A wave's capacity, as its queries show it. */
public record SeenWave(int accounts, int slots, int codePages) {
    int lookups(Table table) {
        return WaveModel.Levels.USUAL.lookups(table, accounts, slots, codePages);
    }

    int roundTrips() {
        return codePages > 0 ? 3 : 2;
    }

    /** Returns the bytes of the tables that it reads, over those of the tables of accounts and slots. */
    double scans(ToDoubleFunction<Table> bytes) {
        return Stream.of(Table.values())
                        .filter(table -> lookups(table) > 0)
                        .mapToDouble(bytes)
                        .sum()
                / Stream.of(Table.values())
                        .filter(table -> table != Table.CODE)
                        .mapToDouble(bytes)
                        .sum();
    }
}
