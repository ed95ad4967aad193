package org.morphogen.gateway.state;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.AtomicLongMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Gatherers;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.head.Parties;
import org.morphogen.gateway.head.Usage;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;
import org.morphogen.server.ethereum.HeaderFields;
import org.morphogen.snapshot.BlockInfo;

/**
 * Fetches a list of every block, whole, while the wallet is in use: its access list (EIP-7928), or else its change list. What it
 * fetches depends on when the user has asked something, never on what a list holds. Thread-safe.
 */
public final class ListFollower {
    /** After a longer gap, lookups are cheaper than the lists. */
    private static final int MAX_BLOCKS = 64;
    /** One after another, the lists of a gap would take hundreds of round trips. */
    private static final int AT_ONCE = 8;
    /** The user is told of a missed list for so many blocks. */
    private static final int SHOWN_BLOCKS = 64;

    private final Parties parties;
    private final HeaderChain chain;
    private final StateCache cache;
    private final CodeStore codes;
    private final Usage usage;
    private final BlockWrites.Keys keys = new BlockWrites.Keys();
    private final AtomicLongMap<ListOutcome> counts = AtomicLongMap.create();
    private final ReentrantLock fetching = new ReentrantLock();
    private final boolean trustsChangeLists;

    private volatile boolean hasSeenForgery;
    private volatile Optional<Miss> lastMiss = Optional.empty();

    private record Fetched(BlockHeader header, ListOutcome outcome, Optional<BlockWrites> writes) {
        static Fetched of(BlockHeader header, Optional<BlockWrites> writes) {
            return new Fetched(header, writes.isPresent() ? ListOutcome.FOLLOWED : ListOutcome.NOT_SENT, writes);
        }
    }

    private record Miss(ListOutcome outcome, long block) {}

    ListFollower(
            Parties parties,
            HeaderChain chain,
            StateCache cache,
            CodeStore codes,
            Usage usage,
            boolean trustsChangeLists) {
        this.parties = parties;
        this.chain = chain;
        this.cache = cache;
        this.codes = codes;
        this.usage = usage;
        this.trustsChangeLists = trustsChangeLists;
    }

    /** Carries what is known to a new block, if the wallet is in use. */
    public void follow(BlockInfo block) throws InterruptedException {
        if (!usage.isInUse() || cache.has(block.hash())) {
            return;
        }
        fetching.lockInterruptibly();
        try {
            for (List<BlockHeader> some : Lists.partition(pathTo(block), AT_ONCE)) {
                if (!applyAll(some)) {
                    break;
                }
            }
        } finally {
            cache.add(block);
            fetching.unlock();
        }
    }

    /** Fetches lists side by side, and applies them in their order. Returns whether all were there. */
    private boolean applyAll(List<BlockHeader> headers) {
        return headers.stream().gather(Gatherers.mapConcurrent(AT_ONCE, this::fetch)).toList().stream()
                .allMatch(this::apply);
    }

    private Fetched fetch(BlockHeader header) {
        try {
            if (listsAllChanges(header)) {
                return Fetched.of(header, parties.accessList(header).map(rlp -> BlockWrites.ofAccessList(rlp, codes)));
            }
            BlockInfo block = header.block();
            List<Optional<Bytes32>> digests = parties.changeListDigests(block);
            return ListOutcome.ofDigests(digests.getFirst(), digests.getLast())
                    .map(obstacle -> new Fetched(header, obstacle, Optional.empty()))
                    .orElseGet(() -> Fetched.of(
                            header, parties.changeList(block).map(rlp -> BlockWrites.ofChangeList(rlp, block, keys))));
        } catch (RlpException e) {
            return new Fetched(header, ListOutcome.UNREADABLE, Optional.empty());
        } catch (MorphogenException e) {
            return Fetched.of(header, Optional.empty());
        }
    }

    /** Returns whether the list has carried the values on. */
    private boolean apply(Fetched list) {
        long number = list.header().block().number();
        list.writes().ifPresent(writes -> cache.follow(list.header(), writes));
        counts.incrementAndGet(list.outcome());
        lastMiss = list.writes().isPresent()
                ? lastMiss.filter(miss -> number < miss.block() + SHOWN_BLOCKS)
                : Optional.of(new Miss(list.outcome(), number));
        return list.writes().isPresent();
    }

    /** Forgets all that was carried, and follows no more change lists, because a proof has shown one to be wrong. */
    void distrust() {
        hasSeenForgery = true;
        cache.clear();
    }

    /** Returns how many lists have come to this end. */
    public long count(ListOutcome outcome) {
        return counts.get(outcome);
    }

    /** Returns why values had to be looked up anew, if that was so lately. */
    public Optional<String> miss() {
        return lastMiss.map(miss -> miss.outcome().sentence(miss.block()));
    }

    /** Returns what the user must know of a wrong change list. */
    Optional<String> problem() {
        return Optional.of(
                        "A proof contradicts a change list that both parties have stated, so earlier answers may have been"
                                + " wrong. Values are proven at every block until the next start. Inform both operators, without saying"
                                + " what you read.")
                .filter(_ -> hasSeenForgery);
    }

    /** Returns the blocks that lead from one in the cache to this one; none if lists cannot. */
    private List<BlockHeader> pathTo(BlockInfo block) {
        boolean takesChangeLists = trustsChangeLists && !hasSeenForgery;
        List<BlockHeader> path = chain.knownFrom(block.hash())
                .limit(MAX_BLOCKS)
                .takeWhile(header -> !cache.has(header.block().hash()) && (takesChangeLists || listsAllChanges(header)))
                .toList()
                .reversed();
        return !path.isEmpty() && cache.has(path.getFirst().parentHash()) ? path : List.of();
    }

    /**
     * A fork may change state outside its blocks' access lists, which coordinators would notice by the state root, but a wallet never.
     * So they carry nothing into the first block with new fields in its header, nor into one with unknown fields.
     */
    private boolean listsAllChanges(BlockHeader header) {
        int fields = header.fields().size();
        return header.accessListHash().isPresent()
                && fields <= HeaderFields.NAMES.size()
                && chain.known(header.parentHash())
                        .filter(parent -> parent.fields().size() == fields)
                        .isPresent();
    }
}
