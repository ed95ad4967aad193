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
 * Tracks the wallet's {@code latest} block: the newest that both PIR servers (parties) have and every trusted header
 * source confirms. During a burst of PIR lookups, {@code latest} is pinned ("held"), and requests for it wait for
 * nothing that a server controls. Otherwise the next burst's block or length would reveal at which point of this burst
 * a call finished. With cover traffic on, it is always pinned. Thread-safe.
 */
public final class ChainHead {
    private static final Duration STEP = Duration.ofMillis(250);
    /** How long after startup requests wait for the first head block. A light client needs time to install and sync. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(50);
    /**
     * Blocks by which the trusted header source may lag the PIR servers without a warning. Light clients lag by 1 or 2.
     */
    private static final int USUAL_LAG = 5;

    private final Parties parties;
    private final HeaderChain chain;
    private final HeaderTrust trust;
    private final HeadPoller poller;
    private final Freshness freshness;
    private final Duration timeout;
    private final boolean hasCoverTraffic;
    private final InstantSource clock;

    private HeadPoller.Result live =
            new HeadPoller.Result(Optional.empty(), 0, Optional.of("The gateway has no block yet."));
    private Optional<Head> lastGood = Optional.empty();
    private Optional<Head> held = Optional.empty();
    /** The head block, if any, that a trusted header source says is not canonical, with the error message. */
    private Map<BlockInfo, String> conflict = Map.of();
    /** While no head block is known, requests wait for one until this deadline, and then fail. */
    private Instant waitUntil;

    public ChainHead(
            Parties parties, HeaderTrust trust, HeaderChain chain, HeadSettings settings, InstantSource clock) {
        this.parties = parties;
        this.trust = trust;
        this.chain = chain;
        this.freshness = Freshness.of(trust, settings);
        this.hasCoverTraffic = settings.cover().isPresent();
        this.poller = new HeadPoller(parties, trust, chain, freshness, settings.refresh(), clock);
        this.timeout = settings.timeout();
        this.clock = clock;
        this.waitUntil = clock.instant().plus(START_TIMEOUT);
    }

    /**
     * Polls for a new head block. One thread calls this on a timer, so that the traffic is independent of user
     * activity.
     */
    public void poll() throws InterruptedException {
        poller.poll().ifPresent(this::publish);
    }

    /**
     * Asks the trusted header sources for their height, and whether our head is still canonical. Runs on its own timer
     * thread, because the PIR servers can stall {@link #poll}, which also does not recheck a pinned head.
     */
    public void checkSources() throws InterruptedException {
        Optional<BlockInfo> newest = heldOrLastGood().map(Head::newest);
        try {
            trust.check(newest, chain);
            clearConflict();
        } catch (HeaderTrust.Conflict e) {
            recordConflict(newest.orElseThrow(), String.valueOf(e.getMessage()));
        } catch (RpcError e) {
            // An unreachable header source is ignored here, because poll() reports it.
        }
    }

    private synchronized Optional<Head> heldOrLastGood() {
        return held.or(() -> lastGood);
    }

    private synchronized void clearConflict() {
        conflict = Map.of();
    }

    private synchronized void recordConflict(BlockInfo block, String why) {
        conflict = Map.of(block, why);
        if (live.head().flatMap(this::conflictReason).isPresent()) {
            publish(new HeadPoller.Result(Optional.empty(), 0, Optional.of(why)));
        }
    }

    /** Returns an error message if a trusted header source says that this head's newest block is not canonical. */
    synchronized Optional<String> conflictReason(Head head) {
        return Optional.ofNullable(conflict.get(head.newest()));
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

    /**
     * Pins {@code latest} until {@link #release}. It uses the last successfully polled head, so a PIR server cannot
     * prevent the pinning by failing a poll.
     */
    public synchronized void hold() {
        held = lastGood;
    }

    /** Pins {@code latest} to the given head until {@link #release}. */
    public synchronized void hold(Head head) {
        held = Optional.of(head);
        notifyAll();
    }

    public synchronized void release() {
        held = Optional.empty();
        notifyAll();
    }

    /** Returns the latest block from the last poll, even if requests are pinned to an older one. Never blocks. */
    public synchronized Optional<BlockInfo> unheld() {
        return live.head().map(Head::latest);
    }

    /** Returns the head that the last poll has found. Never waits. */
    public synchronized Optional<Head> found() {
        return live.head();
    }

    /**
     * Returns the head that requests see: the pinned one, else the last polled one. With cover traffic on, only a
     * pinned head counts, so the result is empty until that traffic starts.
     */
    private Optional<Head> current() {
        return hasCoverTraffic ? held : held.or(live::head);
    }

    /**
     * Returns whether cover traffic may stay pinned to {@code head} despite a newer one: its block must still be
     * served, canonical and fresh.
     */
    public synchronized boolean mayStay(Head head, Head newest) {
        return newest.window().contains(head.latest())
                && newest.latest().number() - head.latest().number() < Freshness.STATE_WINDOW_BLOCKS
                && conflictReason(head).isEmpty()
                && freshness.staleness(head, clock.instant()).isEmpty();
    }

    /**
     * Returns the head at which to repeat a burst of PIR lookups, if headers show that {@code block} is reorged out or
     * too old. A PIR server's claim is not enough: by counting the bursts that follow, it would learn whether a call
     * was still pending.
     */
    public synchronized Optional<Head> replacementOf(BlockInfo block) {
        return live.head()
                .map(now -> held.filter(head -> !isReorgedOrExpired(head.latest(), now))
                        .orElse(now))
                .filter(head -> isReorgedOrExpired(block, head));
    }

    private boolean isReorgedOrExpired(BlockInfo block, Head head) {
        BlockInfo latest = head.latest();
        boolean isOnChain =
                block.equals(latest) || chain.descendsFrom(latest, block) || chain.descendsFrom(block, latest);
        return !isOnChain || latest.number() - block.number() >= Freshness.STATE_WINDOW_BLOCKS;
    }

    /** Returns the latest block without checking its age. Throws if there is none, or if it is not canonical. */
    public synchronized BlockInfo latestOfAnyAge() throws InterruptedException {
        Optional<Head> last = current();
        if (last.isEmpty()) {
            return latest();
        }
        new ChosenBlock(last.get().latest(), conflictReason(last.get())).requireFresh();
        return last.get().latest();
    }

    /** Returns the block that requests see as {@code latest}, if any, without checking its age. Never blocks. */
    public synchronized Optional<BlockInfo> last() {
        return current().map(Head::latest);
    }

    /** Returns the latest block. Throws if none is known, or if it is stale. */
    public BlockInfo latest() throws InterruptedException {
        ChosenBlock latest = latestToRead();
        latest.requireFresh();
        return latest.block();
    }

    /**
     * Returns the latest block for a state read. If the block is stale but pinned by running PIR lookups, the error is
     * returned with it instead of thrown, so that failing early does not change the traffic.
     */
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

    /**
     * Waits until the window of blocks with readable state satisfies the predicate, or the timeout expires, and returns
     * the head. Throws if no head is known.
     */
    synchronized Head await(Predicate<List<BlockInfo>> wanted) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            if (held.isPresent() && wanted.test(held.get().window())) {
                return held.get();
            }
            Optional<Head> head = hasCoverTraffic ? held : live.head();
            if (head.isPresent() && (wanted.test(head.get().window()) || System.nanoTime() >= end)) {
                return head.get();
            }
            if (head.isEmpty() && !clock.instant().isBefore(waitUntil)) {
                throw RpcError.failed(String.join(" ", problems().values()));
            }
            wait(STEP.toMillis());
        }
    }

    /**
     * Waits up to {@code maxWait} for {@code view} to return a block other than {@code known}, and returns its current
     * value.
     */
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
        return conflictReason(head)
                .or(() -> sourceLag(Freshness.MAX_LAG))
                .or(() -> freshness.staleness(head, clock.instant()));
    }

    /** Returns a warning if the trusted header source lags the PIR servers by at least {@code blocks} blocks. */
    private Optional<String> sourceLag(int blocks) {
        return live.head()
                .map(head -> head.newest().number())
                .filter(number -> trust.hasSources() && live.partiesNumber() - number >= blocks)
                .map(number ->
                        "The source of headers, " + trust.describeSources() + ", has fallen behind: it is at block "
                                + number + ", the parties at " + live.partiesNumber() + ".");
    }

    /**
     * Returns messages about current problems with the chain head, keyed by a topic that is stable while each lasts.
     */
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
