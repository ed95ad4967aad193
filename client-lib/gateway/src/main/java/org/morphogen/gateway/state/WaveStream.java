package org.morphogen.gateway.state;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.Wave;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the waves that the schedule calls for, in a thread of its own, and wakes the calls that they serve. Secret; thread-safe. */
final class WaveStream implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WaveStream.class);
    private static final int MAX_CALLS = 2000;
    private static final long MAX_SILENCE = 60_000;
    private static final long MAX_WAIT = 600_000;
    /** Calls wait through a pause up to this length. */
    private static final long MAX_PAUSE = 8_000;

    private static final long SHOWN_FOR = 60_000;
    private static final int MAX_PREFETCHED = 512;
    private static final Set<FailureReason> GONE =
            Set.of(FailureReason.EPOCH_REPLACED, FailureReason.EPOCH_OUTSIDE_WINDOW, FailureReason.PARTIES_DISAGREE);
    private static final String DAMAGED = "An answer had a wrong seal: one of the parties is damaged, or lies.";

    private final StateSource source;
    private final StateCache cache;
    private final RememberedReads history;
    private final Schedule schedule;
    private final Map<ScheduledCall, Entry> entries = new HashMap<>();
    private final Thread thread = Thread.ofPlatform().daemon().name("waves").unstarted(this::run);
    private final long start = System.nanoTime();
    private int replica = new SecureRandom().nextInt();
    private boolean changesReplica;
    private Optional<Burst> last = Optional.empty();
    private long answeredAt;
    private long damageShownUntil;
    private long failureShownUntil;
    private boolean isClosed;

    /** A call with what it lacks. Guarded by the stream. */
    static final class Entry {
        private final ScheduledCall call;
        private List<Leaf> needs = List.of();
        private List<Leaf> guesses = List.of();
        private boolean withProofs;
        private Map<Leaf, Value> found = new HashMap<>();
        private Optional<RuntimeException> failure = Optional.empty();

        private Entry(ScheduledCall call) {
            this.call = call;
        }
    }

    private record Departure(Burst burst, BlockInfo block, Wave wave) {}

    WaveStream(StateSource source, StateCache cache, RememberedReads history, Duration roundPause) {
        this.source = source;
        this.cache = cache;
        this.history = history;
        this.schedule = new Schedule(Math.max(1, roundPause.toMillis()));
        thread.start();
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    }

    synchronized Entry open(BlockInfo block, boolean isNew, int dataBytes) {
        if (schedule.size() >= MAX_CALLS) {
            throw RpcError.failed("Too many reads wait already.");
        }
        if (isNew && isPausedLong()) {
            throw paused();
        }
        Entry entry = new Entry(new ScheduledCall(block, isNew, dataBytes, now()));
        entries.put(entry.call, entry);
        schedule.update(entry.call);
        notifyAll();
        return entry;
    }

    synchronized void move(Entry entry, BlockInfo block) {
        entry.call.block = block;
        entry.guesses = List.of();
        entry.failure = Optional.empty();
    }

    synchronized void close(Entry entry) {
        entries.remove(entry.call);
        schedule.close(entry.call);
    }

    synchronized Map<Leaf, Value> await(Entry entry, List<Leaf> needs, List<Leaf> guesses, boolean withProofs)
            throws InterruptedException {
        entry.needs = needs;
        entry.guesses = guesses;
        entry.withProofs = withProofs;
        entry.found = new HashMap<>();
        long begin = now();
        try {
            serve(entry);
            notifyAll();
            while (entry.call.waits) {
                long left = Math.min(Math.max(begin, answeredAt) + MAX_SILENCE, begin + MAX_WAIT) - now();
                if (isClosed || left <= 0) {
                    throw RpcError.failed(
                            isClosed ? "The gateway is closing." : "The parties have not answered in time.");
                }
                if (isPausedLong()) {
                    throw paused();
                }
                wait(Math.min(left, 1000));
            }
            if (!entry.needs.isEmpty()) {
                throw entry.failure.orElseThrow();
            }
        } finally {
            entry.needs = List.of();
            entry.call.setWaiting(false, false, now());
        }
        guesses.forEach(leaf -> cache.find(entry.call.block, leaf).ifPresent(value -> entry.found.put(leaf, value)));
        return entry.found;
    }

    /** Gives a call what is known of its needs, and tells the schedule whether it still waits. */
    private void serve(Entry entry) {
        BlockInfo block = entry.call.block;
        List<Leaf> lacking = new ArrayList<>();
        for (Leaf leaf : entry.needs) {
            (entry.withProofs ? cache.proof(block, leaf) : cache.find(block, leaf))
                    .ifPresentOrElse(value -> entry.found.put(leaf, value), () -> lacking.add(leaf));
        }
        entry.needs = lacking;
        entry.failure = entry.failure.or(() -> lacking.stream()
                .flatMap(leaf -> cache.failure(block, leaf).stream())
                .findFirst());
        boolean waits = !lacking.isEmpty() && entry.failure.isEmpty();
        boolean needsCode = waits
                && lacking.stream()
                        .anyMatch(leaf -> leaf.kind() == Leaf.Kind.CODE
                                && cache.find(block, Leaf.account(leaf.account()))
                                        .isPresent());
        entry.call.setWaiting(waits, needsCode, now());
        schedule.update(entry.call);
    }

    private void run() {
        try {
            while (true) {
                send(awaitDeparture());
            }
        } catch (InterruptedException e) {
            LOG.debug("No further waves are sent.");
        }
    }

    private synchronized Departure awaitDeparture() throws InterruptedException {
        while (!isClosed) {
            long now = now();
            switch (schedule.next(now)) {
                case Schedule.Step.Wait(long until) -> wait(Math.clamp(until - now, 1, MAX_SILENCE));
                case Schedule.Step.Send(Burst burst) -> {
                    // Within a burst, a change would tell a liar after each wave whether its guess was right.
                    replica += changesReplica && !last.equals(Optional.of(burst)) ? 1 : 0;
                    changesReplica &= last.equals(Optional.of(burst));
                    last = Optional.of(burst);
                    return new Departure(burst, burst.block(), fill(burst));
                }
            }
        }
        throw new InterruptedException();
    }

    private Wave fill(Burst burst) {
        WaveFiller filler = new WaveFiller(burst.shape().places, burst.block(), cache);
        List<Entry> served = entriesOf(burst)
                .filter(one -> one.call.block.equals(burst.block()) && one.failure.isEmpty())
                .toList();
        served.forEach(one -> filler.offer(one.needs, one.withProofs));
        served.forEach(one -> filler.offer(one.guesses, false));
        // Behind a new call, how many get a ride would tell how much that has read.
        if (!burst.shape().hasCode()) {
            filler.offer(history.newest(MAX_PREFETCHED), false);
        }
        return filler.wave(replica);
    }

    private Stream<Entry> entriesOf(Burst burst) {
        return burst.calls().stream().map(call -> Objects.requireNonNull(entries.get(call)));
    }

    private void send(Departure departure) {
        try {
            ProvenWave proven = source.wave(departure.block(), departure.wave());
            long now = now();
            // The parties name a block by its hash, and could state another root for it than was vouched for.
            if (!proven.asOf().block().equals(departure.block())) {
                throw FailureReason.PARTY_MISBEHAVES.because("Both parties state another state root for block "
                        + departure.block().number() + " than before.");
            }
            answered(departure, proven, now);
        } catch (MorphogenException e) {
            refused(departure.burst(), e);
        } catch (RuntimeException e) {
            // The exception's text may hold what was asked for.
            LOG.error("A wave failed with {} at {}", e.getClass().getName(), List.of(e.getStackTrace()));
            refused(departure.burst(), FailureReason.INTERNAL.because("The gateway failed; its log says where."));
        }
    }

    private synchronized void answered(Departure departure, ProvenWave proven, long now) {
        Burst burst = departure.burst();
        answeredAt = now;
        boolean isUnproven =
                proven.failures().values().stream().anyMatch(why -> why.reason() == FailureReason.PROOF_INVALID);
        if (!proven.intact()) {
            changesReplica = true;
            damageShownUntil = now + SHOWN_FOR;
            fail(burst, FailureReason.PARTY_MISBEHAVES.because(DAMAGED));
        } else if (!burst.isDamaged()) {
            damageShownUntil = 0;
            cache.add(departure.wave(), proven);
        }
        failureShownUntil = isUnproven ? now + SHOWN_FOR : failureShownUntil;
        burst.returned(
                !proven.intact()
                        ? Burst.Outcome.WRONG_SEAL
                        : isUnproven ? Burst.Outcome.UNPROVEN : Burst.Outcome.ANSWERED,
                now);
        serveAll();
    }

    private synchronized void refused(Burst burst, MorphogenException why) {
        boolean hasMoved = GONE.contains(why.reason())
                && source.latest().filter(latest -> burst.moveTo(latest, now())).isPresent();
        if (!hasMoved) {
            burst.returned(Burst.Outcome.REFUSED, now());
        }
        if (hasMoved) {
            fail(burst, why);
        } else if (burst.hasGivenUp()) {
            // A reason that is retried in silence would show a party whether a call still waited.
            fail(
                    burst,
                    GONE.contains(why.reason())
                            ? FailureReason.UNAVAILABLE.because(String.valueOf(why.getMessage()))
                            : why);
        }
        serveAll();
    }

    /** Fails all calls of a burst alike, as soon as they need a lookup. */
    private void fail(Burst burst, MorphogenException why) {
        entriesOf(burst).forEach(entry -> entry.failure = entry.failure.or(() -> Optional.of(why)));
    }

    private void serveAll() {
        entries.values().stream().filter(entry -> entry.call.waits).toList().forEach(this::serve);
        notifyAll();
    }

    synchronized boolean isRunning() {
        return schedule.isRunning();
    }

    synchronized boolean isPaused() {
        return now() < schedule.pausedUntil();
    }

    private boolean isPausedLong() {
        return now() + MAX_PAUSE < schedule.pausedUntil();
    }

    private RpcError paused() {
        return RpcError.failed(damage());
    }

    private String damage() {
        String pause = isPaused()
                ? " Lookups go on in " + Math.ceilDiv(schedule.pausedUntil() - now(), 1000)
                        + " s, at other replicas; the gateway's page has a button to go on now."
                : "";
        return DAMAGED + pause + " If it lasts, inform both operators, without saying what you read.";
    }

    /** Returns what the user should know of wrong answers. */
    synchronized Optional<String> problem() {
        if (isPaused() || now() < damageShownUntil) {
            return Optional.of(damage());
        }
        return Optional.of(
                        "A proof has failed although all seals were right: one of the parties lies. Inform both operators, without saying what you read.")
                .filter(_ -> now() < failureShownUntil);
    }

    synchronized void resume() {
        schedule.resume();
        damageShownUntil = 0;
        notifyAll();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        thread.interrupt();
        notifyAll();
    }
}
