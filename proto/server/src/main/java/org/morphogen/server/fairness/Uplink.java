package org.morphogen.server.fairness;

import java.time.Duration;
import java.util.Optional;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.settings.ByteSize;

/**
 * The bytes that a process may send to its clients. If it sends no faster than its line, the queue forms here, where callers
 * take turns, and not in a router, where whoever has the most connections wins. Thread-safe.
 */
public final class Uplink {
    /** A long message takes many turns, so that it delays no short one. */
    private static final int TURN_BYTES = 64 << 10;
    /** Covers a wallet's wave, or its list of public contracts. */
    private static final int CREDIT_BYTES = 8 << 20;
    /** A thread sleeps longer than it asks for. The line makes up for that much. */
    private static final long SLACK_NANOS = Duration.ofMillis(5).toNanos();

    private final Optional<ByteSize> rate;
    private final Optional<RateLimit> ceiling;
    private final MonotonicClock clock;
    private final Turns turns = new Turns(1, CREDIT_BYTES);
    /** When all that was let through has left. Only whoever has the turn changes it. */
    private volatile long freeAtNanos;

    /**
     * Creates the line.
     *
     * @param rate bytes a second for all callers together
     * @param callerRate bytes a second for each
     */
    public Uplink(Optional<ByteSize> rate, Optional<ByteSize> callerRate, MonotonicClock clock) {
        this.rate = rate;
        this.ceiling = callerRate.map(each -> new RateLimit((double) each.bytes(), clock));
        this.clock = clock;
        this.freeAtNanos = clock.nanos();
    }

    /** Waits until the given number of bytes may be sent to a client. */
    public void await(Peer to, int bytes) throws InterruptedException {
        if (ceiling.isPresent()) {
            Duration debt = ceiling.get().debt(to);
            ceiling.get().charge(to, bytes);
            try {
                clock.sleep(debt);
            } catch (InterruptedException e) {
                // Otherwise calls that time out and are retried would raise the debt without end.
                ceiling.get().charge(to, -bytes);
                throw e;
            }
        }
        for (int left = bytes; left > 0 && rate.isPresent(); left -= TURN_BYTES) {
            int now = Math.min(left, TURN_BYTES);
            try (Turns.Turn turn = turns.request(to, now)) {
                var _ = turn.await();
                occupy((long) (1e9 * now / rate.get().bytes()));
            }
        }
    }

    private void occupy(long nanos) throws InterruptedException {
        long now = clock.nanos();
        long wait = Math.max(freeAtNanos - now, -SLACK_NANOS) + nanos;
        freeAtNanos = now + wait;
        if (wait > 0) {
            clock.sleep(Duration.ofNanos(wait));
        }
    }
}
