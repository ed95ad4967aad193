package org.morphogen.bench.wallet;

import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** A wave's capacity, as its queries show it. */
public record SeenWave(int accounts, int slots, int codePages) {
    private static final int LEVELS = 8;

    int lookups(Table table) {
        return switch (table) {
            case ACCOUNT_BRANCHES -> LEVELS * accounts;
            case ACCOUNT_GROUPS -> accounts;
            case SLOT_BRANCHES -> LEVELS * slots;
            case SLOT_GROUPS -> slots;
            case CODE -> codePages;
        };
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
