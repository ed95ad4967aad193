package org.morphogen.gateway.blocks;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;

/**
 * Fetches one part of blocks, their bodies or their receipts, and decides when a failure is tried again. For the receipts of
 * a new block the clock does that, not a wallet's polls: those end when something is found. Thread-safe.
 */
final class BlockFetcher<T> {
    /** The clock makes so many attempts, in about a minute, unless blocks are followed. */
    private static final int MAX_ATTEMPTS = 7;

    private static final long MAX_DELAY_MILLIS = 60_000;
    /** A retry that is overdue by so long is not the clock's any more. */
    private static final long OVERDUE_MILLIS = 30_000;

    private static final long LASTING_MILLIS = 600_000;
    private static final int MAX_FAILURES = 16 * BlockRange.ALIGNED;

    private record Failure(BlockHeader header, RpcError error, int attempts, long dueAt) {}

    private final Upstream upstream;
    private final boolean isOnTheClock;
    private final Function<BlockHeader, Optional<T>> kept;
    private final Upstream.Fetch<BlockHeader, T> fetch;
    private final SharedFetches<Bytes32, T> fetching = new SharedFetches<>();
    private final Recent<Bytes32, Failure> failures = new Recent<>(MAX_FAILURES);

    /**
     * @param isOnTheClock whether {@link #retry} is called
     * @param kept finds what fetch has given before
     */
    BlockFetcher(
            Upstream upstream,
            boolean isOnTheClock,
            Function<BlockHeader, Optional<T>> kept,
            Upstream.Fetch<BlockHeader, T> fetch) {
        this.isOnTheClock = isOnTheClock;
        this.upstream = upstream;
        this.kept = kept;
        this.fetch = fetch;
    }

    /** Returns whether asking again is of no use. */
    static boolean willLast(RpcError error) {
        return UpstreamFailure.PRUNED.caused(error) || UpstreamFailure.TOO_LARGE.caused(error);
    }

    boolean isAtHand(BlockHeader header) {
        return kept.apply(header).isPresent();
    }

    T get(BlockHeader header) throws InterruptedException {
        Optional<T> found = kept.apply(header);
        if (found.isPresent()) {
            return found.get();
        }
        Optional<Failure> failure = failures.find(header.block().hash())
                .filter(one -> upstream.now() < one.dueAt() + (isOfTheClock(one) ? OVERDUE_MILLIS : 0));
        if (failure.isPresent()) {
            throw failure.get().error();
        }
        return attempt(header);
    }

    private boolean isOfTheClock(Failure failure) {
        return isOnTheClock && upstream.isNew(failure.header().block().number()) && !willLast(failure.error());
    }

    private T attempt(BlockHeader header) throws InterruptedException {
        Bytes32 hash = header.block().hash();
        return fetching.once(hash, () -> {
            try {
                Optional<T> found = kept.apply(header);
                T value = found.isPresent() ? found.get() : fetch.apply(header);
                failures.removeIf(one -> one.header().block().hash().equals(hash));
                return value;
            } catch (RpcError e) {
                int before = failures.find(hash).map(Failure::attempts).orElse(0);
                failures.add(hash, new Failure(header, e, before + 1, upstream.now() + delayMillis(e, before)));
                throw e;
            }
        });
    }

    private static long delayMillis(RpcError error, int attemptsBefore) {
        if (willLast(error)) {
            return LASTING_MILLIS;
        }
        return attemptsBefore == 0 ? 0 : Math.min(1000L << Math.min(attemptsBefore, MAX_ATTEMPTS), MAX_DELAY_MILLIS);
    }

    /** Tries those new blocks again whose time has come. */
    void retry(boolean isFollowing) throws InterruptedException {
        List<Failure> due = failures.all().stream()
                .filter(one -> isOfTheClock(one) && one.dueAt() <= upstream.now())
                .filter(one -> isFollowing || one.attempts() < MAX_ATTEMPTS)
                .toList();
        var _ = Upstream.forAll(due, one -> {
            try {
                return Optional.of(attempt(one.header()));
            } catch (RpcError e) {
                return Optional.empty();
            }
        });
    }
}
