package org.morphogen.gateway.state;

import java.util.Optional;
import org.morphogen.snapshot.BlockInfo;

/**
 * Decides when waves leave, and in which shape: all that the parties see. It knows of calls only what the user has asked, and
 * what kind of leaves they still wait for. The provider has the same; proto/src/test/resources has traces for both. Times are in
 * milliseconds. Not thread-safe.
 */
final class Schedule {
    /** A portfolio's next wave waits for so many waves of a small burst. */
    private static final int MAX_WAVES_AHEAD = 8;

    private final Listener listener;
    private final Track ordinary;
    private final Track portfolios;
    private BackOff backOff = BackOff.NONE;
    /** Whether a portfolio's burst has ended since no burst last ran. */
    private boolean hasPortfolioEnded;
    /** The small burst for which the portfolio's next wave has waited. */
    private Optional<Burst> ahead = Optional.empty();

    /** What to do next. */
    sealed interface Step {
        /** Nothing until this time, or until a call or the other track changes. */
        record Wait(long until) implements Step {
            static final Wait FOR_A_CHANGE = new Wait(Long.MAX_VALUE);
        }

        /** Send this burst's next wave, and report what came of it. */
        record Send(Burst burst) implements Step {}
    }

    /** Hears of bursts, from within {@link #next}. */
    interface Listener {
        /** A burst has begun while none ran. */
        default void busy() {}

        /** The last running burst has ended. */
        default void idle() {}

        default void ended(Burst burst) {}
    }

    /** @param roundPause the client's; the time between two waves is a multiple of it */
    Schedule(long roundPause, Listener listener) {
        this.listener = listener;
        this.ordinary = new Track(Track.Kind.ORDINARY, roundPause);
        this.portfolios = new Track(Track.Kind.PORTFOLIOS, roundPause);
    }

    private Track trackOf(ScheduledCall call) {
        return call.isOfPortfolio ? portfolios : ordinary;
    }

    /** Adds a call, or tells that it has changed its block or begun to wait. */
    void update(ScheduledCall call) {
        trackOf(call).update(call);
        for (ScheduledCall one : ordinary.takePortfolio()) {
            one.isOfPortfolio = true;
            portfolios.update(one);
        }
    }

    /** Ends a call. A new one gets its burst all the same. */
    void close(ScheduledCall call) {
        trackOf(call).close(call);
    }

    /** Moves the calls for the latest block that wait for a later burst, so that its block does not tell when they came. */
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

    /** Returns the next step of a track. Do not ask while a wave of that track is on its way. */
    Step next(Track.Kind kind, long now) {
        Track track = kind == Track.Kind.ORDINARY ? ordinary : portfolios;
        if (track.burst().isPresent()) {
            Optional<Step> step = track.goOn(now);
            if (step.isPresent()) {
                return kind == Track.Kind.ORDINARY ? step.get() : behindSmallBurst(step.get());
            }
            end(kind, track.end(), now);
        }
        return begin(kind, track, now);
    }

    /** Lets one small burst have the line between two waves of a portfolio. */
    private Step behindSmallBurst(Step step) {
        if (step instanceof Step.Send) {
            ahead = ordinary.burst()
                    .filter(small -> small.shape().isSmall() && small.sent() < MAX_WAVES_AHEAD)
                    .filter(small -> ahead.map(small::equals).orElse(true));
        }
        return ahead.isPresent() && step instanceof Step.Send ? Step.Wait.FOR_A_CHANGE : step;
    }

    private Step begin(Track.Kind kind, Track track, long now) {
        Optional<Burst> other = ordinary.burst().or(portfolios::burst);
        // Bursts that overlapped without end would hold the latest block for ever, or give a liar guesses without a
        // back-off.
        if ((kind == Track.Kind.PORTFOLIOS && hasPortfolioEnded)
                || other.filter(Burst::isDamaged).isPresent()) {
            return Step.Wait.FOR_A_CHANGE;
        }
        Step step = track.begin(now, backOff.until());
        if (step instanceof Step.Send && other.isEmpty()) {
            listener.busy();
        }
        return step;
    }

    private void end(Track.Kind kind, Burst ended, long now) {
        if (ended.isDamaged()) {
            backOff = backOff.next(now);
        }
        hasPortfolioEnded = kind == Track.Kind.PORTFOLIOS && isRunning();
        if (!isRunning()) {
            listener.idle();
        }
        listener.ended(ended);
    }

    BackOff backOff() {
        return backOff;
    }

    void setBackOff(BackOff other) {
        backOff = other;
    }
}
