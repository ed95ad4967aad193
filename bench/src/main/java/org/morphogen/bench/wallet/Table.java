package org.morphogen.bench.wallet;

import java.util.Locale;

/** A table that wallets read. */
public enum Table {
    ACCOUNT_BRANCHES,
    ACCOUNT_GROUPS,
    SLOT_BRANCHES,
    SLOT_GROUPS,
    CODE;

    String nameInSnapshot() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Takes its name in a snapshot. */
    static Table named(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
    }
}
