package org.morphogen.gateway.state;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.failure.MorphogenException;
import org.morphogen.rlp.RlpException;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the access list of every block, whole, while the wallet is in use. What it fetches depends on when the user has asked
 * something, never on what a list holds. Thread-safe.
 */
final class ListFollower {
    private static final Logger LOG = LoggerFactory.getLogger(ListFollower.class);
    private static final int MAX_BLOCKS = 64;
    private static final Duration IN_USE = Duration.ofMinutes(10);

    private final StateSource source;
    private final StateCache cache;
    private final InstantSource clock;
    private final ReentrantLock fetching = new ReentrantLock();
    private volatile Instant usedUntil = Instant.MIN;

    ListFollower(StateSource source, StateCache cache, InstantSource clock) {
        this.source = source;
        this.cache = cache;
        this.clock = clock;
    }

    /** Carries what is known to a block at which the wallet reads. */
    void use(BlockInfo block) throws InterruptedException {
        usedUntil = clock.instant().plus(IN_USE);
        reach(block);
    }

    /** Carries what is known to a new block, if the wallet is in use. */
    void follow(BlockInfo latest) throws InterruptedException {
        if (clock.instant().isBefore(usedUntil)) {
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
                Optional<byte[]> list = source.accessList(header);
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
        List<BlockHeader> path = source.headersFrom(block.hash())
                .limit(MAX_BLOCKS)
                .takeWhile(header -> !cache.has(header.block().hash())
                        && header.accessListHash().isPresent())
                .toList()
                .reversed();
        return !path.isEmpty() && cache.has(path.getFirst().parentHash()) ? path : List.of();
    }
}
