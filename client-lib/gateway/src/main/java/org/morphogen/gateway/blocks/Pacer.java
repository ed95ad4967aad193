package org.morphogen.gateway.blocks;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.morphogen.server.lifecycle.MonotonicClock;

/**
 * Decides when each call goes to the upstream. After a refusal for its rate limit all calls pause, and then go on somewhat more
 * slowly than it has taken them. That depends on its answers and on the blocks' age alone, never on a secret. Thread-safe.
 */
final class Pacer {
    private static final int MAX_CONCURRENT = 8;
    /** After so many refusals in a row, which take a minute or more, all calls that wait fail. */
    private static final int MAX_REFUSALS = 7;

    private static final long SECOND_MILLIS = 1000;
    private static final long MAX_OWN_PAUSE_MILLIS = 30_000;
    private static final long MAX_PAUSE_MILLIS = 120_000;
    /** Deadlines are looked at so often during a pause. */
    private static final long MAX_SLEEP_MILLIS = 500;

    /** A single refusal may be chance, so it slows calls only so far. */
    private static final double MAX_FIRST_GAP_MILLIS = 100;

    private static final double MAX_GAP_MILLIS = 4000;
    private static final double MIN_SLOWING = 1.25;
    private static final double MAX_SLOWING = 4;
    private static final double GAP_HALF_LIFE_MILLIS = 60_000;

    /** Which calls go first. */
    enum Rank {
        /** Fees, and the newest blocks. */
        URGENT,
        /** Blocks that are followed. */
        RECENT,
        OLD
    }

    /** One call, which keeps its place in the queue when it is refused. */
    final class Turn {
        private final Condition isFirst = lock.newCondition();
        private final Rank rank;
        private final long sequence = turns++;
        private final long queuedAt = now();
        private long startedAt;
        private long pausesAtStart;
        private int refusals;

        private Turn(Rank rank) {
            this.rank = rank;
        }
    }

    private final MonotonicClock clock;
    private final long origin;
    private final WaitingRequests requests;
    private final ReentrantLock lock = new ReentrantLock();
    private final NavigableSet<Turn> queue =
            new TreeSet<>(Comparator.<Turn, Rank>comparing(turn -> turn.rank).thenComparingLong(turn -> turn.sequence));
    /** When the calls of the last second began that were not refused. */
    private final Deque<Long> taken = new ArrayDeque<>();

    private int running;
    private long turns;
    private long pauses;
    private int refusalsInARow;
    private long refusedAt;
    private boolean mustSlow;
    private double gapMillis;
    private long gapSetAt;
    private long nextAt;
    private boolean isClosed;

    Pacer(MonotonicClock clock) {
        this.clock = clock;
        this.origin = clock.nanos();
        this.requests = new WaitingRequests(this::now);
    }

    /** Returns the milliseconds since the start. */
    long now() {
        return Duration.ofNanos(clock.nanos() - origin).toMillis();
    }

    WaitingRequests requests() {
        return requests;
    }

    boolean hasRunningCalls() {
        lock.lock();
        try {
            return running > 0;
        } finally {
            lock.unlock();
        }
    }

    /** Puts a call into the queue. The caller must {@link #await} it. */
    Turn enqueue(Rank rank) {
        lock.lock();
        try {
            Turn turn = new Turn(rank);
            queue.add(turn);
            return turn;
        } finally {
            lock.unlock();
        }
    }

    /** Waits until a call may go; false if it is given up. Otherwise {@link #ended} or {@link #refused} must follow. */
    boolean await(Turn turn) throws InterruptedException {
        lock.lock();
        try {
            while (!isClosed && queue.contains(turn)) {
                if (!queue.first().equals(turn) || running == MAX_CONCURRENT) {
                    turn.isFirst.await();
                } else if (now() < nextAt) {
                    sleep(Math.min(nextAt - now(), MAX_SLEEP_MILLIS));
                } else {
                    start(turn);
                    return true;
                }
            }
            return false;
        } finally {
            queue.remove(turn);
            wakeFirst();
            lock.unlock();
        }
    }

    private void sleep(long millis) throws InterruptedException {
        lock.unlock();
        try {
            clock.sleep(Duration.ofMillis(millis));
        } finally {
            lock.lock();
        }
        requests.expire();
        boolean isForNobody = requests.areGivenUp();
        drop(turn -> turn.rank == Rank.URGENT ? now() - turn.queuedAt >= WaitingRequests.MAX_WAIT_MILLIS : isForNobody);
    }

    private void start(Turn turn) {
        if (mustSlow) {
            // Only now have the calls ended that were under way at the refusal.
            long count =
                    taken.stream().filter(at -> at > refusedAt - SECOND_MILLIS).count();
            double measured = MIN_SLOWING * SECOND_MILLIS / Math.max(1, count);
            double maxGap = Math.max(MAX_SLOWING * gap(), MAX_FIRST_GAP_MILLIS);
            gapMillis = Math.min(Math.clamp(measured, MIN_SLOWING * gap(), maxGap), MAX_GAP_MILLIS);
            gapSetAt = now();
            mustSlow = false;
        }
        running++;
        turn.startedAt = now();
        turn.pausesAtStart = pauses;
        nextAt = now() + Math.round(gap());
    }

    /** The gap between calls shrinks with time, since the limit may have been somebody else's doing. */
    private double gap() {
        return gapMillis / Math.pow(2, (now() - gapSetAt) / GAP_HALF_LIFE_MILLIS);
    }

    /** Ends a call that the upstream has not refused for its rate limit. */
    void ended(Turn turn) {
        lock.lock();
        try {
            running--;
            refusalsInARow = turn.pausesAtStart == pauses ? 0 : refusalsInARow;
            taken.addLast(turn.startedAt);
            while (taken.getFirst() <= turn.startedAt - SECOND_MILLIS) {
                taken.removeFirst();
            }
            wakeFirst();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Pauses all calls, and puts this one back into the queue.
     *
     * @param retryAfterMillis what the upstream asks for, or 0
     */
    void refused(Turn turn, long retryAfterMillis) {
        lock.lock();
        try {
            running--;
            queue.add(turn);
            long pause = Math.min(retryAfterMillis, MAX_PAUSE_MILLIS);
            // Calls that were under way together count as one refusal.
            if (turn.pausesAtStart == pauses) {
                pauses++;
                refusedAt = now();
                mustSlow = refusalsInARow == 0;
                pause = Math.max(pause, Math.min(SECOND_MILLIS << refusalsInARow, MAX_OWN_PAUSE_MILLIS));
                refusalsInARow = Math.min(refusalsInARow + 1, MAX_REFUSALS);
            }
            nextAt = Math.max(nextAt, now() + pause);
            if (++turn.refusals == MAX_REFUSALS || refusalsInARow == MAX_REFUSALS) {
                drop(_ -> true);
            }
            wakeFirst();
        } finally {
            lock.unlock();
        }
    }

    private void drop(Predicate<Turn> goes) {
        for (Turn turn : List.copyOf(queue)) {
            if (goes.test(turn)) {
                queue.remove(turn);
                turn.isFirst.signal();
            }
        }
    }

    private void wakeFirst() {
        if (!queue.isEmpty()) {
            queue.first().isFirst.signal();
        }
    }

    /** Gives up all calls that wait, and all later ones. */
    void close() {
        lock.lock();
        try {
            isClosed = true;
            drop(_ -> true);
        } finally {
            lock.unlock();
        }
    }
}
