package org.morphogen.client.internal.state;

import java.time.Duration;

/**
 * Settings of lookups with proofs.
 *
 * @param roundPause time from the last answer of a round to the next round, up to a second
 * @param maxCodeBytes length of the longest code that the chain allows, up to 128 KiB
 * @param headerDeadline how long to wait for a header from the application's source
 */
public record StateReaderSettings(Duration roundPause, int maxCodeBytes, Duration headerDeadline) {
    /** Bytes of code in one row of the table of code. */
    static final int PAGE_BYTES = 2028;

    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);
    private static final int MAX_CODE_BYTES = 128 << 10;

    public StateReaderSettings {
        if (roundPause.isNegative() || roundPause.isZero() || roundPause.compareTo(MAX_PAUSE) > 0) {
            throw new IllegalArgumentException("roundPause: must be positive and at most one second");
        }
        if (maxCodeBytes < 1 || maxCodeBytes > MAX_CODE_BYTES) {
            throw new IllegalArgumentException("maxCodeBytes: must be 1 to " + MAX_CODE_BYTES);
        }
    }

    /** Returns how many pages the longest code takes, if the parties state this length for it. */
    public int codePages(int statedBytes) {
        return Math.ceilDiv(Math.max(maxCodeBytes, statedBytes), PAGE_BYTES);
    }
}
