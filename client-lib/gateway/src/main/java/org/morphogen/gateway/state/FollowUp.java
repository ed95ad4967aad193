package org.morphogen.gateway.state;

import java.util.Collection;
import java.util.List;

/**
 * The follow-up wave: one small batch of PIR lookups that follows the first read of many tokens, needed or not. A token
 * that keeps balances in checkpoints reads a second slot only for a holder, so a wave on demand would show the holding.
 * Not thread-safe.
 */
final class FollowUp {
    /** A small burst has a wave to spare for a checkpoint while its calls name no more listed tokens than this. */
    private static final int MAX_TOKENS_WITH_SPARE_WAVE = (Shape.SMALL.minLength - 1) * Shape.SMALL.capacity.slots();

    /** Whether the follow-up is the next wave to be sent. */
    boolean isDue;
    /** The waves reserved by RPC calls that joined later. They come after the follow-up, whenever those calls came. */
    int deferredWaves;

    private final List<ScheduledCall> calls;

    FollowUp(List<ScheduledCall> calls) {
        this.calls = calls;
    }

    /** Returns whether RPC calls that are served in this shape get a follow-up. That follows from their parameters. */
    static boolean isRequired(Collection<ScheduledCall> calls, Shape shape) {
        List<ScheduledCall> reading =
                calls.stream().filter(FollowUp::readsTokens).toList();
        long tokens = reading.stream().mapToLong(call -> call.size.listed()).sum();
        boolean hasSpareWave = shape.isSmall()
                && tokens <= MAX_TOKENS_WITH_SPARE_WAVE
                && reading.stream().noneMatch(call -> call.isInPortfolio);
        return !shape.hasCode() && !reading.isEmpty() && !hasSpareWave;
    }

    boolean hasExecutingCall() {
        return calls.stream().anyMatch(ScheduledCall::isExecuting);
    }

    /** Whether the RPC calls have the state that they first asked for, and one small wave holds what they lack now. */
    boolean suffices() {
        List<ScheduledCall> waiting =
                calls.stream().filter(call -> call.isWaiting).toList();
        return waiting.stream().allMatch(call -> call.rounds > 1 && !call.needsCode) && fitsSmallWave(waiting);
    }

    /**
     * Returns the RPC calls whose few further slots must wait until the other calls have caught up. Otherwise a
     * holder's checkpoint could take the last place in a full wave, and so cause another.
     *
     * @param inBurst the calls that the burst still serves. One that has left it for its code would never catch up
     */
    List<ScheduledCall> postponed(Collection<ScheduledCall> inBurst) {
        List<ScheduledCall> waiting = calls.stream()
                .filter(call -> call.isWaiting && readsTokens(call) && inBurst.contains(call))
                .toList();
        int fewestRounds = waiting.stream().mapToInt(call -> call.rounds).min().orElse(0);
        List<ScheduledCall> further = waiting.stream()
                .filter(call -> call.rounds > fewestRounds && fitsSmallWave(List.of(call)))
                .toList();
        return fitsSmallWave(further) ? further : List.of();
    }

    private static boolean readsTokens(ScheduledCall call) {
        return call.isFirstRun && call.size.listed() > 0;
    }

    private static boolean fitsSmallWave(List<ScheduledCall> calls) {
        return calls.stream().mapToLong(call -> call.roundSize).sum() <= Shape.SMALL.capacity.slots();
    }
}
