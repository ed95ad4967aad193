package org.morphogen.gateway.state;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.Wave;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.head.ChainHead;
import org.morphogen.gateway.head.Head;
import org.morphogen.gateway.head.Parties;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.gateway.state.ScheduledCall.Owed;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the waves that the schedule calls for, and wakes the requests that they serve. Secret; thread-safe. */
final class WaveStream implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WaveStream.class);
    /** Some batches of 1,000. */
    private static final int MAX_CALLS = 4096;

    private static final long MAX_SILENCE = 60_000;
    private static final long MAX_WAIT = 600_000;
    /** Calls wait through a back-off up to this length. */
    private static final long MAX_AWAITED_BACK_OFF = 8_000;

    private static final int MAX_PREFETCHED = 512;

    private final Parties parties;
    private final ChainHead head;
    private final ListFollower lists;
    private final PublicContracts contracts;
    private final StateCache cache;
    private final RememberedReads remembered;
    private final LongSupplier clock;
    private final Schedule schedule;
    private final SpotChecks spotChecks;
    private final WrongAnswers wrongAnswers = new WrongAnswers();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Map<ScheduledCall, PendingRead> reads = new HashMap<>();
    private int replica = new SecureRandom().nextInt();
    private long answeredAt = Long.MIN_VALUE;
    /** The tracks whose threads must look at the schedule again. */
    private final Set<Track.Kind> unseen = EnumSet.noneOf(Track.Kind.class);

    private boolean isClosed;

    /** @param clock monotonic, in milliseconds */
    WaveStream(
            Parties parties,
            ChainHead head,
            ListFollower lists,
            PublicContracts contracts,
            StateCache cache,
            RememberedReads remembered,
            Duration roundPause,
            LongSupplier clock) {
        this.parties = parties;
        this.head = head;
        this.lists = lists;
        this.contracts = contracts;
        this.cache = cache;
        this.remembered = remembered;
        this.spotChecks = new SpotChecks(cache);
        this.clock = clock;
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

    private <T> T locked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    /** Does something under the lock that the sending threads must look at. */
    private void change(Runnable action) {
        lock.lock();
        try {
            action.run();
            unseen.addAll(EnumSet.allOf(Track.Kind.class));
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    PendingRead open(BlockInfo block, boolean namesLatest, Owed owed, CallSize size) {
        ScheduledCall call = new ScheduledCall(block, namesLatest, owed, size, clock.getAsLong());
        PendingRead read = new PendingRead(call, lock.newCondition());
        change(() -> {
            if (schedule.size() >= MAX_CALLS) {
                throw RpcError.failed("Too many reads wait already.");
            }
            Optional<RpcError> obstacle = obstacle();
            if (owed != Owed.NOTHING && obstacle.isPresent()) {
                throw obstacle.get();
            }
            reads.put(call, read);
            schedule.update(call);
        });
        return read;
    }

    /** Lets a request begin anew at another block. */
    void restart(PendingRead read, BlockInfo block) {
        change(() -> {
            read.block = block;
            read.call.block = block;
            read.guesses = List.of();
            read.failure = Optional.empty();
        });
    }

    void close(PendingRead read) {
        change(() -> {
            reads.remove(read.call);
            schedule.close(read.call);
        });
    }

    /** Takes a request's places away, because its client has left. Its burst keeps the length that it has reached. */
    void abandon(PendingRead read) {
        change(() -> {
            read.isAbandoned = true;
            close(read);
            read.served.signal();
        });
    }

    /** Waits until the needed leaves are found, with those guesses that are known by then; else returns why not. */
    Optional<PendingRead.Failure> await(PendingRead read, List<Leaf> needs, List<Leaf> guesses, boolean withProofs)
            throws InterruptedException {
        lock.lock();
        try {
            read.needs = needs;
            read.guesses = guesses;
            read.withProofs = withProofs;
            read.found = new HashMap<>();
            read.waitingSince = clock.getAsLong();
            if (!read.isAbandoned) {
                change(() -> serve(read));
            }
            while (read.call.waits) {
                read.served.await();
            }
            if (read.isAbandoned) {
                throw RpcError.failed("The client has left.");
            }
            if (!read.needs.isEmpty()) {
                return read.failure;
            }
            guesses.forEach(leaf -> cache.find(read.block, leaf).ifPresent(value -> read.found.put(leaf, value)));
            return Optional.empty();
        } finally {
            read.needs = List.of();
            read.call.setWaiting(false, false, 0, clock.getAsLong());
            lock.unlock();
        }
    }

    /** Gives a request what is known of its needs, and tells the schedule whether it still waits. */
    private void serve(PendingRead read) {
        long now = clock.getAsLong();
        read.takeFrom(cache, now);
        if (read.waits()) {
            boolean isSilent = now > Math.max(read.waitingSince, answeredAt) + MAX_SILENCE;
            if (isSilent || now > read.waitingSince + MAX_WAIT) {
                read.fail(PendingRead.Origin.WAVE, RpcError.failed("The parties have not answered in time."));
            }
            obstacle().ifPresent(why -> read.fail(PendingRead.Origin.WAVE, why));
        }
        read.call.setWaiting(read.waits(), read.waits() && read.needsCode(cache), listedNeeds(read), now);
        schedule.update(read.call);
        if (!read.waits()) {
            read.served.signal();
        }
    }

    /** An account whose proof is wanted takes a place for accounts, of which no shape has many. */
    private int listedNeeds(PendingRead read) {
        return (int) read.needs.stream()
                .filter(leaf -> contracts.isInForce() && contracts.has(leaf.account()))
                .filter(leaf -> !read.withProofs || leaf.kind() == Leaf.Kind.SLOT)
                .count();
    }

    /** Gives the waiting requests what is known, and fails those that have waited too long. */
    void serveAll() {
        change(() ->
                reads.values().stream().filter(read -> read.call.waits).toList().forEach(this::serve));
    }

    /** Returns why no request can wait now, if that is so. */
    private Optional<RpcError> obstacle() {
        if (isClosed) {
            return Optional.of(RpcError.failed("The gateway is closing."));
        }
        long left = schedule.backOff().until() - clock.getAsLong();
        return left > MAX_AWAITED_BACK_OFF
                ? Optional.of(RpcError.failed(WrongAnswers.wrongSeal(left)))
                : Optional.empty();
    }

    /** Sends a wave if one is due, or else waits until one may be. One thread calls this for each track. */
    void sendNextWave(Track.Kind track) throws InterruptedException {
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
    OptionalLong sendDueWave(Track.Kind track) throws InterruptedException {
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

    private record Filled(Wave wave, Set<Leaf> spotChecked) {}

    private Filled fill(Burst burst) {
        WaveFiller filler = new WaveFiller(burst.shape().places, burst.block(), cache);
        List<PendingRead> served = readsOf(burst)
                .filter(read -> read.block.equals(burst.block()) && read.failure.isEmpty())
                .sorted(Comparator.comparingInt(read -> read.needs.size()))
                .toList();
        served.forEach(read -> filler.offer(read.needs, read.withProofs));
        served.forEach(read -> filler.offer(read.guesses, false));
        // Behind a new call, how many leaves are prefetched would tell how much that call has read.
        if (!burst.shape().hasCode()) {
            filler.offer(remembered.newest(MAX_PREFETCHED), false);
        }
        Set<Leaf> spotChecked = spotChecks.fill(filler, burst.block(), remembered.newest(MAX_PREFETCHED));
        return new Filled(filler.wave(replica), spotChecked);
    }

    private Stream<PendingRead> readsOf(Burst burst) {
        return burst.calls().stream().map(call -> Objects.requireNonNull(reads.get(call)));
    }

    private void send(Burst burst) throws InterruptedException {
        try {
            Filled filled = locked(() -> fill(burst));
            ProvenWave proven = parties.wave(burst.block(), filled.wave());
            long now = clock.getAsLong();
            // The parties name a block by its hash, and could state another root for it than was vouched for.
            if (!proven.asOf().block().equals(burst.block())) {
                throw FailureReason.PARTY_MISBEHAVES.because("Both parties state another state root for block "
                        + burst.block().number() + " than before.");
            }
            change(() -> answered(burst, filled, proven, now));
        } catch (MorphogenException e) {
            if (!PrivateState.hasLeftBlock(e) || !move(burst, e)) {
                change(() -> refused(burst, e));
            }
        } catch (RuntimeException e) {
            // The exception's text may hold what was asked for.
            LOG.error("A wave failed with {} at {}", e.getClass().getName(), List.of(e.getStackTrace()));
            change(() -> refused(burst, FailureReason.INTERNAL.because("The gateway failed; its log says where.")));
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
            if (spotChecks.findsFault(filled.wave(), proven)) {
                lists.distrust();
            }
            cache.add(filled.wave(), proven, filled.spotChecked());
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
            reads.values().stream()
                    .filter(read -> !read.block.equals(read.call.block))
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

    boolean isRunning() {
        return locked(schedule::isRunning);
    }

    boolean hasWaitingCalls() {
        return locked(() -> reads.keySet().stream().anyMatch(call -> call.waits));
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

    /** Returns what the user should know of wrong answers. */
    Optional<String> problem() {
        return locked(() -> wrongAnswers.problem(schedule.backOff(), clock.getAsLong()));
    }

    @Override
    public void close() {
        change(() -> isClosed = true);
        serveAll();
    }
}
