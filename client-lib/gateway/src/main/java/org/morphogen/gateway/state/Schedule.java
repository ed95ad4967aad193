package org.morphogen.gateway.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.morphogen.snapshot.BlockInfo;

/**
 * Decides when waves leave, and in which shape: all that the parties see. It knows of calls only what the user has asked, and
 * whether they still wait. The provider has the same; proto/src/test/resources has traces for both. Times are in
 * milliseconds. Not thread-safe.
 */
final class Schedule {
    /** Calls that come within this time wait together. */
    private static final long GATHERING = 20;

    private static final int MAX_SMALL_CALLS = 8;
    private static final int MAX_SMALL_BYTES = 1024;
    private static final long FIRST_PAUSE = 1000;
    private static final long LONGEST_PAUSE = 3_600_000;
    private static final long CLEAN_DAY = 86_400_000;

    private final long roundPause;
    /** Calls that are in no burst, oldest first. */
    private final List<ScheduledCall> outside = new ArrayList<>();

    private Optional<Burst> burst = Optional.empty();
    private long pause;
    private long pausedUntil = Long.MIN_VALUE;

    /** What to do next. */
    sealed interface Step {
        /** Nothing until this time, or until a call changes. */
        record Wait(long until) implements Step {}

        /** Send this burst's next wave, and report what came of it. */
        record Send(Burst burst) implements Step {}
    }

    /** @param roundPause the client's; the time between two waves is a multiple of it */
    Schedule(long roundPause) {
        this.roundPause = roundPause;
    }

    /** Adds a call, or tells that it has changed its block or begun to wait. */
    void update(ScheduledCall call) {
        burst.filter(running -> !running.serves(call)).ifPresent(running -> running.remove(call));
        if (burst.filter(running -> running.calls().contains(call)).isEmpty()) {
            call.owesBurst |= call.needsCode;
            if (!outside.contains(call)) {
                outside.add(call);
            }
        }
    }

    /** Ends a call. A new one gets its burst all the same. */
    void close(ScheduledCall call) {
        call.waits = false;
        burst.ifPresent(running -> running.remove(call));
        call.isOpen = false;
        outside.removeIf(one -> !one.isOpen && !one.owesBurst);
    }

    int size() {
        return outside.size() + burst.map(running -> running.calls().size()).orElse(0);
    }

    boolean isRunning() {
        return burst.isPresent();
    }

    Step next(long now) {
        if (burst.isEmpty()) {
            return begin(now);
        }
        Burst running = burst.get();
        if (now < running.due()) {
            return new Step.Wait(running.due());
        }
        admit(running);
        if (running.goesOn()) {
            return new Step.Send(running);
        }
        if (running.lingers()) {
            return new Step.Wait(running.due());
        }
        end(running, now);
        return begin(now);
    }

    private Step begin(long now) {
        Optional<ScheduledCall> first =
                outside.stream().filter(ScheduledCall::wantsBurst).min(Comparator.comparingLong(call -> call.since));
        long start =
                first.map(call -> Math.max(call.since + GATHERING, pausedUntil)).orElse(Long.MAX_VALUE);
        if (now < start) {
            return new Step.Wait(start);
        }
        BlockInfo block = first.orElseThrow().block;
        List<ScheduledCall> calls = at(block);
        Burst begun = new Burst(block, Burst.Shape.of(areMany(calls), areNew(calls)), roundPause);
        take(begun, calls);
        burst = Optional.of(begun);
        return new Step.Send(begun);
    }

    /** Later calls join a burst if all fit its shape. Else they wait for the next, and none overtakes them. */
    private void admit(Burst running) {
        List<ScheduledCall> calls = at(running.block());
        List<ScheduledCall> wanting = outside.stream().filter(ScheduledCall::wantsBurst).toList();
        if (!wanting.isEmpty() && calls.containsAll(wanting) && running.hasRoom(areMany(calls), areNew(calls))) {
            take(running, calls);
        }
    }

    private void take(Burst into, List<ScheduledCall> calls) {
        into.add(calls.stream().filter(call -> call.isOpen).toList(), areNew(calls));
        calls.forEach(call -> call.owesBurst = false);
        outside.removeAll(calls);
    }

    private List<ScheduledCall> at(BlockInfo block) {
        return outside.stream().filter(call -> call.block.equals(block)).toList();
    }

    private static boolean areMany(List<ScheduledCall> calls) {
        return calls.size() > MAX_SMALL_CALLS
                || calls.stream().mapToLong(call -> call.dataBytes).sum() > MAX_SMALL_BYTES;
    }

    private static boolean areNew(List<ScheduledCall> calls) {
        return calls.stream().anyMatch(call -> call.owesBurst);
    }

    private void end(Burst ended, long now) {
        burst = Optional.empty();
        outside.addAll(0, ended.calls());
        ended.calls().forEach(this::update);
        if (ended.isDamaged()) {
            pause = pause == 0 || now - pausedUntil > CLEAN_DAY ? FIRST_PAUSE : Math.min(2 * pause, LONGEST_PAUSE);
            pausedUntil = now + pause;
        }
    }

    /** Returns when the next burst may begin after a wrong seal. */
    long pausedUntil() {
        return pausedUntil;
    }

    /** Ends the pause, because the user says so. */
    void resume() {
        pause = 0;
        pausedUntil = Long.MIN_VALUE;
    }
}
