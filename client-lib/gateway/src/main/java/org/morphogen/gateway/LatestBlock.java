package org.morphogen.gateway;

import java.time.Duration;
import java.util.Optional;
import org.morphogen.client.MorphogenClient;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.BlockInfo;

/**
 * Chooses the block that "latest" stands for. A wallet asks for the same balances again and again; at each new block, the
 * parties would have to be asked anew. So the block stays the same for a while, but not after the user has sent a transaction.
 * Thread-safe.
 */
final class LatestBlock {
    /** For so long after a transaction, each new block counts. */
    private static final Duration AFTER_TRANSACTION = Duration.ofMinutes(5);
    /** The parties may get a block later than the node that has told the wallet of it. */
    private static final Duration PATIENCE = Duration.ofSeconds(12);

    private static final long PAUSE_MILLIS = 50;

    private final MorphogenClient client;
    private final Duration refresh;
    private Optional<BlockInfo> chosen = Optional.empty();
    private long chosenAt;
    private Optional<Long> transactionAt = Optional.empty();
    private long expected;

    LatestBlock(MorphogenClient client, Duration refresh) {
        this.client = client;
        this.refresh = refresh;
    }

    /** Returns the block. */
    synchronized BlockInfo get() throws InterruptedException {
        if (chosen.isEmpty() || isOver(chosen.get())) {
            chosen = Optional.of(newest());
            chosenAt = System.nanoTime();
        }
        return chosen.get();
    }

    private boolean isOver(BlockInfo block) {
        long now = System.nanoTime();
        return now - chosenAt >= refresh.toNanos()
                || transactionAt
                        .filter(at -> now - at < AFTER_TRANSACTION.toNanos())
                        .isPresent()
                || block.number() < expected
                || !isHeld(block);
    }

    /** Returns whether both parties still have the state after a block. Asks nobody. */
    private boolean isHeld(BlockInfo block) {
        try {
            return client.atBlock(block.hash()).asOf().block().equals(block);
        } catch (MorphogenException e) {
            return false;
        }
    }

    private BlockInfo newest() throws InterruptedException {
        long begin = System.nanoTime();
        BlockInfo newest = client.newest().block();
        while (newest.number() < expected && System.nanoTime() - begin < PATIENCE.toNanos()) {
            wait(PAUSE_MILLIS);
            newest = client.newest().block();
        }
        expected = Math.min(expected, newest.number());
        return newest;
    }

    /** Says that the wallet has heard of the block with this number, so that it may expect what happened there. */
    synchronized void expect(long number) {
        expected = Math.max(expected, number);
    }

    /** Says that the user has sent a transaction. */
    synchronized void transactionSent() {
        transactionAt = Optional.of(System.nanoTime());
    }
}
