package org.morphogen.gateway.state;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import org.morphogen.gateway.state.Schedule.Step;
import org.morphogen.gateway.state.ScheduledCall.Owed;
import org.morphogen.snapshot.BlockInfo;

/** Some of the calls, and their bursts, one at a time. Times are in milliseconds. Not thread-safe. */
final class Track {
    /** Calls that come within this time wait together. */
    private static final long GATHERING = 20;

    private final Kind kind;
    private final long roundPause;
    /** Calls that are in no burst, oldest first. */
    private final SequencedSet<ScheduledCall> outside = new LinkedHashSet<>();

    private Optional<Burst> burst = Optional.empty();
    private int headStartGaps;
    private long headStartUntil = Long.MIN_VALUE;

    /** Portfolios have a track of their own, so that no other call waits for one. */
    enum Kind {
        ORDINARY(64, 2, 16),
        /** Its bursts are shorter, since its waves take long and the latest block stands still meanwhile. */
        PORTFOLIOS(32, 6, 80);

        private final int maxLength;
        /** A burst waits for calls that run ahead in gaps of so many round pauses, and for so many gaps at most. */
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
        return outside.size() + burst.map(running -> running.calls().size()).orElse(0);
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
            call.owed = Owed.BURST_WITH_CODE;
        }
        outside.add(call);
    }

    /** Ends a call. A new one gets its burst all the same. */
    void close(ScheduledCall call) {
        call.setWaiting(false, false, 0, call.since);
        call.isOpen = false;
        burst.ifPresent(running -> running.remove(call));
        if (call.owed == Owed.NOTHING) {
            outside.remove(call);
        }
    }

    void moveLatest(BlockInfo latest) {
        outside.stream().filter(call -> call.namesLatest).forEach(call -> call.block = latest);
    }

    /** Gives up the calls that are in no burst, if together they are a portfolio. A nonce or a balance among them stays. */
    List<ScheduledCall> takePortfolio() {
        List<ScheduledCall> open = outside.size() > CallSize.MAX_ORDINARY
                ? outside.stream()
                        .filter(call -> call.isOpen && call.size.targets() > 0)
                        .toList()
                : List.of();
        List<ScheduledCall> calls = open.size() > CallSize.MAX_ORDINARY ? open : List.of();
        calls.forEach(outside::remove);
        return calls;
    }

    /** Returns the running burst's next step; empty if it is over. */
    Optional<Step> goOn(long now) {
        Burst running = burst.orElseThrow();
        if (now < running.due() || running.givesHeadStart()) {
            return Optional.of(new Step.Wait(running.due()));
        }
        admit(running);
        if (running.goesOn()) {
            return Optional.of(new Step.Send(running));
        }
        return running.lingers() ? Optional.of(new Step.Wait(running.due())) : Optional.empty();
    }

    /** Begins a burst if one is due. */
    Step begin(long now, long notBefore) {
        Optional<ScheduledCall> first =
                outside.stream().filter(ScheduledCall::wantsBurst).min(Comparator.comparingLong(call -> call.since));
        if (first.isEmpty()) {
            headStartGaps = 0;
            return Step.Wait.FOR_A_CHANGE;
        }
        long start = Math.max(first.get().since + GATHERING, Math.max(notBefore, headStartUntil));
        if (now < start) {
            return new Step.Wait(start);
        }
        List<ScheduledCall> calls = at(first.get().block);
        if (headStartGaps < kind.maxHeadStartGaps && calls.stream().anyMatch(Track::needsHeadStart)) {
            headStartGaps++;
            headStartUntil = now + kind.headStartGap * roundPause;
            return new Step.Wait(headStartUntil);
        }
        headStartGaps = 0;
        Demand demand = Demand.of(calls);
        Burst begun = new Burst(first.get().block, demand.shape(), kind.maxLength, roundPause);
        take(begun, calls, demand);
        burst = Optional.of(begun);
        return new Step.Send(begun);
    }

    /** With its code at hand, a call names all its slots in its first run. A wave that left before would be empty. */
    private static boolean needsHeadStart(ScheduledCall call) {
        return call.runs() && (call.owed == Owed.BURST || (call.isOfPortfolio && call.owed == Owed.NOTHING));
    }

    /** Later calls join a burst if all fit its shape. Else they wait for the next, and none overtakes them. */
    private void admit(Burst running) {
        List<ScheduledCall> calls = at(running.block());
        List<ScheduledCall> wanting =
                outside.stream().filter(ScheduledCall::wantsBurst).toList();
        boolean areAllHere =
                !wanting.isEmpty() && wanting.stream().allMatch(call -> call.block.equals(running.block()));
        Demand demand = Demand.of(calls);
        if (areAllHere && running.hasRoom(demand)) {
            take(running, calls, demand);
        }
    }

    private void take(Burst into, List<ScheduledCall> calls, Demand demand) {
        into.add(calls.stream().filter(call -> call.isOpen).toList(), demand);
        for (ScheduledCall call : calls) {
            call.owed = Owed.NOTHING;
            outside.remove(call);
        }
    }

    private List<ScheduledCall> at(BlockInfo block) {
        return outside.stream().filter(call -> call.block.equals(block)).toList();
    }

    /** Ends the running burst, and returns it. Its open calls wait for the next. */
    Burst end() {
        Burst ended = burst.orElseThrow();
        burst = Optional.empty();
        ended.calls().reversed().forEach(outside::addFirst);
        ended.calls().forEach(this::update);
        return ended;
    }
}
