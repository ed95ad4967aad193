package org.morphogen.coordinator.cluster.placement;

import java.util.function.IntUnaryOperator;
import org.morphogen.addressing.LaneChoice;
import org.morphogen.coordinator.building.state.StateTables;

/** What wallets ask of each table. The mix is that of {@code bench crowd}, where nearly all waves are small ones. */
final class WalletLoad {
    /** Capacity of a small wave in accounts, and also in slots. */
    private static final int PLACES = 8;

    /** Approximate number of branches that are looked up for each account or slot. */
    private static final int LEVELS = 8;

    private static final int CODE_PAGES = 13;

    private WalletLoad() {}

    /** Returns with how many keys each row is scanned in two waves, one of them with code; 1 if wallets do not read the table. */
    static int keysPerRow(String table, long rowsPerWay, int rowBytes) {
        IntUnaryOperator keys = lookups -> LaneChoice.of(lookups, rowsPerWay, rowBytes)
                .map(LaneChoice::lanes)
                .orElse(lookups);
        return switch (table) {
            case StateTables.ACCOUNT_BRANCHES, StateTables.SLOT_BRANCHES -> 2 * keys.applyAsInt(PLACES * LEVELS);
            case StateTables.ACCOUNT_GROUPS, StateTables.SLOT_GROUPS -> 2 * keys.applyAsInt(PLACES);
            case StateTables.CODE -> keys.applyAsInt(CODE_PAGES);
            default -> 1;
        };
    }
}
