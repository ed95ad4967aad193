package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.morphogen.hash.Bytes32;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.snapshot.BlockInfo;

/**
 * Finds the block of one of the user's transactions, but only just after its receipt was answered, which is when MetaMask
 * asks. Otherwise any caller could try the hashes of all old blocks, and the one that is answered would name the user.
 * Thread-safe.
 */
public final class OwnBlocks {
    private static final Duration OPEN = Duration.ofSeconds(30);

    private final SentStore sent;
    private final MonotonicClock clock;
    private final Map<Bytes32, Long> answeredNanos = new ConcurrentHashMap<>();

    OwnBlocks(SentStore sent, MonotonicClock clock) {
        this.sent = sent;
        this.clock = clock;
    }

    void noteReceipt(Bytes32 transaction) {
        expire();
        if (sent.find(transaction)
                .flatMap(SentTransaction::outcome)
                .filter(found -> found.receipt().isObject())
                .isPresent()) {
            answeredNanos.put(transaction, clock.nanos());
        }
    }

    Optional<Long> numberOf(Bytes32 block) {
        return transactionsIn(block)
                .findFirst()
                .flatMap(SentTransaction::searched)
                .map(BlockInfo::number);
    }

    /** Returns a stored block, with the hashes of its transactions, unless a reorg could still replace it. */
    public Optional<JsonNode> settled(Bytes32 block) {
        return transactionsIn(block)
                .filter(SentTransaction::isSettled)
                .flatMap(one -> one.block().stream())
                .findFirst();
    }

    private Stream<SentTransaction> transactionsIn(Bytes32 block) {
        expire();
        return answeredNanos.keySet().stream()
                .flatMap(hash -> sent.find(hash).stream())
                .filter(one -> one.outcome().isPresent()
                        && one.searched().orElseThrow().hash().equals(block));
    }

    private void expire() {
        answeredNanos.values().removeIf(at -> clock.nanos() - at >= OPEN.toNanos());
    }
}
