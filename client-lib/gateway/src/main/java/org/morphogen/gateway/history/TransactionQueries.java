package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.google.common.collect.Iterables;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.gateway.blocks.BlockRange;
import org.morphogen.gateway.blocks.BlockReceipts;
import org.morphogen.gateway.blocks.ChainBlocks;
import org.morphogen.gateway.blocks.PartyBlocks;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** Finds transactions and receipts by their hashes: the user's own however old, those of others within a limit. Thread-safe. */
public final class TransactionQueries {
    private static final int MAX_AWAITED = 4096;

    private final BlockQueries blocks;
    private final Consumer<BlockInfo> keepGoing;
    private final SentStore sent;
    private final SentSearch search;
    /** Hashes whose receipts were asked for in vain. Secret. */
    private final Recent<Bytes32, Boolean> awaited = new Recent<>(MAX_AWAITED);

    /** @param keepGoing hears at which block a transaction is open */
    TransactionQueries(BlockQueries blocks, Consumer<BlockInfo> keepGoing, SentStore sent) {
        this.blocks = blocks;
        this.keepGoing = keepGoing;
        this.sent = sent;
        this.search = new SentSearch(sent, blocks.names().head(), blocks.store());
    }

    /** Answers eth_getTransactionReceipt. */
    public JsonNode receipt(Bytes32 hash) throws InterruptedException {
        Optional<SentTransaction.Outcome> outcome = find(hash);
        if (outcome.isEmpty()) {
            awaited.add(hash, true);
            throw notFound();
        }
        return outcome.get().receipt();
    }

    /** Answers eth_getTransactionByHash. */
    public JsonNode transaction(Bytes32 hash) throws InterruptedException {
        Optional<SentTransaction.Outcome> outcome = find(hash);
        // Who has asked for the receipt waits for a transaction that was sent elsewhere, and takes null for "not yet".
        if (outcome.isEmpty() && awaited.find(hash).isEmpty()) {
            throw notFound();
        }
        return outcome.orElse(SentTransaction.Outcome.NONE).transaction();
    }

    /** Looks for the transactions that are open in new blocks, and keeps the follower going for them. */
    public void advance(BlockInfo latest) throws InterruptedException {
        for (SentTransaction one : sent.all()) {
            boolean isFree = !blocks.store().areFromParties() || search.needsNoFetch(one, latest);
            if (isFree && !one.isSettled() && one.age(latest) <= Relay.PENDING_BLOCKS) {
                if (one.outcome().isEmpty()) {
                    keepGoing.accept(latest);
                }
                var _ = search.advance(one.transaction().hash(), Duration.ZERO);
            }
        }
    }

    /** Returns what a wallet gets for a hash; empty if the transaction may be older than the search has reached. */
    private Optional<SentTransaction.Outcome> find(Bytes32 hash) throws InterruptedException {
        BlockInfo latest = blocks.names().head().latest();
        Optional<SentTransaction> own = own(hash, latest);
        Optional<SentTransaction.Outcome> outcome = own.flatMap(SentTransaction::outcome);
        if (outcome.isEmpty() && own.isPresent() && blocks.store().areFromParties()) {
            // A relay may take one that was mined before. A suffix would tell the parties that the wallet waits.
            outcome = outcomeIn(
                    blocks.store().atHand().stream()
                            .filter(one -> blocks.names()
                                    .chain()
                                    .links(latest, one.block().header().block())),
                    hash);
        } else if (outcome.isEmpty()
                && own.filter(one -> isExpected(one, latest)).isEmpty()) {
            outcome = ofOthers(hash, latest);
        }
        if (outcome.isPresent()) {
            return outcome;
        }
        if (own.isPresent() && isPending(own.get(), latest)) {
            return Optional.of(
                    new SentTransaction.Outcome(own.get().transaction().json(), NullNode.getInstance()));
        }
        boolean isAbsent =
                own.isPresent() || searchedFrom(latest) == 0 || blocks.limits().nullReceipts();
        return isAbsent ? Optional.of(SentTransaction.Outcome.NONE) : Optional.empty();
    }

    /**
     * Returns whether the user's transaction is looked for in new blocks alone. A relay may take one that was mined long before,
     * or not answer. So one that does not come is searched like those of others, once the upstream has seen from the following of
     * blocks that it does not.
     */
    private static boolean isExpected(SentTransaction one, BlockInfo latest) {
        long since = BlockRange.around(latest.number(), latest.number()).first() - BlockRange.ALIGNED;
        return one.accepted() && one.sentAt().orElse(since) >= since;
    }

    private Optional<SentTransaction> own(Bytes32 hash, BlockInfo latest) throws InterruptedException {
        Optional<SentTransaction> known = sent.find(hash);
        if (known.flatMap(SentTransaction::outcome).isEmpty()) {
            keepGoing.accept(latest);
        }
        return known.isEmpty() ? known : search.await(hash);
    }

    private boolean isPending(SentTransaction one, BlockInfo latest) {
        return Relay.isRecent(one, latest)
                && sent.all().stream()
                        .noneMatch(other -> other.accepted()
                                && other.sequence() > one.sequence()
                                && other.transaction().conflictsWith(one.transaction()));
    }

    private Optional<SentTransaction.Outcome> ofOthers(Bytes32 hash, BlockInfo latest) throws InterruptedException {
        long last = latest.number();
        if (blocks.store().areFromParties()) {
            Optional<SentTransaction.Outcome> outcome = outcomeIn(blocks.store().suffix(latest).stream(), hash);
            if (outcome.isPresent()) {
                return outcome;
            }
            last = blocks.store().firstOfSuffix(latest) - 1;
        }
        BlockRange searched = new BlockRange(searchedFrom(latest), last);
        for (BlockInfo block : blocks.store().findAtHand(hash)) {
            // The newer blocks are searched in whole ranges below, whichever of them are at hand.
            if (block.number() < searched.first()
                    && blocks.names()
                            .chain()
                            .header(latest, block.number())
                            .block()
                            .equals(block)) {
                return Optional.of(outcomeIn(block, hash, latest));
            }
        }
        for (BlockRange range : searched.pieces().reversed()) {
            Optional<BlockInfo> block = blocks.store().find(latest, range, hash);
            if (block.isPresent()) {
                return Optional.of(outcomeIn(block.get(), hash, latest));
            }
        }
        return Optional.empty();
    }

    private SentTransaction.Outcome outcomeIn(BlockInfo block, Bytes32 hash, BlockInfo latest)
            throws InterruptedException {
        return outcomeIn(Stream.of(blocks.store().one(latest, block.number())), hash)
                .orElseThrow();
    }

    private static Optional<SentTransaction.Outcome> outcomeIn(Stream<BlockReceipts> searched, Bytes32 hash) {
        return searched.flatMap(block -> IntStream.of(Iterables.indexOf(
                                block.block().transactions(), one -> one.hash().equals(hash)))
                        .filter(index -> index >= 0)
                        .mapToObj(index -> SentTransaction.Outcome.of(block, index)))
                .findFirst();
    }

    /** Returns the oldest block in which a transaction of others is searched. */
    private long searchedFrom(BlockInfo latest) {
        long oldest = Math.max(0, latest.number() - blocks.limits().searchBlocks() + 1);
        ChainBlocks store = blocks.store();
        return store.areFromParties() && (store.upstream().isEmpty() || oldest >= store.firstOfSuffix(latest))
                ? store.firstOfSuffix(latest)
                : BlockRange.around(oldest, oldest).first();
    }

    /** Null would mean that there is no such transaction; a wallet would call a paid one dropped. */
    private RpcError notFound() {
        String searched = blocks.store().chain().isCovered()
                ? "the blocks that --cover has at hand"
                : "the last " + searchedCount() + " blocks (--search-blocks; more than 256 need --upstream)";
        return RpcError.failed("The transaction is not in " + searched
                + ", and was not sent through this gateway. It may be pending, or older."
                + " To get null instead, start the gateway with --null-receipts.");
    }

    private int searchedCount() {
        int wanted = blocks.limits().searchBlocks();
        return blocks.store().upstream().isPresent() ? wanted : PartyBlocks.reach(wanted);
    }
}
