package org.morphogen.gateway.head;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** Finds the head: asks the parties for their window and its headers, and the sources of headers for their word. Not thread-safe. */
final class HeadPoller {
    /** Asks again after this time although the parties have nothing new. */
    private static final Duration RECHECK = Duration.ofSeconds(4);

    private static final Duration RETRY = Duration.ofMillis(250);
    /** Lists carry values over at most so many blocks. */
    private static final int MAX_GAP = 64;

    private final Parties parties;
    private final HeaderTrust trust;
    private final HeaderChain chain;
    private final Freshness freshness;
    private final Duration refresh;
    private final InstantSource clock;

    private List<BlockInfo> asked = List.of();
    private Instant due = Instant.MIN;
    private Instant headersDue = Instant.MIN;
    private long firstNumber = Long.MAX_VALUE;
    /** The head that was found last, whatever the refresh says. */
    private Optional<Head> found = Optional.empty();

    private Optional<Head> chosen = Optional.empty();
    /** Until when the refresh keeps the latest block. */
    private Instant keptUntil = Instant.MIN;

    /**
     * What a poll has found.
     *
     * @param partiesNumber the newest block that both parties list
     * @param failure why it has failed. What was vouched for before may stay the head all the same
     */
    record Result(Optional<Head> head, long partiesNumber, Optional<String> failure) {}

    HeadPoller(
            Parties parties,
            HeaderTrust trust,
            HeaderChain chain,
            Freshness freshness,
            Duration refresh,
            InstantSource clock) {
        this.parties = parties;
        this.trust = trust;
        this.chain = chain;
        this.freshness = freshness;
        this.refresh = refresh;
        this.clock = clock;
    }

    /** Returns nothing, and is cheap, unless the parties have a new block or some seconds have passed. */
    Optional<Result> poll() throws InterruptedException {
        boolean isDue = !clock.instant().isBefore(due);
        if (asked.isEmpty() && !isDue) {
            return Optional.empty();
        }
        List<BlockInfo> window = List.of();
        try {
            window = parties.blocks();
            return isDue || !window.equals(asked) ? Optional.of(ask(window)) : Optional.empty();
        } catch (MorphogenException e) {
            asked = List.of();
            return Optional.of(failed(List.of(), e.explain()));
        } catch (HeaderTrust.Conflict e) {
            return Optional.of(failed(List.of(), String.valueOf(e.getMessage())));
        } catch (RpcError e) {
            return Optional.of(failed(window, e.text()));
        }
    }

    private Result ask(List<BlockInfo> window) throws HeaderTrust.Conflict, InterruptedException {
        fetchHeaders(window);
        asked = window;
        Head vouched = trust.vouched(window);
        if (!found.map(Head::latest).equals(Optional.of(vouched.latest()))) {
            firstNumber = Math.min(firstNumber, window.getFirst().number());
            fetchAncestors(vouched.latest());
        }
        Head newest = new Head(vouched.window(), vouched.latest(), timeOf(vouched));
        found = Optional.of(newest);
        choose(newest);
        due = clock.instant().plus(vouched.window().size() < window.size() ? RETRY : RECHECK);
        if (keptUntil.isAfter(clock.instant())) {
            due = Comparators.min(due, keptUntil);
        }
        return new Result(chosen, window.getLast().number(), Optional.empty());
    }

    private void fetchHeaders(List<BlockInfo> window) {
        List<BlockInfo> lacking =
                window.stream().filter(block -> !hasHeader(block)).toList();
        boolean isRetry = !hasHeader(window.getLast()) && !clock.instant().isBefore(headersDue);
        if (!lacking.isEmpty() && (isRetry || !window.equals(asked))) {
            headersDue = clock.instant().plus(RECHECK);
            parties.headers(lacking).forEach(chain::add);
        }
    }

    private boolean hasHeader(BlockInfo block) {
        return chain.known(block.hash()).isPresent();
    }

    /** A party that leaves blocks out of its window would otherwise break the chain of lists, and so force lookups. */
    private void fetchAncestors(BlockInfo newest) {
        Optional<BlockHeader> child = chain.known(newest.hash());
        for (long left = Math.min(MAX_GAP - 1, newest.number() - firstNumber); left > 0 && child.isPresent(); left--) {
            Bytes32 parent = child.get().parentHash();
            if (chain.known(parent).isEmpty()) {
                parties.ancestors(child.get(), 1).forEach(chain::add);
            }
            child = chain.known(parent);
        }
    }

    private Optional<Instant> timeOf(Head vouched) throws InterruptedException {
        BlockInfo block = vouched.latest();
        try {
            Optional<BlockHeader> header = chain.header(block);
            if (header.isPresent()) {
                return header.map(BlockHeader::time);
            }
        } catch (RpcError e) {
            if (hasHeader(block)) {
                throw e;
            }
        }
        if (trust.hasSources()) {
            return vouched.time();
        }
        // A party that holds the other one back can claim any time, so our own first sight of the block counts too.
        Instant seen = found.filter(before -> before.latest().equals(block))
                .flatMap(Head::time)
                .orElseGet(clock::instant);
        return Optional.of(parties.heads().stream().map(PartyHead::since).reduce(seen, Comparators::min));
    }

    private void choose(Head newest) throws InterruptedException {
        if (chosen.isPresent() && mayStay(chosen.get(), newest)) {
            chosen = Optional.of(chosen.get().within(newest.window()));
            return;
        }
        if (!chosen.map(Head::latest).equals(Optional.of(newest.latest()))) {
            keptUntil = clock.instant().plus(refresh);
        }
        chosen = Optional.of(newest);
    }

    /** The refresh keeps a block only while it is on the chain, and stays fresh until the next poll. */
    private boolean mayStay(Head before, Head newest) throws InterruptedException {
        Instant now = clock.instant();
        if (!now.isBefore(keptUntil)
                || !newest.window().contains(before.latest())
                || freshness.staleness(before, now.plus(RECHECK)).isPresent()) {
            return false;
        }
        try {
            trust.requireAncestor(before.latest(), newest.latest(), chain);
            return true;
        } catch (HeaderTrust.Conflict | RpcError e) {
            return false;
        }
    }

    /** What was vouched for stays true while the parties still list it, until it is too old. */
    private Result failed(List<BlockInfo> listed, String why) {
        due = clock.instant().plus(RETRY.multipliedBy(2));
        chosen = chosen.filter(head -> listed.contains(head.latest()) && listed.contains(head.newest()))
                .map(head -> head.within(
                        head.window().stream().filter(listed::contains).toList()));
        return new Result(chosen, listed.isEmpty() ? 0 : listed.getLast().number(), Optional.of(why));
    }
}
