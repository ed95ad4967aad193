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
import org.morphogen.gateway.state.ScheduledCall.RequiredBurst;
import org.morphogen.gateway.state.Waves.FilledWave;
import org.morphogen.snapshot.BlockInfo;

/**
 * Sends PIR lookups when RPC calls need state. The lookups travel in a series of padded batches, called a burst.
 * {@code Schedule} decides the timing and size of each burst. Holds private data. Thread-safe.
 */
public final class BurstStream extends WaveStream {
    private static final int MAX_ATTEMPTS = 3;
    /**
     * How long an RPC call may wait for the back-off after a corrupt PIR answer, in milliseconds. If more of the
     * back-off remains, the call fails immediately.
     */
    private static final long MAX_AWAITED_BACK_OFF = 8_000;

    private final Waves waves;
    private final ChainHead head;
    private final StateDiffFollower stateDiffs;
    private final PublicContracts contracts;
    private final Schedule schedule;
    private final WrongAnswers wrongAnswers = new WrongAnswers();
    private final Condition changed = lock.newCondition();
    private int replica = new SecureRandom().nextInt();
    private long answeredAt = Long.MIN_VALUE;
    /** Why the last wave was not answered, which names the party; empty if it was. */
    private String refusal = "";
    /** The queues of RPC calls whose sender threads have not yet seen the latest change to the PIR schedule. */
    private final Set<Track.Kind> tracksToPoll = EnumSet.noneOf(Track.Kind.class);

    BurstStream(
            Waves waves,
            ChainHead head,
            StateDiffFollower stateDiffs,
            PublicContracts contracts,
            StateCache cache,
            Duration roundPause,
            LongSupplier clock) {
        super(cache, clock);
        this.waves = waves;
        this.head = head;
        this.stateDiffs = stateDiffs;
        this.contracts = contracts;
        this.schedule = new Schedule(Math.max(1, roundPause.toMillis()), new Schedule.Listener() {
            @Override
            public void onBusy() {
                head.hold();
                head.tags().hold();
            }

            @Override
            public void onIdle() {
                head.release();
                head.tags().release();
            }

            @Override
            public void onBurstGrown() {
                onChanged();
            }

            @Override
            public void onBurstEnded(Burst burst) {
                // Call change() only to wake both threads that send PIR batches: one thread may be waiting for the
                // other to finish.
                change(() -> {});
                if (burst.hasWrongSeal()) {
                    // Switch server replicas only now that the whole series of PIR batches is over. Switching right
                    // after a checksum failure would tell a malicious server which batch had read the corrupted
                    // database row.
                    replica++;
                    serveAll();
                }
            }
        });
    }

    @Override
    void prepare(BlockInfo block) throws InterruptedException {
        // During a burst, downloading an old block's state diffs would show when the call before this one was answered.
        stateDiffs.follow(head.last()
                .filter(last -> block.number() < last.number() && isRunning())
                .orElse(block));
        contracts.update();
    }

    @Override
    int maxAttempts() {
        return MAX_ATTEMPTS;
    }

    @Override
    void onChanged() {
        tracksToPoll.addAll(EnumSet.allOf(Track.Kind.class));
        changed.signalAll();
    }

    @Override
    void onAdded(ScheduledCall call) {
        // The limit on open RPC calls does not bound the schedule's size. A call answered from the cache can stay in
        // the schedule, waiting for the dummy PIR lookups that hide the cache hit from the servers.
        if (schedule.size() >= MAX_CALLS) {
            throw tooManyReads();
        }
        Optional<RuntimeException> backOff = backOffError();
        if (call.requiredBurst != RequiredBurst.NONE && backOff.isPresent()) {
            throw backOff.get();
        }
        schedule.update(call);
    }

    @Override
    void onRemoved(ScheduledCall call) {
        schedule.close(call);
    }

    @Override
    Optional<RuntimeException> failureOf(PendingRead read, long now) {
        boolean isSilent = now > Math.max(read.waitingSince, answeredAt) + MAX_SILENCE;
        return isSilent || now > read.waitingSince + MAX_WAIT
                ? Optional.of(RpcError.overdue((TIMEOUT_MESSAGE + " " + refusal).strip()))
                : backOffError().or(waves::outage);
    }

    @Override
    void update(PendingRead read, long now) {
        if (read.isWaiting() && !read.call.isWaiting) {
            read.call.beginRound(read.needs.size());
        }
        read.call.setWaiting(read.isWaiting(), read.isWaiting() && read.needsCode(cache), listedNeeds(read), now);
        schedule.update(read.call);
    }

    /**
     * Counts the accounts, slots and bytecodes that an RPC request still needs from well-known contracts, such as
     * popular tokens. A high count makes the scheduler choose PIR batches with room for many slots but few accounts.
     * Such batches are a poor fit for account proofs, so a request for Merkle proofs counts only its slots.
     */
    private int listedNeeds(PendingRead read) {
        return (int) read.needs.stream()
                .filter(leaf -> contracts.isLoaded() && contracts.has(leaf.account()))
                .filter(leaf -> !read.withProofs || leaf.kind() == Leaf.Kind.SLOT)
                .count();
    }

    /**
     * PIR lookups pause after a corrupt answer. Returns an error if the remaining pause is too long for an RPC call to
     * wait.
     */
    private Optional<RuntimeException> backOffError() {
        long left = schedule.backOff().until() - clock.getAsLong();
        return left > MAX_AWAITED_BACK_OFF
                ? Optional.of(RpcError.failed(WrongAnswers.wrongSeal(left)))
                : Optional.empty();
    }

    /**
     * Sends a batch of PIR lookups if one is due. If none is due, waits for the next send time or a schedule change.
     * One thread calls this method in a loop. Bulk reads, such as token balance scans, are left to
     * {@link #sendNextPortfolioWave}.
     */
    public void sendNextWave() throws InterruptedException {
        sendNextWave(Track.Kind.ORDINARY);
    }

    /**
     * Like {@link #sendNextWave()}, but sends the PIR lookups for bulk reads, such as token balance scans. Runs on its
     * own thread.
     */
    public void sendNextPortfolioWave() throws InterruptedException {
        sendNextWave(Track.Kind.PORTFOLIOS);
    }

    /**
     * Sends one wave (batch of PIR lookups) if any is due. Returns when to call again, in milliseconds since startup;
     * empty if nothing is scheduled.
     */
    public OptionalLong sendDueWaves() throws InterruptedException {
        OptionalLong ordinary = sendDueWave(Track.Kind.ORDINARY);
        if (ordinary.isPresent() && ordinary.getAsLong() <= clock.getAsLong()) {
            return ordinary;
        }
        OptionalLong portfolios = sendDueWave(Track.Kind.PORTFOLIOS);
        if (locked(() -> tracksToPoll.contains(Track.Kind.ORDINARY))) {
            return OptionalLong.of(clock.getAsLong());
        }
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
            for (long nanos = TimeUnit.MILLISECONDS.toNanos(wait); nanos > 0 && !tracksToPoll.contains(track); ) {
                nanos = changed.awaitNanos(nanos);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Sends a batch of PIR lookups if one is due for {@code track}, a queue of RPC calls. Returns when to poll again;
     * empty if nothing is scheduled.
     */
    private OptionalLong sendDueWave(Track.Kind track) throws InterruptedException {
        Schedule.Step step = locked(() -> {
            tracksToPoll.remove(track);
            return schedule.poll(track, clock.getAsLong());
        });
        return switch (step) {
            case Schedule.Step.Wait(long until) ->
                until == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(until);
            case Schedule.Step.Send(Burst burst) -> {
                if (locked(burst::needsStorageRoots)) {
                    loadStorageRoots(burst);
                } else {
                    send(burst);
                }
                yield OptionalLong.of(clock.getAsLong());
            }
        };
    }

    private void loadStorageRoots(Burst burst) throws InterruptedException {
        boolean wasFetched = contracts.loadStorageRoots(burst.block());
        change(() -> burst.recordStorageRoots(wasFetched, clock.getAsLong()));
        serveAll();
    }

    private FilledWave fill(Burst burst) {
        return waves.fill(
                waves.filler(burst.nextShape().capacity, burst.block(), Set.of()),
                burst.nextCalls().stream().map(this::readOf).filter(read -> read.block.equals(burst.block())),
                // Do not prefetch if the PIR batch has room for bytecode. Such a batch serves the first call to a
                // contract, and prefetches would fill the room that this call leaves. From the lookups saved later, the
                // servers could infer how much state the call read.
                !burst.shape().hasCode(),
                replica);
    }

    private void send(Burst burst) throws InterruptedException {
        try {
            FilledWave filled = locked(() -> fill(burst));
            ProvenWave proven = waves.send(burst.block(), filled.wave());
            long now = clock.getAsLong();
            change(() -> onAnswered(burst, filled, proven, now));
        } catch (MorphogenException e) {
            if (!PrivateState.isBlockUnavailable(e) || !tryMoveToLatest(burst, e)) {
                change(() -> onRefused(burst, e));
            }
        } catch (RuntimeException e) {
            MorphogenException why = Waves.internal(e);
            change(() -> onRefused(burst, why));
        }
        serveAll();
    }

    private void onAnswered(Burst burst, FilledWave filled, ProvenWave proven, long now) {
        answeredAt = now;
        refusal = "";
        Burst.Outcome outcome = Burst.Outcome.of(proven);
        burst.recordOutcome(outcome, now);
        if (outcome == Burst.Outcome.WRONG_SEAL) {
            fail(burst, FailureReason.PARTY_MISBEHAVES.because(WrongAnswers.wrongSeal(0)));
        }
        if (!burst.hasWrongSeal()) {
            wrongAnswers.forgetWrongSeal();
            waves.cacheResults(filled, proven);
        }
        wrongAnswers.note(outcome, now);
    }

    /**
     * Restarts a burst (series of PIR batches) at the latest block, after a server reported the burst's block as
     * reorged out or too old. Returns false if the block headers do not confirm the server's report, or if the restart
     * limit is reached.
     */
    private boolean tryMoveToLatest(Burst burst, MorphogenException why) throws InterruptedException {
        Optional<Head> target = head.replacementOf(burst.block()).filter(next -> burst.mayMoveTo(next.latest()));
        if (target.isEmpty()) {
            return false;
        }
        BlockInfo latest = target.get().latest();
        // Fetch the new block's state diffs before PIR lookups resume. If lookups resumed first, a server could delay a
        // diff to cause cache misses. The extra lookups would tell that server that an RPC call was still open.
        stateDiffs.follow(latest);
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

    private void onRefused(Burst burst, MorphogenException why) {
        refusal = String.valueOf(why.getMessage());
        burst.recordOutcome(Burst.Outcome.REFUSED, clock.getAsLong());
        if (burst.hasExhaustedRetries()) {
            // Make a "block unavailable" error non-retryable: an automatic retry would show the PIR server that an RPC
            // call still lacked state.
            boolean isRetried = PrivateState.isBlockUnavailable(why);
            fail(burst, isRetried ? FailureReason.UNAVAILABLE.because(String.valueOf(why.getMessage())) : why);
        }
    }

    /** Records an error on every RPC call in a series of PIR batches. A call throws the error on a cache miss. */
    private void fail(Burst burst, MorphogenException why) {
        burst.calls().forEach(call -> readOf(call).fail(PendingRead.Origin.WAVE, why));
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
