package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Iterables;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.morphogen.gateway.blocks.BlockRange;
import org.morphogen.gateway.blocks.BlockReceipts;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** Finds transactions and receipts by their hashes: the user's own however old, those of others within a limit. Thread-safe. */
public final class TransactionQueries {
    private static final int MAX_AWAITED = 4096;

    private final BlockQueries blocks;
    private final BlockFollower follower;
    private final SentStore sent;
    private final SentSearch search;
    /** Hashes whose receipts were asked for in vain. Secret. */
    private final Set<Bytes32> awaited = Collections.newSetFromMap(CacheBuilder.newBuilder()
            .maximumSize(MAX_AWAITED)
            .<Bytes32, Boolean>build()
            .asMap());

    public TransactionQueries(BlockQueries blocks, BlockFollower follower, SentStore sent) {
        this.blocks = blocks;
        this.follower = follower;
        this.sent = sent;
        this.search = new SentSearch(sent, blocks.names().head(), blocks.names().chain(), blocks.store());
    }

    /** Answers eth_getTransactionReceipt. */
    public JsonNode receipt(Bytes32 hash) throws InterruptedException {
        BlockInfo latest = blocks.names().head().latest();
        Optional<SentTransaction> own = own(hash, latest);
        Optional<SentTransaction.Outcome> outcome = outcome(hash, own, latest);
        if (outcome.isEmpty() && own.isEmpty() && !reachesGenesis(latest)) {
            awaited.add(hash);
            throw notFound();
        }
        return outcome.map(SentTransaction.Outcome::receipt).orElse(NullNode.getInstance());
    }

    /** Answers eth_getTransactionByHash. */
    public JsonNode transaction(Bytes32 hash) throws InterruptedException {
        BlockInfo latest = blocks.names().head().latest();
        Optional<SentTransaction> own = own(hash, latest);
        Optional<SentTransaction.Outcome> outcome = outcome(hash, own, latest);
        // Who has asked for the receipt waits for a transaction that was sent elsewhere, and takes null for "not yet".
        if (outcome.isEmpty() && own.isEmpty() && !reachesGenesis(latest) && !awaited.contains(hash)) {
            throw notFound();
        }
        return outcome.map(SentTransaction.Outcome::transaction)
                .or(() -> own.filter(one -> isPending(one, latest))
                        .map(one -> one.transaction().json()))
                .orElse(NullNode.getInstance());
    }

    /** Returns the number of the block with this hash, if one of the user's transactions is in it. */
    public OptionalLong blockOfOwn(Bytes32 block) {
        return sent.all().stream()
                .filter(one -> one.outcome().isPresent())
                .flatMap(one -> one.searched().stream())
                .filter(found -> found.hash().equals(block))
                .mapToLong(BlockInfo::number)
                .findFirst();
    }

    /** Looks for the transactions that are open in new blocks, and keeps the follower going for them. */
    public void advance(BlockInfo latest) throws InterruptedException {
        for (SentTransaction one : sent.all()) {
            if (!one.isSettled() && one.age(latest) <= Relay.PENDING_BLOCKS) {
                if (one.outcome().isEmpty()) {
                    follower.keepGoing(latest);
                }
                var _ = search.advance(one.transaction().hash(), Duration.ZERO);
            }
        }
    }

    /**
     * A relay may take a transaction that was mined long before, or not answer. So one that does not come is searched like
     * those of others, once the upstream has seen from the following of blocks that it does not.
     */
    private Optional<SentTransaction.Outcome> outcome(Bytes32 hash, Optional<SentTransaction> own, BlockInfo latest)
            throws InterruptedException {
        long due = BlockRange.around(latest.number(), latest.number()).first() - BlockRange.ALIGNED;
        boolean isSure = own.filter(one -> one.outcome().isPresent()
                        || (one.accepted() && one.sentAt().orElse(due) >= due))
                .isPresent();
        return isSure ? own.flatMap(SentTransaction::outcome) : ofOthers(hash, latest);
    }

    private Optional<SentTransaction> own(Bytes32 hash, BlockInfo latest) throws InterruptedException {
        Optional<SentTransaction> known = sent.find(hash);
        if (known.flatMap(SentTransaction::outcome).isEmpty()) {
            follower.keepGoing(latest);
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
        for (BlockRange range : searched(latest).pieces().reversed()) {
            OptionalLong number = blocks.store().find(latest, range, hash);
            if (number.isPresent()) {
                BlockReceipts block = blocks.store()
                        .withReceipts(latest, new BlockRange(number.getAsLong(), number.getAsLong()))
                        .getFirst();
                int index = Iterables.indexOf(
                        block.block().transactions(), one -> one.hash().equals(hash));
                return Optional.of(SentTransaction.Outcome.of(block, index));
            }
        }
        return Optional.empty();
    }

    private BlockRange searched(BlockInfo latest) {
        long oldest = Math.max(0, latest.number() - blocks.limits().searchBlocks() + 1);
        return new BlockRange(
                BlockRange.around(/* number= */ oldest, /* newest= */ latest.number())
                        .first(),
                latest.number());
    }

    private boolean reachesGenesis(BlockInfo latest) {
        return searched(latest).first() == 0;
    }

    /** Null would mean that there is no such transaction; a wallet would call a paid one dropped. */
    private RpcError notFound() {
        return RpcError.failed(
                "The transaction is not in the last " + blocks.limits().searchBlocks()
                        + " blocks (--search-blocks), and was not sent through this gateway. It may be pending, or older.");
    }
}
