package org.morphogen.gateway.head;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/**
 * The one latest block: the newest that both parties have and the sources of headers vouch for. While a burst holds it, it stands
 * still, and no request for it waits for anything that a party controls: else the block or the length of the next burst would
 * tell in which wave a call has ended. Cover traffic holds it all the time. Thread-safe.
 */
public final class ChainHead {
    private static final Duration STEP = Duration.ofMillis(250);
    /** A light client needs time to install and sync. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(50);
    /** A light client is a block or two behind the parties. */
    private static final int USUAL_LAG = 5;

    private final Parties parties;
    private final HeaderChain chain;
    private final HeaderTrust trust;
    private final HeadPoller poller;
    private final Freshness freshness;
    private final Duration timeout;
    private final boolean isCovered;
    private final InstantSource clock;

    private HeadPoller.Result live =
            new HeadPoller.Result(Optional.empty(), 0, Optional.of("The gateway has no block yet."));
    private Optional<Head> lastGood = Optional.empty();
    private Optional<Head> held = Optional.empty();
    /** The block that a source of headers has replaced, with the reason; at most one. */
    private Map<BlockInfo, String> refuted = Map.of();
    /** Until when requests wait for a head, if there is none. */
    private Instant waitUntil;

    public ChainHead(
            Parties parties, HeaderTrust trust, HeaderChain chain, HeadSettings settings, InstantSource clock) {
        this.parties = parties;
        this.trust = trust;
        this.chain = chain;
        this.freshness = Freshness.of(trust, settings);
        this.isCovered = settings.cover().isPresent();
        this.poller = new HeadPoller(parties, trust, chain, freshness, settings.refresh(), clock);
        this.timeout = settings.timeout();
        this.clock = clock;
        this.waitUntil = clock.instant().plus(START_TIMEOUT);
    }

    /** Looks for a new block. One thread calls this, on a clock, so that its requests tell nobody what the user does. */
    public void poll() throws InterruptedException {
        poller.poll().ifPresent(this::publish);
    }

    /**
     * Asks the sources of headers how far they are, and whether they still have the head. Another thread calls this, on a clock:
     * the parties can stall a poll, and a burst can hold a head that no poll looks at.
     */
    public void checkSources() throws InterruptedException {
        Optional<BlockInfo> newest = heldOrLastGood().map(Head::newest);
        try {
            trust.check(newest, chain);
            clearRefutation();
        } catch (HeaderTrust.Conflict e) {
            refute(newest.orElseThrow(), String.valueOf(e.getMessage()));
        } catch (RpcError e) {
            // The poll reports a source that does not answer.
        }
    }

    private synchronized Optional<Head> heldOrLastGood() {
        return held.or(() -> lastGood);
    }

    private synchronized void clearRefutation() {
        refuted = Map.of();
    }

    private synchronized void refute(BlockInfo block, String why) {
        refuted = Map.of(block, why);
        if (live.head().flatMap(this::refutation).isPresent()) {
            publish(new HeadPoller.Result(Optional.empty(), 0, Optional.of(why)));
        }
    }

    /** Returns why no block of a head counts, if a source of headers has replaced its newest one. */
    synchronized Optional<String> refutation(Head head) {
        return Optional.ofNullable(refuted.get(head.newest()));
    }

    private synchronized void publish(HeadPoller.Result result) {
        live = result;
        if (result.head().isPresent()) {
            lastGood = result.head();
            waitUntil = Instant.MAX;
        } else {
            waitUntil = Comparators.min(waitUntil, clock.instant().plus(timeout));
        }
        notifyAll();
    }

    /** Lets the latest block stand still. A party cannot get around that by hiding its view just now. */
    public synchronized void hold() {
        held = lastGood;
    }

    /** Lets it stand still at a newer head. */
    public synchronized void hold(Head head) {
        held = Optional.of(head);
        notifyAll();
    }

    public synchronized void release() {
        held = Optional.empty();
        notifyAll();
    }

    /** Returns the latest block as it would be if nothing held it. Never waits. */
    public synchronized Optional<BlockInfo> unheld() {
        return live.head().map(Head::latest);
    }

    /** Returns the head that the last poll has found. Never waits. */
    public synchronized Optional<Head> found() {
        return live.head();
    }

    /** Returns the head that requests see, if there is one. Under cover traffic there is none before the first tick. */
    private Optional<Head> current() {
        return isCovered ? held : held.or(live::head);
    }

    /** Returns whether cover traffic may go on at a head although there is a newer one. */
    public synchronized boolean mayStay(Head head, Head newest) {
        return newest.window().contains(head.latest())
                && newest.latest().number() - head.latest().number() < Freshness.GONE_DEPTH
                && refutation(head).isEmpty()
                && freshness.staleness(head, clock.instant()).isEmpty();
    }

    /**
     * Returns the head at which a burst is repeated, if its block is gone. That a party says so is not enough: by the number of
     * bursts that follow, it would learn whether a call was still open.
     */
    public synchronized Optional<Head> replacementOf(BlockInfo block) {
        return live.head()
                .map(now -> held.filter(head -> !isGone(head.latest(), now)).orElse(now))
                .filter(head -> isGone(block, head));
    }

    private boolean isGone(BlockInfo block, Head head) {
        BlockInfo latest = head.latest();
        boolean isOnChain = block.equals(latest) || chain.links(latest, block) || chain.links(block, latest);
        return !isOnChain || latest.number() - block.number() >= Freshness.GONE_DEPTH;
    }

    /** Returns the latest block however old it is. Fails if there is none, or if it is off the chain. */
    public synchronized BlockInfo latestOfAnyAge() throws InterruptedException {
        Optional<Head> last = current();
        if (last.isEmpty()) {
            return latest();
        }
        new ChosenBlock(last.get().latest(), refutation(last.get())).requireFresh();
        return last.get().latest();
    }

    /** Returns the latest block as far as there is one, however old. Never waits. */
    public synchronized Optional<BlockInfo> last() {
        return current().map(Head::latest);
    }

    /** Returns the latest block. Fails with the reason if there is none, or if it is too old to be called so. */
    public BlockInfo latest() throws InterruptedException {
        ChosenBlock latest = latestToRead();
        latest.requireFresh();
        return latest.block();
    }

    /** Like {@link #latest}, but returns a stale block while a burst holds it. */
    synchronized ChosenBlock latestToRead() throws InterruptedException {
        Head head = await(_ -> true);
        Optional<String> staleness = staleness(head)
                .map(why -> why + live.failure().map(cause -> " " + cause).orElse(""));
        ChosenBlock latest = new ChosenBlock(head.latest(), staleness);
        if (held.isEmpty()) {
            latest.requireFresh();
        }
        return latest;
    }

    /** Returns the head once its window satisfies a condition, or the timeout is over. Fails if there is none. */
    synchronized Head await(Predicate<List<BlockInfo>> wanted) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            if (held.isPresent() && wanted.test(held.get().window())) {
                return held.get();
            }
            Optional<Head> head = isCovered ? held : live.head();
            if (head.isPresent() && (wanted.test(head.get().window()) || System.nanoTime() >= end)) {
                return head.get();
            }
            if (head.isEmpty() && !clock.instant().isBefore(waitUntil)) {
                throw RpcError.failed(String.join(" ", problems().values()));
            }
            wait(STEP.toMillis());
        }
    }

    /** Waits until a view of the latest block gives another one than this, but only so long. */
    synchronized Optional<BlockInfo> awaitOther(
            Supplier<Optional<BlockInfo>> view, Optional<BlockInfo> known, Duration maxWait)
            throws InterruptedException {
        long end = System.nanoTime() + maxWait.toNanos();
        while (view.get().equals(known) && System.nanoTime() < end) {
            TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
        }
        return view.get();
    }

    private Optional<String> staleness(Head head) {
        return refutation(head)
                .or(() -> sourceLag(Freshness.MAX_LAG))
                .or(() -> freshness.staleness(head, clock.instant()));
    }

    /** Says so if the source of headers is at least so many blocks behind the parties. */
    private Optional<String> sourceLag(int blocks) {
        return live.head()
                .map(head -> head.newest().number())
                .filter(number -> trust.hasSources() && live.partiesNumber() - number >= blocks)
                .map(number -> "The source of headers, " + trust.whose() + ", has fallen behind: it is at block "
                        + number + ", the parties at " + live.partiesNumber() + ".");
    }

    /** Returns what is wrong, by topics that stay the same while it lasts. */
    public SequencedMap<String, String> problems() {
        SequencedMap<String, String> problems = trust.problems();
        addOwnProblems(problems);
        parties.outages().forEach(outage -> problems.put(outage, outage));
        try {
            for (PartyHead head : unheld().isPresent() ? parties.heads() : List.<PartyHead>of()) {
                head.stalled()
                        .ifPresent(why -> problems.put(
                                "party " + head.party(),
                                "Party " + head.party() + " does not follow the chain: " + why));
            }
        } catch (MorphogenException e) {
            problems.putIfAbsent("the latest block", e.explain());
        }
        return problems;
    }

    private synchronized void addOwnProblems(Map<String, String> problems) {
        live.failure()
                .filter(why -> !problems.containsValue(why))
                .ifPresent(why -> problems.put("the latest block", why));
        held.or(live::head)
                .flatMap(head -> freshness.staleness(head, clock.instant()))
                .ifPresent(why -> problems.put("the age of the latest block", why));
        sourceLag(USUAL_LAG + 1).ifPresent(why -> problems.put("the lag of the source of headers", why));
    }
}
