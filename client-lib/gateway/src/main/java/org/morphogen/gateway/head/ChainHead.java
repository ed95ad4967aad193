package org.morphogen.gateway.head;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/**
 * The one latest block: the newest that both parties have and the sources of headers vouch for. It is followed on a clock, so
 * the requests for headers tell nobody what the user does. One thread polls; any may read.
 */
public final class ChainHead {
    /** Asks again after this time although the parties have nothing new. */
    private static final Duration RECHECK = Duration.ofSeconds(4);

    private static final Duration RETRY = Duration.ofMillis(250);
    /** A light client needs time to install and sync. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(50);
    /** A light client is a block or two behind the parties. */
    private static final int USUAL_LAG = 5;

    private final Parties parties;
    private final HeaderTrust trust;
    private final HeaderChain chain;
    private final HeadSettings settings;
    private final InstantSource clock;
    private volatile State state;

    // Only the polling thread uses these.
    private List<BlockInfo> asked = List.of();
    private Instant due = Instant.MIN;
    private Instant headersDue = Instant.MIN;

    /**
     * @param window the blocks that count, oldest first
     * @param latest one of them; empty if there are none
     * @param chosen when it became the latest
     * @param time that of the window's newest block
     * @param failure why the last poll has failed
     * @param waitUntil until when requests wait for a latest block
     */
    private record State(
            List<BlockInfo> window,
            Optional<BlockInfo> latest,
            Instant chosen,
            Instant time,
            Optional<String> failure,
            Instant waitUntil) {}

    public ChainHead(
            Parties parties, HeaderTrust trust, HeaderChain chain, HeadSettings settings, InstantSource clock) {
        this.parties = parties;
        this.trust = trust;
        this.chain = chain;
        this.settings = settings;
        this.clock = clock;
        Instant now = clock.instant();
        Optional<String> failure = Optional.of("The gateway has no block yet.");
        this.state = new State(List.of(), Optional.empty(), now, now, failure, now.plus(START_TIMEOUT));
    }

    /** Looks for a new block. Cheap unless the parties have one, or some seconds have passed. */
    public void poll() throws InterruptedException {
        List<BlockInfo> window = List.of();
        try {
            if (!asked.isEmpty() || !clock.instant().isBefore(due)) {
                window = parties.blocks();
                if (!window.equals(asked) || !clock.instant().isBefore(due)) {
                    ask(window);
                } else if (state.failure().isEmpty()) {
                    choose(state.window(), state.time());
                }
            }
        } catch (MorphogenException e) {
            asked = List.of();
            fail(List.of(), e.explain());
        } catch (HeaderTrust.Conflict e) {
            fail(List.of(), String.valueOf(e.getMessage()));
        } catch (RpcError e) {
            // What was vouched for stays true, until it is too old.
            fail(state.window().stream().filter(window::contains).toList(), e.text());
        }
    }

    private void ask(List<BlockInfo> window) throws HeaderTrust.Conflict, InterruptedException {
        List<BlockInfo> lacking = window.stream()
                .filter(block -> chain.known(block.hash()).isEmpty())
                .toList();
        boolean isRetry = !hasHeader(window.getLast()) && !clock.instant().isBefore(headersDue);
        if (!lacking.isEmpty() && (isRetry || !window.equals(asked))) {
            headersDue = clock.instant().plus(RECHECK);
            parties.headers(lacking).forEach(chain::add);
        }
        asked = window;
        List<BlockInfo> vouched = trust.vouched(window);
        due = clock.instant().plus(vouched.size() < window.size() ? RETRY : RECHECK);
        choose(vouched, timeOf(vouched.getLast()));
    }

    private boolean hasHeader(BlockInfo block) {
        return chain.known(block.hash()).isPresent();
    }

    private Instant timeOf(BlockInfo block) throws InterruptedException {
        try {
            Optional<BlockHeader> header = chain.header(block);
            if (header.isPresent()) {
                return header.get().time();
            }
        } catch (RpcError e) {
            if (hasHeader(block)) {
                throw e;
            }
        }
        // A party that holds the other one back can claim any time, so our own first sight of the block counts too.
        State before = state;
        boolean isSame = !before.window().isEmpty() && before.window().getLast().equals(block);
        Instant seen = isSame ? before.time() : clock.instant();
        return parties.heads().stream().map(PartyHead::since).reduce(seen, Comparators::min);
    }

    private void choose(List<BlockInfo> window, Instant time) {
        State before = state;
        Instant now = clock.instant();
        BlockInfo latest = before.latest()
                .filter(held -> now.isBefore(before.chosen().plus(settings.refresh())) && window.contains(held))
                .orElse(window.getLast());
        Instant chosen = before.latest().equals(Optional.of(latest)) ? before.chosen() : now;
        publish(new State(window, Optional.of(latest), chosen, time, Optional.empty(), Instant.MAX));
    }

    private void fail(List<BlockInfo> stillTrue, String why) {
        State before = state;
        due = clock.instant().plus(RETRY.multipliedBy(2));
        Optional<BlockInfo> latest = before.latest().filter(stillTrue::contains);
        publish(new State(
                latest.isPresent() ? stillTrue : List.of(),
                latest,
                before.chosen(),
                before.time(),
                Optional.of(why),
                Comparators.min(before.waitUntil(), clock.instant().plus(settings.timeout()))));
    }

    private synchronized void publish(State next) {
        if (!next.equals(state)) {
            state = next;
            notifyAll();
        }
    }

    /** Returns the latest block. Fails with the reason if there is none, or if it is too old to be called so. */
    public BlockInfo latest() throws InterruptedException {
        State now = await(_ -> true, Duration.ZERO);
        Optional<String> stale = staleness(now);
        if (stale.isPresent()) {
            throw RpcError.failed(
                    stale.get() + now.failure().map(why -> " " + why).orElse(""));
        }
        return now.latest().orElseThrow();
    }

    /** Returns the latest block as far as there is one, however old. Never waits. */
    public Optional<BlockInfo> last() {
        return state.latest();
    }

    /** Returns the blocks that count, oldest first, once they satisfy a condition or timeout has run out. */
    List<BlockInfo> window(Predicate<List<BlockInfo>> wanted) throws InterruptedException {
        return await(wanted, settings.timeout()).window();
    }

    private synchronized State await(Predicate<List<BlockInfo>> wanted, Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (state.latest().isPresent()
                ? !wanted.test(state.window()) && System.nanoTime() < end
                : clock.instant().isBefore(state.waitUntil())) {
            wait(RETRY.toMillis());
        }
        if (state.latest().isEmpty()) {
            throw RpcError.failed(String.join(" ", problems().values()));
        }
        return state;
    }

    /** Waits until the latest block is another one than this, but only for some seconds. */
    public synchronized Optional<BlockInfo> awaitOther(Optional<BlockInfo> known) throws InterruptedException {
        long end = System.nanoTime() + RECHECK.toNanos();
        while (state.latest().equals(known) && System.nanoTime() < end) {
            TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
        }
        return state.latest();
    }

    /** Returns why the latest block is refused, if it is too old. */
    public Optional<String> staleness() {
        return staleness(state);
    }

    private Optional<String> staleness(State of) {
        return of.latest()
                .filter(_ -> settings.maxAge().isPositive()
                        && of.time().isBefore(clock.instant().minus(settings.maxAge())))
                .map(
                        _ -> "The newest block, " + of.window().getLast().number() + ", is of " + of.time()
                                + ", more than " + settings.maxAge().toSeconds()
                                + " s ago: the chain, a party or the source of"
                                + " headers stands still, or this machine's clock is wrong. For a test chain, add --max-age 0.");
    }

    /** Returns what is wrong, by topics that stay the same while it lasts. */
    public SequencedMap<String, String> problems() {
        State now = state;
        SequencedMap<String, String> problems = new LinkedHashMap<>();
        trust.sources().forEach(source -> source.problem().ifPresent(why -> problems.put(source.name(), why)));
        now.failure()
                .filter(why -> !problems.containsValue(why))
                .ifPresent(why -> problems.put("the latest block", why));
        parties.outages().forEach(outage -> problems.put(outage, outage));
        staleness(now).ifPresent(why -> problems.put("the age of the latest block", why));
        if (now.latest().isPresent()) {
            addLag(problems, now.window().getLast());
        }
        return problems;
    }

    private void addLag(Map<String, String> problems, BlockInfo newest) {
        try {
            List<PartyHead> heads = parties.heads();
            heads.forEach(head -> head.stalled()
                    .ifPresent(why -> problems.put(
                            "party " + head.party(), "Party " + head.party() + " does not follow the chain: " + why)));
            long both = heads.stream()
                    .mapToLong(head -> head.epoch().block().number())
                    .min()
                    .orElseThrow();
            if (!trust.sources().isEmpty() && both - newest.number() > USUAL_LAG) {
                problems.put(
                        "the lag of the source of headers",
                        "The source of headers, " + trust.whose() + ", has fallen behind: it is at block "
                                + newest.number() + ", the parties at " + both + ".");
            }
        } catch (MorphogenException e) {
            problems.putIfAbsent("the latest block", e.explain());
        }
    }
}
