package org.morphogen.gateway.state;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import org.morphogen.gateway.state.Schedule.Step;
import org.morphogen.gateway.state.ScheduledCall.RequiredBurst;
import org.morphogen.snapshot.BlockInfo;

/**
 * A queue of RPC calls, served by one burst (sequence of padded batches of PIR lookups) at a time. Times are in
 * milliseconds. Not thread-safe.
 */
final class Track {
    /** Delay before the first PIR lookups, in milliseconds, so that calls which arrive close together are batched. */
    private static final long BATCH_WINDOW_MILLIS = 20;

    private final Kind kind;
    private final long roundPause;
    /** Calls not assigned to the running burst of PIR lookups, oldest first. */
    private final SequencedSet<ScheduledCall> queue = new LinkedHashSet<>();

    private Optional<Burst> burst = Optional.empty();
    private int headStartGaps;
    private long headStartUntil = Long.MIN_VALUE;

    /** The two call queues. Portfolios (bulk reads) have their own, so that they never block ordinary calls. */
    enum Kind {
        ORDINARY(64, 2, 16),
        /**
         * Bulk reads. Their bursts have fewer waves of lookups, since each wave is slow and "latest" is pinned until
         * the burst ends.
         */
        PORTFOLIOS(32, 6, 80);

        private final int maxLength;
        /**
         * The step by which the first lookups are postponed while calls execute speculatively, in multiples of
         * {@code roundPause}.
         */
        private final int headStartGap;

        private final int maxHeadStartGaps;

        Kind(int maxLength, int headStartGap, int maxHeadStartGaps) {
            this.maxLength = maxLength;
            this.headStartGap = headStartGap;
            this.maxHeadStartGaps = maxHeadStartGaps;
        }
    }

    Track(Kind kind, long roundPause) {
        this.kind = kind;
        this.roundPause = roundPause;
    }

    Optional<Burst> burst() {
        return burst;
    }

    int size() {
        return queue.size() + burst.map(running -> running.calls().size()).orElse(0);
    }

    /** Enqueues a call, or reschedules one that has changed its block or started waiting for a lookup. */
    void update(ScheduledCall call) {
        if (burst.isPresent() && burst.get().calls().contains(call)) {
            if (burst.get().canServe(call)) {
                return;
            }
            burst.get().remove(call);
        }
        // Pad a repeated call that misses the code cache like a first-time call. Otherwise the number of lookups would
        // reveal how deep in the execution the code was needed.
        if (call.needsCode) {
            call.requiredBurst = RequiredBurst.WITH_CODE;
        }
        queue.add(call);
    }

    /**
     * Closes a call. A first-time call still causes its burst of PIR lookups, so that traffic does not reveal cache
     * hits.
     */
    void close(ScheduledCall call) {
        call.setWaiting(false, false, 0, call.since);
        call.isOpen = false;
        burst.ifPresent(running -> running.remove(call));
        if (call.requiredBurst == RequiredBurst.NONE) {
            queue.remove(call);
        }
    }

    void moveLatest(BlockInfo latest) {
        queue.stream().filter(call -> call.followsLatest).forEach(call -> call.block = latest);
    }

    /**
     * Removes and returns the queued calls if there are enough to form a portfolio (bulk read). Nonce and balance reads
     * stay queued.
     */
    List<ScheduledCall> drainPortfolio() {
        List<ScheduledCall> open = queue.size() > CallSize.MAX_ORDINARY
                ? queue.stream()
                        .filter(call -> call.isOpen && call.size.targets() > 0)
                        .toList()
                : List.of();
        List<ScheduledCall> calls = open.size() > CallSize.MAX_ORDINARY ? open : List.of();
        calls.forEach(queue::remove);
        return calls;
    }

    /** Advances the running burst of PIR lookups, and returns whether to send or wait; empty if the burst has ended. */
    Optional<Step> advance(long now) {
        Burst running = burst.orElseThrow();
        if (now < running.due()) {
            return Optional.of(new Step.Wait(running.due()));
        }
        running.advanceHeadStart();
        if (running.phase() != Burst.Phase.HEAD_START) {
            admitQueued(running);
            running.advance();
        }
        return switch (running.phase()) {
            case HEAD_START, LINGERING -> Optional.of(new Step.Wait(running.due()));
            case SENDING -> Optional.of(new Step.Send(running));
            case ENDED -> Optional.empty();
        };
    }

    /** Starts a burst of PIR lookups for the queued calls if one is due; otherwise returns until when to wait. */
    Step tryStart(long now, long notBefore) {
        Optional<ScheduledCall> first =
                queue.stream().filter(ScheduledCall::wantsBurst).min(Comparator.comparingLong(call -> call.since));
        if (first.isEmpty()) {
            headStartGaps = 0;
            return Step.Wait.UNTIL_CHANGE;
        }
        long start = Math.max(first.get().since + BATCH_WINDOW_MILLIS, Math.max(notBefore, headStartUntil));
        if (now < start) {
            return new Step.Wait(start);
        }
        List<ScheduledCall> calls = queuedAt(first.get().block);
        if (headStartGaps < kind.maxHeadStartGaps && calls.stream().anyMatch(Track::needsHeadStart)) {
            headStartGaps++;
            headStartUntil = now + kind.headStartGap * roundPause;
            return new Step.Wait(headStartUntil);
        }
        headStartGaps = 0;
        Demand demand = Demand.of(calls);
        Burst started = new Burst(first.get().block, demand.shape(), kind.maxLength, roundPause);
        assign(started, calls, demand);
        burst = Optional.of(started);
        return new Step.Send(started);
    }

    /**
     * Whether to delay the first PIR lookups for this call. With its code cached, its first speculative execution finds
     * all its slots; a batch sent earlier would hold only dummies.
     */
    private static boolean needsHeadStart(ScheduledCall call) {
        return call.isExecuting()
                && (call.requiredBurst == RequiredBurst.WITHOUT_CODE
                        || (call.isInPortfolio && call.requiredBurst == RequiredBurst.NONE));
    }

    /**
     * Moves the queued calls into the running burst of lookups if all fit its block and size. Otherwise all wait for
     * the next burst, so that none overtakes another.
     */
    private void admitQueued(Burst running) {
        List<ScheduledCall> calls = queuedAt(running.block());
        List<ScheduledCall> pending =
                queue.stream().filter(ScheduledCall::wantsBurst).toList();
        boolean areAllAtBlock =
                !pending.isEmpty() && pending.stream().allMatch(call -> call.block.equals(running.block()));
        Demand demand = Demand.of(calls);
        if (areAllAtBlock && running.hasRoom(demand)) {
            assign(running, calls, demand);
        }
    }

    private void assign(Burst into, List<ScheduledCall> calls, Demand demand) {
        into.add(calls.stream().filter(call -> call.isOpen).toList(), demand);
        for (ScheduledCall call : calls) {
            call.requiredBurst = RequiredBurst.NONE;
            queue.remove(call);
        }
    }

    private List<ScheduledCall> queuedAt(BlockInfo block) {
        return queue.stream().filter(call -> call.block.equals(block)).toList();
    }

    /** Ends the running burst of lookups and returns it. Its unfinished calls go back to the front of the queue. */
    Burst finish() {
        Burst ended = burst.orElseThrow();
        burst = Optional.empty();
        ended.calls().reversed().forEach(queue::addFirst);
        ended.calls().forEach(this::update);
        return ended;
    }
}
