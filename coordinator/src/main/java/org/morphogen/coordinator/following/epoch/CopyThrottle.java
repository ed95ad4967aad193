package org.morphogen.coordinator.following.epoch;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/**
 * Slows a catch-up to the chain's own pace while a renewal copies the rows of one block. Nodes keep all later deltas in
 * memory meanwhile, and give the block up when that runs short. Unlike a backup, a renewal cannot take a later block:
 * both parties must use the same one. Not thread-safe.
 */
final class CopyThrottle {

    /** A short backlog is worked off at full speed, since wallets are waiting for it. */
    static final int BURST_BLOCKS = 32;

    static final Duration BLOCK_TIME = Duration.ofSeconds(12);

    private final BooleanSupplier copying;
    private final MonotonicClock clock;
    private long sinceNanos;
    private long blocks;

    CopyThrottle(BooleanSupplier copying, MonotonicClock clock) {
        this.copying = copying;
        this.clock = clock;
    }

    /** Whether the next block may be taken now. Blocks at the chain's head always may, however fast the chain is. */
    boolean admits(boolean behind) {
        if (!copying.getAsBoolean()) {
            blocks = 0;
        } else if (behind) {
            if (blocks == 0) {
                sinceNanos = clock.nanos();
            }
            if (blocks >= BURST_BLOCKS + (clock.nanos() - sinceNanos) / BLOCK_TIME.toNanos()) {
                return false;
            }
            blocks++;
        }
        return true;
    }
}
