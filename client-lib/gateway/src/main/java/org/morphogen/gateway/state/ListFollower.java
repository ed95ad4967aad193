package org.morphogen.gateway.state;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.head.Parties;
import org.morphogen.rlp.RlpException;
import org.morphogen.server.ethereum.HeaderFields;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the access list (EIP-7928) of every block, whole, while the wallet is in use. What it fetches depends on when the user has asked
 * something, never on what a list holds. Thread-safe.
 */
final class ListFollower {
    private static final Logger LOG = LoggerFactory.getLogger(ListFollower.class);
    private static final int MAX_BLOCKS = 64;
    private static final long IN_USE_MILLIS = 600_000;

    private final Parties parties;
    private final HeaderChain chain;
    private final StateCache cache;
    private final LongSupplier clock;
    private final ReentrantLock fetching = new ReentrantLock();
    private volatile long usedUntil = Long.MIN_VALUE;

    /** @param clock monotonic, in milliseconds */
    ListFollower(Parties parties, HeaderChain chain, StateCache cache, LongSupplier clock) {
        this.parties = parties;
        this.chain = chain;
        this.cache = cache;
        this.clock = clock;
    }

    /** Carries what is known to a block at which the wallet reads. */
    void use(BlockInfo block) throws InterruptedException {
        usedUntil = clock.getAsLong() + IN_USE_MILLIS;
        reach(block);
    }

    /** Carries what is known to a new block, if the wallet is in use. */
    void follow(BlockInfo latest) throws InterruptedException {
        if (clock.getAsLong() < usedUntil) {
            reach(latest);
        }
    }

    private void reach(BlockInfo block) throws InterruptedException {
        if (cache.has(block.hash())) {
            return;
        }
        fetching.lockInterruptibly();
        try {
            for (BlockHeader header : pathTo(block)) {
                Optional<byte[]> list = parties.accessList(header);
                if (list.isEmpty()) {
                    break;
                }
                cache.follow(header, list.get());
            }
        } catch (RlpException | MorphogenException e) {
            LOG.warn(
                    "An access list cannot be read, so values are proved anew. If the chain has had a fork, upgrade Morphogen.");
        } finally {
            cache.add(block);
            fetching.unlock();
        }
    }

    /** Returns the blocks that lead from one in the cache to this one; none if lists do not. */
    private List<BlockHeader> pathTo(BlockInfo block) {
        List<BlockHeader> path = chain.knownFrom(block.hash())
                .limit(MAX_BLOCKS)
                .takeWhile(header -> !cache.has(header.block().hash()) && listsAllChanges(header))
                .toList()
                .reversed();
        return !path.isEmpty() && cache.has(path.getFirst().parentHash()) ? path : List.of();
    }

    /**
     * A fork may change state outside its blocks' lists, which coordinators would notice by the state root, but a wallet never.
     * So nothing is carried into the first block with new fields in its header, nor into one with unknown fields.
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
