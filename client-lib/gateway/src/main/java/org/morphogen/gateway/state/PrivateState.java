package org.morphogen.gateway.state;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.head.ChainHead;
import org.morphogen.gateway.head.Parties;
import org.morphogen.gateway.head.Usage;
import org.morphogen.gateway.rpc.Cancellation;
import org.morphogen.gateway.rpc.Parameters;
import org.morphogen.server.lifecycle.MonotonicClock;

/** The chain's state as wallets ask for it. The parties see bursts or cover traffic, and that lists are followed. Thread-safe. */
public final class PrivateState implements AutoCloseable {
    private static final Set<FailureReason> LEFT_BLOCK =
            Set.of(FailureReason.EPOCH_REPLACED, FailureReason.EPOCH_OUTSIDE_WINDOW, FailureReason.PARTIES_DISAGREE);

    private final RememberedReads remembered;
    private final ListFollower lists;
    private final PublicContracts contracts;
    private final WaveStream stream;
    private final Reading.Sources sources;
    private final Kept keptBackOff;
    private final LongSupplier clock;
    private final InstantSource wallClock;
    private BackOff savedBackOff;

    /**
     * @param roundPause the client's
     * @param cover the time between two waves of cover traffic; empty for bursts
     */
    public PrivateState(
            Parties parties,
            ChainHead head,
            HeaderChain chain,
            Usage usage,
            PublicContracts.Setup list,
            StateFiles files,
            Duration roundPause,
            Optional<Duration> cover,
            boolean trustsChangeLists,
            MonotonicClock monotonic,
            InstantSource wallClock) {
        if (!files.remembers()) {
            files.forget();
        }
        long origin = monotonic.nanos();
        this.clock = () -> TimeUnit.NANOSECONDS.toMillis(monotonic.nanos() - origin);
        this.wallClock = wallClock;
        CodeStore codes = new CodeStore(files.code());
        StateCache cache =
                new StateCache(codes, new CodeStore(files.publicCode()), Set.copyOf(list.contracts()), cover.isEmpty());
        this.remembered = new RememberedReads(files.reads());
        this.lists = new ListFollower(parties, chain, cache, codes, usage, trustsChangeLists);
        this.contracts = new PublicContracts(list, parties, head, lists, cache, usage);
        Waves waves = new Waves(parties, lists, cache, remembered);
        this.stream = cover.isPresent()
                ? new CoverStream(waves, head, lists, contracts, cache, cover.get(), clock)
                : new BurstStream(waves, head, lists, contracts, cache, roundPause, clock);
        this.sources = new Reading.Sources(stream, contracts, cache, remembered, new SuspectContracts());
        // People restart a program that shows errors, which must not give a liar its next guess.
        this.keptBackOff = files.backOff();
        keptBackOff.load(this::loadBackOff);
        this.savedBackOff = backOff();
    }

    private void loadBackOff(JsonNode json) {
        BackOff stored = new BackOff(
                json.required("millis").asLong(), json.required("until").asLong());
        setBackOff(stored.onClock(wallClock.millis(), clock.getAsLong()));
    }

    /** Cover traffic has none, and leaves a stored one as it is. */
    private BackOff backOff() {
        return bursts().map(BurstStream::backOff).orElse(BackOff.NONE);
    }

    private void setBackOff(BackOff backOff) {
        bursts().ifPresent(running -> running.setBackOff(backOff));
    }

    /** Returns whether a failure says that the parties have left a block. Requests for the latest one begin anew then. */
    public static boolean hasLeftBlock(MorphogenException failure) {
        return LEFT_BLOCK.contains(failure.reason());
    }

    /** Opens a request for these leaves. */
    public Reading open(List<Leaf> leaves, Cancellation cancellation) {
        return new Reading(sources, CallProfile.of(leaves, contracts::has), cancellation);
    }

    /** Opens a request that the EVM runs. */
    public Reading openCalls(String method, Parameters parameters) {
        return new Reading(
                sources, CallProfile.ofCalls(method, parameters.values(), contracts::has), parameters.cancellation());
    }

    public PublicContracts contracts() {
        return contracts;
    }

    public ListFollower lists() {
        return lists;
    }

    /** Returns what sends the waves, unless there is cover traffic. */
    public Optional<BurstStream> bursts() {
        return stream instanceof BurstStream bursts ? Optional.of(bursts) : Optional.empty();
    }

    /** Returns what sends the waves, if there is cover traffic. */
    public Optional<CoverStream> cover() {
        return stream instanceof CoverStream cover ? Optional.of(cover) : Optional.empty();
    }

    /** Fails the requests that have waited too long, and writes to the disk what has changed. Call it on a clock. */
    public void tick() {
        stream.serveAll();
        remembered.save();
        saveBackOff();
    }

    private synchronized void saveBackOff() {
        if (!backOff().equals(savedBackOff)) {
            savedBackOff = backOff();
            keptBackOff.markChanged();
        }
        BackOff stored = savedBackOff.onClock(clock.getAsLong(), wallClock.millis());
        keptBackOff.save(() -> JsonNodeFactory.instance
                .objectNode()
                .put("millis", stored.millis())
                .put("until", Math.max(0, stored.until())));
    }

    /** Returns whether a burst runs, or a wave of cover traffic is on its way. */
    public boolean isAsking() {
        return stream.isRunning();
    }

    /** Returns whether a request waits for a wave. */
    public boolean hasWaitingCalls() {
        return stream.hasWaitingCalls();
    }

    /** Returns what the user should know of wrong answers. */
    public Optional<String> problem() {
        return lists.problem().or(stream::problem);
    }

    /** Returns a sentence on each contract that could signal to a party. It must reach no log. */
    public List<String> suspectContracts() {
        return cover().isPresent() ? List.of() : sources.suspects().warnings();
    }

    /** Returns whether no burst may begin, because a seal was wrong. */
    public boolean isBackingOff() {
        return clock.getAsLong() < backOff().until();
    }

    /** Ends the back-off, because the user says so. */
    public void resume() {
        setBackOff(BackOff.NONE);
    }

    /** Fails the requests that wait, and saves. */
    @Override
    public void close() {
        stream.close();
        tick();
    }
}
