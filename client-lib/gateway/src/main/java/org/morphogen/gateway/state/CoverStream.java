package org.morphogen.gateway.state;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.Wave;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.head.ChainHead;
import org.morphogen.gateway.head.Head;
import org.morphogen.gateway.head.HeadSettings;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.gateway.state.Waves.Filled;
import org.morphogen.snapshot.BlockInfo;

/**
 * Cover traffic: one wave of one shape at each tick. Its time, block and replica follow from the clock and the parties' views.
 * Neither a request nor an answer changes them, so a liar learns nothing from a wrong seal, and there is no back-off. Times are
 * in milliseconds. Secret; thread-safe.
 */
public final class CoverStream extends WaveStream {
    private static final WaveShape SHAPE = new WaveShape(8, 16, 2);
    /** A wave is filled so long before it leaves, since filling takes longer for a busy wallet. */
    private static final long LEAD = 200;
    /** More would only make a slow line slower. */
    private static final int MAX_IN_FLIGHT = 4;

    private static final int MAX_SILENT_TICKS = 16;
    private static final int MAX_TICKS_OF_A_CALL = 128;
    /** The user is told of a fault for so many ticks. */
    private static final int SHOWN_TICKS = 16;

    private static final long FIRST_BLOCK_POLL = 50;

    private final Waves waves;
    private final ChainHead head;
    private final ListFollower lists;
    private final PublicContracts contracts;
    private final long tick;
    private final Semaphore flights = new Semaphore(MAX_IN_FLIGHT);
    /** The newest head whose lists and blocks have been asked for. */
    private volatile Optional<Head> followed = Optional.empty();

    private volatile Optional<Fault> fault = Optional.empty();
    /** Only the thread of {@link #readPublicContracts} uses it. */
    private Optional<BlockInfo> rootsReadAt = Optional.empty();

    // Guarded by the lock.
    private final Set<Filled> unanswered = Collections.newSetFromMap(new IdentityHashMap<>());
    private Optional<Head> held = Optional.empty();
    private int heldTicks;
    private long answeredAt = Long.MIN_VALUE;

    // Only the thread of step() uses these.
    private Optional<Filled> next = Optional.empty();
    private long nextTick;
    private int replica = new SecureRandom().nextInt();

    private record Fault(String text, long at) {}

    CoverStream(
            Waves waves,
            ChainHead head,
            ListFollower lists,
            PublicContracts contracts,
            StateCache cache,
            Duration tick,
            LongSupplier clock) {
        super(cache, clock);
        this.waves = waves;
        this.head = head;
        this.lists = lists;
        this.contracts = contracts;
        this.tick = tick.toMillis();
    }

    /** Carries what is known to a new head, which waves may name from then on. So no tick waits for a list. */
    public void follow(Head newest) throws InterruptedException {
        lists.follow(newest.latest());
        followed = Optional.of(newest);
    }

    /** Reads what is due of the public contracts, and their storage roots at each block that waves name. One thread calls this. */
    public void readPublicContracts() throws InterruptedException {
        contracts.update();
        Optional<BlockInfo> latest = head.last();
        // Where no list has carried them, all their warm-ups would run again.
        if (latest.flatMap(cache::publicLeaves).isPresent() && !latest.equals(rootsReadAt) && contracts.isInForce()) {
            rootsReadAt = latest;
            var _ = contracts.readRoots(latest.get());
        }
    }

    /** Fills the next wave or hands it to a sender, if that is due. Returns the time until the next step. One thread calls this. */
    public Duration step(Executor sender) {
        long now = clock.getAsLong();
        if (followed.isEmpty()) {
            nextTick = now + FIRST_BLOCK_POLL + LEAD;
        } else if (next.isEmpty() && now >= nextTick - LEAD) {
            next = Optional.of(locked(this::fill));
        } else if (next.isPresent() && now >= nextTick) {
            long late = now - nextTick;
            leave(next.get(), System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(late), sender);
            next = Optional.empty();
            // Ticks that this process has slept through are not made up for.
            nextTick += tick * (1 + late / tick);
        }
        return Duration.ofMillis(Math.max(0, nextTick - (next.isEmpty() ? LEAD : 0) - clock.getAsLong()));
    }

    private Filled fill() {
        BlockInfo block = blockOfThisTick();
        cache.add(block);
        Set<Leaf> asked = unanswered.stream()
                .filter(wave -> wave.block().equals(block))
                .flatMap(wave -> wave.leaves().stream()
                        .filter(leaf -> !wave.spotChecked().contains(leaf)))
                .collect(Collectors.toSet());
        // A call that is about to begin anew at this block will mostly need the same leaves.
        Filled filled = waves.fill(
                waves.filler(SHAPE, block, asked),
                reads().filter(read -> read.call.namesLatest || read.block.equals(block)),
                true,
                // In turn, so that a damaged replica is left without any reaction to its answers.
                replica++);
        unanswered.add(filled);
        serveAll();
        return filled;
    }

    private BlockInfo blockOfThisTick() {
        Head newest = followed.orElseThrow();
        if (held.isEmpty() || heldTicks == HeadSettings.COVER_TICKS || !head.mayStay(held.get(), newest)) {
            held = Optional.of(newest);
            heldTicks = 0;
            head.hold(newest);
        }
        heldTicks++;
        return held.get().latest();
    }

    /** Takes no lock, which a busy wallet may hold. */
    private void leave(Filled filled, long begin, Executor sender) {
        if (flights.tryAcquire()) {
            sender.execute(() -> send(filled, begin));
        } else {
            note("A tick has passed without a wave, since " + MAX_IN_FLIGHT
                    + " were on their way: a party does not answer, or the line is too slow for --cover.");
            sender.execute(() -> end(filled));
        }
    }

    private void send(Filled filled, long begin) {
        try {
            ProvenWave proven = fly(filled, begin);
            switch (Burst.Outcome.of(proven)) {
                case WRONG_SEAL -> note(WrongAnswers.wrongSeal(0));
                case UNPROVEN -> note(WrongAnswers.UNPROVEN);
                default -> {}
            }
            if (proven.intact()) {
                change(() -> {
                    answeredAt = clock.getAsLong();
                    // If only a right seal brought a forgotten block back, later requests for lists would show that.
                    if (cache.has(filled.block().hash())) {
                        waves.keep(filled, proven);
                    }
                });
            }
        } catch (MorphogenException e) {
            note("A wave has got no answer. " + e.explain());
        } catch (RuntimeException e) {
            note(Waves.internal(e).explain());
        } finally {
            end(filled);
        }
    }

    private ProvenWave fly(Filled filled, long begin) {
        Wave wave = filled.wave();
        try {
            return waves.send(
                    filled.block(),
                    new Wave(SHAPE, wave.leaves(), wave.codes(), wave.known(), wave.hasCode(), wave.replica(), begin));
        } finally {
            flights.release();
        }
    }

    /** Lets later waves take the leaves that this one has not proved. */
    private void end(Filled filled) {
        change(() -> unanswered.remove(filled));
        serveAll();
    }

    private void note(String text) {
        fault = Optional.of(new Fault(text, clock.getAsLong()));
    }

    /** Requests fetch nothing. */
    @Override
    void prepare(BlockInfo block) {}

    /** The time limit of a call ends its attempts. */
    @Override
    int maxAttempts() {
        return Integer.MAX_VALUE;
    }

    @Override
    Optional<RuntimeException> obstacle(PendingRead read, long now) {
        if (now > Math.max(read.openedAt, answeredAt) + Math.max(MAX_SILENCE, MAX_SILENT_TICKS * tick)) {
            return Optional.of(
                    RpcError.failed((NOT_IN_TIME + " " + fault.map(Fault::text).orElse("")).strip()));
        }
        long limit = Math.max(MAX_WAIT, MAX_TICKS_OF_A_CALL * tick);
        if (now > read.openedAt + limit) {
            return Optional.of(
                    RpcError.failed("The call has not ended within " + limit / 1000 + " s. With --cover, a tick reads "
                            + SHAPE.accounts() + " accounts and " + SHAPE.slots()
                            + " slots: ask for less at a time. With a source of"
                            + " headers, --trust-change-lists keeps what was read when the latest block moves."));
        }
        BlockInfo latest = held.orElseThrow().latest();
        if (read.block.equals(latest)) {
            return Optional.empty();
        }
        if (read.call.namesLatest) {
            return Optional.of(FailureReason.EPOCH_REPLACED.because("The latest block has moved."));
        }
        return unanswered.stream().anyMatch(wave -> wave.block().equals(read.block))
                ? Optional.empty()
                : Optional.of(RpcError.failed("With --cover, state is looked up only at the latest block, "
                        + latest.number() + ". What this call needs of block " + read.block.number()
                        + " is not at hand: ask for \"latest\"."));
    }

    @Override
    void update(PendingRead read, long now) {
        read.call.setWaiting(read.waits(), false, 0, now);
    }

    @Override
    boolean isRunning() {
        return flights.availablePermits() < MAX_IN_FLIGHT;
    }

    @Override
    Optional<String> problem() {
        return fault.filter(last -> clock.getAsLong() < last.at() + SHOWN_TICKS * tick)
                .map(Fault::text);
    }
}
