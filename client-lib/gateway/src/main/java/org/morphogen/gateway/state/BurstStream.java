package org.morphogen.gateway.state;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.head.ChainHead;
import org.morphogen.gateway.head.Head;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.gateway.state.ScheduledCall.Owed;
import org.morphogen.gateway.state.Waves.Filled;
import org.morphogen.snapshot.BlockInfo;

/** Sends the bursts that the schedule calls for. Secret; thread-safe. */
public final class BurstStream extends WaveStream {
    private static final int MAX_ATTEMPTS = 3;
    /** Calls wait through a back-off up to this length. */
    private static final long MAX_AWAITED_BACK_OFF = 8_000;

    private final Waves waves;
    private final ChainHead head;
    private final ListFollower lists;
    private final PublicContracts contracts;
    private final Schedule schedule;
    private final WrongAnswers wrongAnswers = new WrongAnswers();
    private final Condition changed = lock.newCondition();
    private int replica = new SecureRandom().nextInt();
    private long answeredAt = Long.MIN_VALUE;
    /** The tracks whose threads must look at the schedule again. */
    private final Set<Track.Kind> unseen = EnumSet.noneOf(Track.Kind.class);

    BurstStream(
            Waves waves,
            ChainHead head,
            ListFollower lists,
            PublicContracts contracts,
            StateCache cache,
            Duration roundPause,
            LongSupplier clock) {
        super(cache, clock);
        this.waves = waves;
        this.head = head;
        this.lists = lists;
        this.contracts = contracts;
        this.schedule = new Schedule(Math.max(1, roundPause.toMillis()), new Schedule.Listener() {
            @Override
            public void busy() {
                head.hold();
            }

            @Override
            public void idle() {
                head.release();
            }

            @Override
            public void ended(Burst burst) {
                // The other track may have waited for that.
                change(() -> {});
                if (burst.isDamaged()) {
                    // Only now: within a burst, a change would tell a liar after each wave whether its guess was right.
                    replica++;
                    serveAll();
                }
            }
        });
    }

    @Override
    void prepare(BlockInfo block) throws InterruptedException {
        lists.follow(block);
        contracts.update();
    }

    @Override
    int maxAttempts() {
        return MAX_ATTEMPTS;
    }

    @Override
    void changed() {
        unseen.addAll(EnumSet.allOf(Track.Kind.class));
        changed.signalAll();
    }

    @Override
    void added(ScheduledCall call) {
        // The schedule also has the closed calls that still get their burst.
        if (schedule.size() >= MAX_CALLS) {
            throw tooMany();
        }
        Optional<RuntimeException> backOff = longBackOff();
        if (call.owed != Owed.NOTHING && backOff.isPresent()) {
            throw backOff.get();
        }
        schedule.update(call);
    }

    @Override
    void removed(ScheduledCall call) {
        schedule.close(call);
    }

    @Override
    Optional<RuntimeException> obstacle(PendingRead read, long now) {
        boolean isSilent = now > Math.max(read.waitingSince, answeredAt) + MAX_SILENCE;
        return isSilent || now > read.waitingSince + MAX_WAIT
                ? Optional.of(RpcError.failed(NOT_IN_TIME))
                : longBackOff();
    }

    @Override
    void update(PendingRead read, long now) {
        read.call.setWaiting(read.waits(), read.waits() && read.needsCode(cache), listedNeeds(read), now);
        schedule.update(read.call);
    }

    /** An account whose proof is wanted takes a place for accounts, of which no shape has many. */
    private int listedNeeds(PendingRead read) {
        return (int) read.needs.stream()
                .filter(leaf -> contracts.isInForce() && contracts.has(leaf.account()))
                .filter(leaf -> !read.withProofs || leaf.kind() == Leaf.Kind.SLOT)
                .count();
    }

    /** Returns the back-off as a failure, if calls do not wait through it. */
    private Optional<RuntimeException> longBackOff() {
        long left = schedule.backOff().until() - clock.getAsLong();
        return left > MAX_AWAITED_BACK_OFF
                ? Optional.of(RpcError.failed(WrongAnswers.wrongSeal(left)))
                : Optional.empty();
    }

    /** Sends a wave if one is due, or else waits until one may be. One thread calls this, again and again. */
    public void sendNextWave() throws InterruptedException {
        sendNextWave(Track.Kind.ORDINARY);
    }

    /** Does the same for portfolios, on another thread. */
    public void sendNextPortfolioWave() throws InterruptedException {
        sendNextWave(Track.Kind.PORTFOLIOS);
    }

    /** Sends the waves that are due. Returns when the next may be, in milliseconds since the start; empty if none is wanted. */
    public OptionalLong sendDueWaves() throws InterruptedException {
        OptionalLong ordinary = sendDueWave(Track.Kind.ORDINARY);
        OptionalLong portfolios = sendDueWave(Track.Kind.PORTFOLIOS);
        return Stream.of(ordinary, portfolios)
                .flatMapToLong(OptionalLong::stream)
                .min();
    }

    private void sendNextWave(Track.Kind track) throws InterruptedException {
        long wait = sendDueWave(track).stream()
                .map(due -> due - clock.getAsLong())
                .findFirst()
                .orElse(MAX_SILENCE);
        lock.lock();
        try {
            for (long nanos = TimeUnit.MILLISECONDS.toNanos(wait); nanos > 0 && !unseen.contains(track); ) {
                nanos = changed.awaitNanos(nanos);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Sends a wave if one is due. Returns when the next one may be; empty if no call wants one. */
    private OptionalLong sendDueWave(Track.Kind track) throws InterruptedException {
        Schedule.Step step = locked(() -> {
            unseen.remove(track);
            return schedule.next(track, clock.getAsLong());
        });
        return switch (step) {
            case Schedule.Step.Wait(long until) ->
                until == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(until);
            case Schedule.Step.Send(Burst burst) -> {
                if (locked(burst::lacksList)) {
                    readList(burst);
                } else {
                    send(burst);
                }
                yield OptionalLong.of(clock.getAsLong());
            }
        };
    }

    private void readList(Burst burst) throws InterruptedException {
        boolean wasRead = contracts.readRoots(burst.block());
        change(() -> burst.gotList(wasRead, clock.getAsLong()));
        serveAll();
    }

    private Filled fill(Burst burst) {
        return waves.fill(
                waves.filler(burst.shape().places, burst.block(), Set.of()),
                readsOf(burst).filter(read -> read.block.equals(burst.block())),
                // Behind a new call, how many leaves are prefetched would tell how much that call has read.
                !burst.shape().hasCode(),
                replica);
    }

    private Stream<PendingRead> readsOf(Burst burst) {
        return burst.calls().stream().map(this::readOf);
    }

    private void send(Burst burst) throws InterruptedException {
        try {
            Filled filled = locked(() -> fill(burst));
            ProvenWave proven = waves.send(burst.block(), filled.wave());
            long now = clock.getAsLong();
            change(() -> answered(burst, filled, proven, now));
        } catch (MorphogenException e) {
            if (!PrivateState.hasLeftBlock(e) || !move(burst, e)) {
                change(() -> refused(burst, e));
            }
        } catch (RuntimeException e) {
            MorphogenException why = Waves.internal(e);
            change(() -> refused(burst, why));
        }
        serveAll();
    }

    private void answered(Burst burst, Filled filled, ProvenWave proven, long now) {
        answeredAt = now;
        Burst.Outcome outcome = Burst.Outcome.of(proven);
        burst.returned(outcome, now);
        if (outcome == Burst.Outcome.WRONG_SEAL) {
            fail(burst, FailureReason.PARTY_MISBEHAVES.because(WrongAnswers.wrongSeal(0)));
        }
        if (!burst.isDamaged()) {
            wrongAnswers.forgetWrongSeal();
            waves.keep(filled, proven);
        }
        wrongAnswers.note(outcome, now);
    }

    /** Repeats a burst at the latest block, because its own is gone. Returns false if it may not. */
    private boolean move(Burst burst, MorphogenException why) throws InterruptedException {
        Optional<Head> target = head.replacementOf(burst.block()).filter(next -> burst.mayMoveTo(next.latest()));
        if (target.isEmpty()) {
            return false;
        }
        BlockInfo latest = target.get().latest();
        // First: a party that delayed a list while the burst went on would see by its growth whether a call was still
        // open.
        lists.follow(latest);
        change(() -> {
            head.hold(target.get());
            burst.moveTo(latest, clock.getAsLong());
            schedule.moveLatest(latest);
            fail(burst, why);
            reads().filter(read -> !read.block.equals(read.call.block))
                    .forEach(read -> read.fail(PendingRead.Origin.WAVE, why));
        });
        return true;
    }

    private void refused(Burst burst, MorphogenException why) {
        burst.returned(Burst.Outcome.REFUSED, clock.getAsLong());
        if (burst.hasGivenUp()) {
            // A reason that is retried in silence would show a party whether a call still waited.
            boolean isRetried = PrivateState.hasLeftBlock(why);
            fail(burst, isRetried ? FailureReason.UNAVAILABLE.because(String.valueOf(why.getMessage())) : why);
        }
    }

    /** Fails all calls of a burst alike, as soon as they need a lookup. */
    private void fail(Burst burst, MorphogenException why) {
        readsOf(burst).forEach(read -> read.fail(PendingRead.Origin.WAVE, why));
    }

    @Override
    boolean isRunning() {
        return locked(schedule::isRunning);
    }

    BackOff backOff() {
        return locked(schedule::backOff);
    }

    void setBackOff(BackOff backOff) {
        change(() -> {
            schedule.setBackOff(backOff);
            wrongAnswers.forgetWrongSeal();
        });
    }

    @Override
    Optional<String> problem() {
        return locked(() -> wrongAnswers.problem(schedule.backOff(), clock.getAsLong()));
    }
}
