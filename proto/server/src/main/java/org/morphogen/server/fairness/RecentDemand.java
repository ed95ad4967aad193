package org.morphogen.server.fairness;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/**
 * Ranks callers by how much they have recently asked for. A caller keeps its rank throughout a visit, a short run of
 * requests: otherwise the first query of a portfolio would outweigh all that each of a thousand greedy callers has had,
 * and the second would be refused. Thread-safe.
 */
public final class RecentDemand {
    static final int MAX_CALLERS = 65_536;
    /** Covers the eight waves of a portfolio's longest burst. */
    static final int MAX_REQUESTS_OF_A_VISIT = 128;

    private static final long MAX_VISIT_NANOS = Duration.ofMinutes(2).toNanos();
    /** A visit ends when no request was open for this long, which is more than the gap between two waves. */
    private static final long MAX_GAP_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long HALF_LIFE_NANOS = Duration.ofMinutes(10).toNanos();

    private final MonotonicClock clock;
    /** The caller that asked last comes last. */
    private final SequencedMap<Object, Caller> callers = new LinkedHashMap<>();

    private long arrivals;

    /**
     * A caller's place among all, the lightest first. Of two with equal demand the later arrival is lighter, since the
     * other has been asking for longer.
     *
     * @param demand what the caller was charged before its visit, decayed
     */
    public record Rank(long demand, long arrival) {
        static final Comparator<Rank> LIGHTEST_FIRST =
                Comparator.comparingLong(Rank::demand).thenComparingLong(rank -> -rank.arrival());
    }

    public RecentDemand(MonotonicClock clock) {
        this.clock = clock;
    }

    /** Notes a request, which must be closed when it is answered or refused. */
    public synchronized Request open(Peer from) {
        long now = clock.nanos();
        Object key = from.path().getFirst();
        Caller caller = callers.computeIfAbsent(key, _ -> new Caller(arrivals++, now));
        callers.putLast(key, caller);
        if (callers.size() > MAX_CALLERS) {
            callers.pollFirstEntry();
        }
        if (caller.isVisitOver(now)) {
            caller.beginVisit(now);
        }
        caller.requests++;
        caller.open++;
        return new Request(caller);
    }

    /** One request of a caller. Thread-safe. */
    public final class Request implements AutoCloseable {
        private final Caller caller;
        private final Rank rank;
        private boolean closed;

        private Request(Caller caller) {
            this.caller = caller;
            this.rank = caller.rank;
        }

        public Rank rank() {
            return rank;
        }

        /** Adds to the demand by which the caller's later visits are ranked. */
        public void charge(long amount) {
            synchronized (RecentDemand.this) {
                caller.demand += (double) amount;
            }
        }

        @Override
        public void close() {
            synchronized (RecentDemand.this) {
                if (!closed) {
                    closed = true;
                    caller.open--;
                    caller.closedNanos = clock.nanos();
                }
            }
        }
    }

    private static final class Caller {
        private Rank rank;
        private double demand;
        private long visitNanos;
        private long closedNanos;
        private int requests;
        private int open;

        Caller(long arrival, long now) {
            rank = new Rank(0, arrival);
            visitNanos = now;
            closedNanos = now;
        }

        boolean isVisitOver(long now) {
            return requests >= MAX_REQUESTS_OF_A_VISIT
                    || now - visitNanos > MAX_VISIT_NANOS
                    || (open == 0 && now - closedNanos > MAX_GAP_NANOS);
        }

        void beginVisit(long now) {
            demand *= Math.pow(0.5, (double) (now - visitNanos) / HALF_LIFE_NANOS);
            rank = new Rank(Math.round(demand), rank.arrival());
            visitNanos = now;
            requests = 0;
        }
    }
}
