package org.morphogen.bench.wallet;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.morphogen.bench.follow.FollowChainBench;
import org.morphogen.coordinator.feed.account.SlotChange;

/**
 * What all gateways of a run share.
 *
 * @param settings the client settings that lead to the parties, through the meter
 * @param timeout how long a request may take
 */
record Stage(
        Path folder,
        Path settings,
        FollowChainBench parties,
        Meter meter,
        Portfolio portfolio,
        Duration timeout,
        Fork fork) {
    private static final int CHANGED_ACCOUNTS = 100;
    private static final int CHANGED_SLOTS = 200;

    /** Returns the same parties and gateways under other rules. No block of Osaka can follow one of Amsterdam. */
    Stage under(Fork later) {
        return new Stage(folder, settings, parties, meter, portfolio, timeout, later);
    }

    /** Adds a block that has these writes among others, and returns its number. */
    long addBlock(List<SlotChange> writes) {
        return parties.addBlock(CHANGED_ACCOUNTS, CHANGED_SLOTS, writes, fork == Fork.AMSTERDAM);
    }

    Traffic traffic(long answeredAt) {
        return meter.waves().traffic(answeredAt, table -> parties.tableBytes(table.nameInSnapshot()));
    }

    GatewayFolders gateways() {
        return new GatewayFolders(folder);
    }
}
