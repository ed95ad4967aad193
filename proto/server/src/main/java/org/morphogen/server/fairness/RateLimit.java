package org.morphogen.server.fairness;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/**
 * A ceiling on what each caller uses in a second, as a token bucket that holds a minute's worth. A caller that is not in debt may
 * use any amount, and pays it off afterwards. Processes of this party have no ceiling. Thread-safe.
 */
public final class RateLimit {
    private static final long BURST_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long MAX_DEBT_NANOS = Duration.ofDays(1).toNanos();
    private static final int MAX_CALLERS = 65_536;

    private final double perSecond;
    private final MonotonicClock clock;
    /** When each caller's bucket is full again; the caller that was charged last comes last. */
    private final SequencedMap<Object, Long> fullAtNanos = new LinkedHashMap<>();

    public RateLimit(double perSecond, MonotonicClock clock) {
        this.perSecond = perSecond;
        this.clock = clock;
    }

    /** Returns how long the caller has to wait until it is out of debt. */
    public synchronized Duration debt(Peer peer) {
        return Duration.ofNanos(Math.max(0, nanosUntilFull(peer) - BURST_NANOS));
    }

    public synchronized void charge(Peer peer, double amount) {
        if (peer.isCertified()) {
            return;
        }
        long untilFull =
                (long) Math.min((double) MAX_DEBT_NANOS, (double) nanosUntilFull(peer) + 1e9 * amount / perSecond);
        fullAtNanos.putLast(peer.path().getFirst(), clock.nanos() + untilFull);
        if (fullAtNanos.size() > MAX_CALLERS) {
            fullAtNanos.pollFirstEntry();
        }
    }

    private long nanosUntilFull(Peer peer) {
        Long fullAt = fullAtNanos.get(peer.path().getFirst());
        return fullAt == null || peer.isCertified() ? 0 : Math.max(0, fullAt - clock.nanos());
    }
}
