package org.morphogen.client.internal.view;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.lookup.FreshnessRule;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.BlockInfo;

/**
 * Gives blocks the times of their headers, and refuses a stale newest block. All of this depends on the chain alone, and
 * happens before a lookup is sent. Thread-safe.
 */
public final class BlockAges {
    /** Ethereum makes at most one block in this time. */
    private static final Duration SLOT = Duration.ofSeconds(12);

    private static final int REMEMBERED = 256;
    private static final String STANDING_CHAIN =
            "For a test chain that stands still, set maxAge to 0s, or give --max-age 0.";

    private final Function<List<BlockInfo>, List<BlockHeader>> fetch;
    private final Optional<HeaderSource> source;
    private final FreshnessRule rule;
    private final InstantSource clock;
    private final LongSupplier nanoTime;
    private final Cache<BlockInfo, Sighting> sightings =
            CacheBuilder.newBuilder().maximumSize(REMEMBERED).build();
    private volatile boolean hasSeenHeader;

    /** A block's timestamp, and the monotonic time when this client first met the block. */
    private record Sighting(Optional<Instant> time, long nanos) {}

    /**
     * @param fetch fetches those headers of these blocks that the parties have
     * @param maxAge zero turns every check off
     */
    public BlockAges(
            Function<List<BlockInfo>, List<BlockHeader>> fetch,
            Optional<HeaderSource> source,
            Duration maxAge,
            InstantSource clock,
            LongSupplier nanoTime) {
        this.fetch = fetch;
        this.source = source;
        this.rule = new FreshnessRule(maxAge, "If it persists, inform both operators.");
        this.clock = clock;
        this.nanoTime = nanoTime;
    }

    /**
     * Returns the state of the chosen block, with its time. Fails like {@link CommonView#epoch}, and with PARTY_LAGS if the
     * newest block is chosen and stale.
     */
    public StateVersion asOf(CommonView view, BlockChoice choice) {
        StateVersion state = view.asOf(choice);
        Sighting sighting = sight(view, state.block());
        if (choice.equals(BlockChoice.LATEST) && !rule.maxAge().isZero()) {
            requireFresh(view, state.block().number(), sighting);
        }
        return dated(state, sighting.time());
    }

    /** Does the same, but asks nobody about a chosen block, so that a wallet's waves cause no other traffic. */
    public StateVersion quietlyAsOf(CommonView view, BlockChoice choice) {
        if (choice.equals(BlockChoice.LATEST)) {
            return asOf(view, choice);
        }
        StateVersion state = view.asOf(choice);
        return dated(state, known(state.block()).flatMap(Sighting::time));
    }

    /** Fails with PARTY_LAGS if the newest block that a source of heads has verified is stale. */
    public void requireFreshHead(CommonView view, BlockChoice head) {
        if (!rule.maxAge().isZero()) {
            BlockInfo block = view.asOf(head).block();
            Instant now = clock.instant();
            Optional<String> why = rule.staleness(block.number(), timeOf(view, sight(view, block), now), 0, now);
            if (why.isPresent()) {
                throw FailureReason.PARTY_LAGS
                        .because("The source of headers has verified no newer block. " + why.get())
                        .advising("Check that source. maxAge, or --max-age, sets the limit.");
            }
        }
    }

    private static StateVersion dated(StateVersion state, Optional<Instant> time) {
        return new StateVersion(state.snapshot(), state.epoch(), state.block(), time);
    }

    private Optional<Sighting> known(BlockInfo block) {
        return Optional.ofNullable(sightings.getIfPresent(block));
    }

    private Sighting sight(CommonView view, BlockInfo block) {
        Optional<Sighting> known = known(block);
        if (known.isPresent() && (known.get().time().isPresent() || !hasHeaders(view))) {
            return known.get();
        }
        long nanos = known.map(Sighting::nanos).orElseGet(nanoTime::getAsLong);
        Sighting sighting =
                new Sighting(fetch.apply(List.of(block)).stream().findFirst().map(BlockHeader::time), nanos);
        if (sighting.time().isPresent()) {
            hasSeenHeader = true;
        }
        sightings.put(block, sighting);
        return sighting;
    }

    /** One party's word is enough, so the other cannot pass the state off as one without headers. */
    private boolean hasHeaders(CommonView view) {
        return hasSeenHeader || view.chain().servesBlocks();
    }

    private void requireFresh(CommonView view, long number, Sighting sighting) {
        long sourceNumber = source.map(one -> one.newestNumber().orElse(0)).orElse(0L);
        Instant now = clock.instant();
        Optional<String> why = rule.staleness(number, timeOf(view, sighting, now), sourceNumber, now)
                .or(() -> overtaken(view.heads(), number));
        if (why.isPresent()) {
            throw stale(view.heads(), why.get());
        }
    }

    /**
     * Returns the block's time, but none later than when it was first seen. Otherwise a clock that is behind, or parties
     * that state the time without a header, could make a stalled chain look fresh. A state without headers never ages.
     */
    private Optional<Instant> timeOf(CommonView view, Sighting sighting, Instant now) {
        if (!hasHeaders(view)) {
            return Optional.of(now);
        }
        Instant seen = now.minusNanos(nanoTime.getAsLong() - sighting.nanos());
        return sighting.time()
                .or(() -> view.heads().stream()
                        .map(PartyHead::since)
                        .reduce(Comparators::min)
                        .filter(any -> source.isEmpty()))
                .map(time -> Comparators.min(time, seen));
    }

    /** The blocks that one party has beyond the common one show its age, whatever the other party withholds or states. */
    private Optional<String> overtaken(List<PartyHead> heads, long number) {
        long behind = Math.max(numberOf(heads.getFirst()), numberOf(heads.getLast())) - number;
        return behind > Math.max(FreshnessRule.MAX_LAG, rule.maxAge().dividedBy(SLOT))
                ? Optional.of("The latest block that both parties serve, " + number + ", is " + behind
                        + " blocks old, unless the party that is ahead states blocks that do not exist.")
                : Optional.empty();
    }

    private static MorphogenException stale(List<PartyHead> heads, String why) {
        List<PartyHead> sorted = heads.stream()
                .sorted(Comparator.comparingLong(BlockAges::numberOf))
                .toList();
        PartyHead behind = sorted.getFirst();
        long ahead = numberOf(sorted.getLast());
        if (numberOf(behind) == ahead) {
            return FailureReason.PARTY_LAGS
                    .because("Both parties are at block " + ahead + ". " + why)
                    .advising(STANDING_CHAIN);
        }
        return FailureReason.PARTY_LAGS
                .because("Party " + behind.party() + " lags: its newest block is " + numberOf(behind)
                        + ", and the other party's is " + ahead + ". " + why)
                .advising("Try again later, or inform that party's operator. maxAge, or --max-age, sets the limit.")
                .with("party", Integer.toString(behind.party()));
    }

    private static long numberOf(PartyHead head) {
        return head.epoch().block().number();
    }
}
