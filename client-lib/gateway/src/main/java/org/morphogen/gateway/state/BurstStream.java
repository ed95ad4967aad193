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
 * Sends PIR lookups when RPC calls need state, in bursts (series of padded batches). {@code Schedule} decides their
 * timing and size. Holds private data. Thread-safe.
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
    /**
     * The tracks (queues of RPC calls) whose sender threads must poll the PIR schedule again because it has changed.
     */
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
            }

            @Override
            public void onIdle() {
                head.release();
            }

            @Override
            public void onBurstEnded(Burst burst) {
                // The empty change wakes both threads that send PIR batches: one may be waiting for the other to
                // finish.
                change(() -> {});
                if (burst.hasWrongSeal()) {
                    // Switch server replicas only now that the whole series of PIR batches is over. Switching right
                    // after a checksum failure would tell a malicious server which batch had read the row that it
                    // corrupted.
                    replica++;
                    serveAll();
                }
            }
        });
    }

    @Override
    void prepare(BlockInfo block) throws InterruptedException {
        stateDiffs.follow(block);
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
        // Limiting open RPC calls is not enough: the schedule also keeps finished ones until the dummy PIR lookups that
        // hide their cache hits are scheduled.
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
                ? Optional.of(RpcError.failed(TIMEOUT_MESSAGE))
                : backOffError();
    }

    @Override
    void update(PendingRead read, long now) {
        read.call.setWaiting(read.isWaiting(), read.isWaiting() && read.needsCode(cache), listedNeeds(read), now);
        schedule.update(read.call);
    }

    /**
     * Counts the accounts, slots and code that an RPC request still needs from listed contracts (well-known ones,
     * preloaded without PIR). A high count selects PIR batches with room for many slots but few accounts. So if the
     * request needs Merkle proofs, which take a PIR lookup per account, only slots count.
     */
    private int listedNeeds(PendingRead read) {
        return (int) read.needs.stream()
                .filter(leaf -> contracts.isLoaded() && contracts.has(leaf.account()))
                .filter(leaf -> !read.withProofs || leaf.kind() == Leaf.Kind.SLOT)
                .count();
    }

    /** Returns the error for RPC calls if the back-off after a corrupt PIR answer has too long left to wait out. */
    private Optional<RuntimeException> backOffError() {
        long left = schedule.backOff().until() - clock.getAsLong();
        return left > MAX_AWAITED_BACK_OFF
                ? Optional.of(RpcError.failed(WrongAnswers.wrongSeal(left)))
                : Optional.empty();
    }

    /**
     * Sends the next wave (batch of PIR lookups) if it is due, or else blocks until it may be. Serves all RPC calls
     * except those of {@link #sendNextPortfolioWave}. One thread calls this in a loop.
     */
    public void sendNextWave() throws InterruptedException {
        sendNextWave(Track.Kind.ORDINARY);
    }

    /**
     * Like {@link #sendNextWave()}, but sends the PIR lookups of portfolios (RPC requests for many token balances or
     * the like). Runs on its own thread.
     */
    public void sendNextPortfolioWave() throws InterruptedException {
        sendNextWave(Track.Kind.PORTFOLIOS);
    }

    /**
     * Sends the waves (batches of PIR lookups) that are due. Returns when to call again, in milliseconds since startup;
     * empty if nothing is scheduled.
     */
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
            for (long nanos = TimeUnit.MILLISECONDS.toNanos(wait); nanos > 0 && !tracksToPoll.contains(track); ) {
                nanos = changed.awaitNanos(nanos);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Sends the next batch of PIR lookups for a track (queue of RPC calls) if it is due. Returns when to poll again;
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
                waves.filler(burst.shape().capacity, burst.block(), Set.of()),
                readsOf(burst).filter(read -> read.block.equals(burst.block())),
                // Do not prefetch in PIR batches that can fetch bytecode, which serve the first call to a contract.
                // Prefetches use the capacity that the call leaves, so later cache hits would reveal how much it read.
                !burst.shape().hasCode(),
                replica);
    }

    private Stream<PendingRead> readsOf(Burst burst) {
        return burst.calls().stream().map(this::readOf);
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
     * reorged out or too old. Returns false if the block headers do not confirm that, or the restart limit is reached.
     */
    private boolean tryMoveToLatest(Burst burst, MorphogenException why) throws InterruptedException {
        Optional<Head> target = head.replacementOf(burst.block()).filter(next -> burst.mayMoveTo(next.latest()));
        if (target.isEmpty()) {
            return false;
        }
        BlockInfo latest = target.get().latest();
        // Fetch the new block's state diffs before PIR lookups resume. Otherwise a server could delay a diff to cause
        // cache misses, and learn from the extra lookups that an RPC call was still open.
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
        burst.recordOutcome(Burst.Outcome.REFUSED, clock.getAsLong());
        if (burst.hasExhaustedRetries()) {
            // Make a "block unavailable" error non-retryable: an automatic retry would show the PIR server that an RPC
            // call still lacked state.
            boolean isRetried = PrivateState.isBlockUnavailable(why);
            fail(burst, isRetried ? FailureReason.UNAVAILABLE.because(String.valueOf(why.getMessage())) : why);
        }
    }

    /**
     * Records an error on all RPC calls that a burst (series of PIR batches) serves. Each throws it on a cache miss.
     */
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
