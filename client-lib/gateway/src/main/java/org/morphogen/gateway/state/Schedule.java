package org.morphogen.gateway.state;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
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

    private final long roundPause;
    private final Listener listener;
    /** Calls that are in no burst, oldest first. */
    private final SequencedSet<ScheduledCall> outside = new LinkedHashSet<>();

    private Optional<Burst> burst = Optional.empty();
    private BackOff backOff = BackOff.NONE;

    /** What to do next. */
    sealed interface Step {
        /** Nothing until this time, or until a call changes. */
        record Wait(long until) implements Step {}

        /** Send this burst's next wave, and report what came of it. */
        record Send(Burst burst) implements Step {}
    }

    /** Hears of bursts, from within {@link #next}. */
    interface Listener {
        default void began() {}

        default void ended(Burst burst) {}
    }

    /** @param roundPause the client's; the time between two waves is a multiple of it */
    Schedule(long roundPause, Listener listener) {
        this.roundPause = roundPause;
        this.listener = listener;
    }

    /** Adds a call, or tells that it has changed its block or begun to wait. */
    void update(ScheduledCall call) {
        if (burst.isPresent() && burst.get().calls().contains(call)) {
            if (burst.get().serves(call)) {
                return;
            }
            burst.get().remove(call);
        }
        // A known call that lacks code gets the burst of a new one, or its length would tell how deep the code lay.
        if (call.needsCode) {
            call.owesBurst = true;
        }
        outside.add(call);
    }

    /** Ends a call. A new one gets its burst all the same. */
    void close(ScheduledCall call) {
        call.waits = false;
        call.isOpen = false;
        burst.ifPresent(running -> running.remove(call));
        if (!call.owesBurst) {
            outside.remove(call);
        }
    }

    /** Moves the calls for the latest block that wait for a later burst, so that its block does not tell when they came. */
    void moveLatest(BlockInfo latest) {
        outside.stream().filter(call -> call.namesLatest).forEach(call -> call.block = latest);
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
        long start = first.map(call -> Math.max(call.since + GATHERING, backOff.until()))
                .orElse(Long.MAX_VALUE);
        if (now < start) {
            return new Step.Wait(start);
        }
        BlockInfo block = first.orElseThrow().block;
        List<ScheduledCall> calls = at(block);
        Burst begun = new Burst(block, Burst.Shape.of(areMany(calls), areNew(calls)), roundPause);
        take(begun, calls);
        burst = Optional.of(begun);
        listener.began();
        return new Step.Send(begun);
    }

    /** Later calls join a burst if all fit its shape. Else they wait for the next, and none overtakes them. */
    private void admit(Burst running) {
        List<ScheduledCall> calls = at(running.block());
        List<ScheduledCall> wanting =
                outside.stream().filter(ScheduledCall::wantsBurst).toList();
        boolean areAllHere =
                !wanting.isEmpty() && wanting.stream().allMatch(call -> call.block.equals(running.block()));
        if (areAllHere && running.hasRoom(areMany(calls), areNew(calls))) {
            take(running, calls);
        }
    }

    private void take(Burst into, List<ScheduledCall> calls) {
        into.add(calls.stream().filter(call -> call.isOpen).toList(), areNew(calls));
        for (ScheduledCall call : calls) {
            call.owesBurst = false;
            outside.remove(call);
        }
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
        ended.calls().reversed().forEach(outside::addFirst);
        ended.calls().forEach(this::update);
        if (ended.isDamaged()) {
            backOff = backOff.next(now);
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
