package org.morphogen.gateway.state;

import java.util.Optional;
import org.morphogen.snapshot.BlockInfo;

/**
 * Decides the timing and size of waves (padded batches of PIR lookups), which is all that the servers see of them. Its
 * only inputs about a call are the request and the kind of state that it is waiting for. The TypeScript provider has
 * the same scheduler; both are tested against burst-traces.json. Times are in milliseconds. Not thread-safe.
 */
final class Schedule {
    /** Maximum number of small waves (batches of PIR lookups) that may go ahead of a bulk read's next wave. */
    private static final int MAX_WAVES_AHEAD = 8;

    private final Listener listener;
    private final Track ordinary;
    private final Track portfolios;
    private BackOff backOff = BackOff.NONE;
    /**
     * Whether a bulk read's burst of lookups has ended during an ordinary burst. The next bulk read waits until that
     * one ends too.
     */
    private boolean hasPortfolioEnded;
    /** The small burst of PIR lookups to which a bulk read is currently yielding the connection. */
    private Optional<Burst> yieldingTo = Optional.empty();

    /** The scheduler's instruction to the sender: wait, or send a wave of PIR lookups. */
    sealed interface Step {
        /** Send nothing until this time, or until a call or the other call queue changes. */
        record Wait(long until) implements Step {
            static final Wait UNTIL_CHANGE = new Wait(Long.MAX_VALUE);
        }

        /** Send this burst's next wave of PIR lookups, then report the result to {@link Burst#recordOutcome}. */
        record Send(Burst burst) implements Step {}
    }

    /** Notified when bursts of PIR lookups start and end. Called synchronously from {@code Schedule.poll}. */
    interface Listener {
        /** Called when a burst of PIR lookups starts while no other is running. */
        default void onBusy() {}

        /** Called when the last running burst of PIR lookups has ended. */
        default void onIdle() {}

        default void onBurstEnded(Burst burst) {}
    }

    /**
     * @param roundPause the PIR client's pause after each round trip, in milliseconds; batches are spaced by multiples
     *     of it
     */
    Schedule(long roundPause, Listener listener) {
        this.listener = listener;
        this.ordinary = new Track(Track.Kind.ORDINARY, roundPause);
        this.portfolios = new Track(Track.Kind.PORTFOLIOS, roundPause);
    }

    private Track trackOf(ScheduledCall call) {
        return call.isInPortfolio ? portfolios : ordinary;
    }

    /** Enqueues a call, or reschedules one that has changed its block or started waiting for a lookup. */
    void update(ScheduledCall call) {
        trackOf(call).update(call);
        for (ScheduledCall one : ordinary.drainPortfolio()) {
            one.isInPortfolio = true;
            portfolios.update(one);
        }
    }

    /**
     * Closes a call. A first-time call still causes its burst of PIR lookups, so that traffic does not reveal cache
     * hits.
     */
    void close(ScheduledCall call) {
        trackOf(call).close(call);
    }

    /**
     * Moves queued calls for "latest" to the new latest block, so that the block they query does not reveal when they
     * arrived.
     */
    void moveLatest(BlockInfo latest) {
        ordinary.moveLatest(latest);
        portfolios.moveLatest(latest);
    }

    int size() {
        return ordinary.size() + portfolios.size();
    }

    boolean isRunning() {
        return ordinary.burst().isPresent() || portfolios.burst().isPresent();
    }

    /**
     * Advances a track (call queue), and returns whether to send lookups or wait. Must not be called while that track
     * has lookups in flight.
     */
    Step poll(Track.Kind kind, long now) {
        Track track = kind == Track.Kind.ORDINARY ? ordinary : portfolios;
        if (track.burst().isPresent()) {
            Optional<Step> step = track.advance(now);
            if (step.isPresent()) {
                return kind == Track.Kind.ORDINARY ? step.get() : yieldToSmallBurst(step.get());
            }
            finish(kind, track.finish(), now);
        }
        return tryStart(kind, track, now);
    }

    /**
     * Delays a bulk read's next wave of PIR lookups so that a small burst gets the bandwidth first. Yields to one burst
     * per wave.
     */
    private Step yieldToSmallBurst(Step step) {
        if (step instanceof Step.Send) {
            yieldingTo = ordinary.burst()
                    .filter(small -> small.shape().isSmall() && small.sent() < MAX_WAVES_AHEAD)
                    .filter(small -> yieldingTo.map(small::equals).orElse(true));
        }
        return yieldingTo.isPresent() && step instanceof Step.Send ? Step.Wait.UNTIL_CHANGE : step;
    }

    private Step tryStart(Track.Kind kind, Track track, long now) {
        Optional<Burst> other = ordinary.burst().or(portfolios::burst);
        // Let the other queue's burst of lookups end first. Endlessly overlapping bursts would pin "latest" forever, or
        // let a malicious server keep corrupting answers without a back-off.
        if ((kind == Track.Kind.PORTFOLIOS && hasPortfolioEnded)
                || other.filter(Burst::hasWrongSeal).isPresent()) {
            return Step.Wait.UNTIL_CHANGE;
        }
        Step step = track.tryStart(now, backOff.until());
        if (step instanceof Step.Send && other.isEmpty()) {
            listener.onBusy();
        }
        return step;
    }

    private void finish(Track.Kind kind, Burst ended, long now) {
        if (ended.hasWrongSeal()) {
            backOff = backOff.next(now);
        }
        hasPortfolioEnded = kind == Track.Kind.PORTFOLIOS && isRunning();
        if (!isRunning()) {
            listener.onIdle();
        }
        listener.onBurstEnded(ended);
    }

    BackOff backOff() {
        return backOff;
    }

    void setBackOff(BackOff other) {
        backOff = other;
    }
}
