package org.morphogen.bench.wave;

import java.util.Locale;
import org.morphogen.coordinator.building.state.StateTables;

/** A table that wallets read. */
public enum Table {
    ACCOUNT_BRANCHES,
    ACCOUNT_GROUPS,
    SLOT_BRANCHES,
    SLOT_GROUPS,
    CODE;

    public String nameInSnapshot() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Takes its name in a snapshot. */
    public static Table named(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    /** Returns in which of a wave's round trips it is read, from 0. */
    public int roundTrip() {
        return switch (this) {
            case ACCOUNT_BRANCHES, SLOT_BRANCHES -> 0;
            case ACCOUNT_GROUPS, SLOT_GROUPS -> 1;
            case CODE -> 2;
        };
    }

    public int rowBytes() {
        return switch (this) {
            case ACCOUNT_BRANCHES, SLOT_BRANCHES -> StateTables.BRANCHES.rowBytes();
            case ACCOUNT_GROUPS, SLOT_GROUPS -> StateTables.GROUPS.rowBytes();
            case CODE -> StateTables.CODE_PAGES.rowBytes();
        };
    }

    public double mainnetGigabytes() {
        return switch (this) {
            case ACCOUNT_BRANCHES -> 0.8;
            case ACCOUNT_GROUPS -> 26.3;
            case SLOT_BRANCHES -> 5.4;
            case SLOT_GROUPS -> 87;
            case CODE -> 21.2;
        };
    }
}
