package org.morphogen.node.query;

import java.util.function.LongSupplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.carousel.ScanRequest;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.server.grpc.FairShares;
import org.morphogen.server.grpc.Peer;
import org.morphogen.server.grpc.RefusalCounters;
import org.morphogen.server.grpc.RefusalCounters.Refusal;

/**
 * Limits how many queries this node accepts at once, waiting ones included, and shares the limits fairly among clients.
 * Thread-safe.
 */
final class QueryAdmission {
    /** What a key takes of the heap beside its sum, and with the widest row. */
    private static final int KEY_BYTES = 512;

    private static final int MAX_BYTES_OF_A_KEY = KEY_BYTES + 4096;

    private final int maxKeys;
    private final FairShares queries;
    private final FairShares keys;
    private final LongSupplier retryAfterMillis;

    /**
     * Creates the limits for a node's queries.
     *
     * @param retryAfterMillis returns how long a refused client should wait before a retry
     */
    QueryAdmission(int maxQueries, int maxKeys, LongSupplier retryAfterMillis) {
        this.maxKeys = maxKeys;
        this.queries = new FairShares(maxQueries);
        this.keys = new FairShares(maxKeys);
        this.retryAfterMillis = retryAfterMillis;
    }

    /**
     * Admits a query with {@code withKeys} keys. Fails with BUSY if the limits are reached, or with REQUEST_TOO_LARGE
     * if the query alone exceeds them.
     */
    void enter(Peer from, int withKeys) {
        if (withKeys > maxKeys) {
            throw FailureReason.REQUEST_TOO_LARGE
                    .because("keys: " + withKeys + " over all ways, this node takes " + maxKeys + " at once.")
                    .with("limit", Integer.toString(maxKeys));
        }
        if (!queries.take(from, 1)) {
            throw busy();
        }
        if (!keys.take(from, withKeys)) {
            queries.giveBack(from, 1);
            throw busy();
        }
    }

    /** Returns how many keys a query counts for at least: those that each row is scanned with. */
    static int work(QueryRequest request) {
        return request.getWaysList().stream()
                .mapToInt(way -> way.getLanes() > 0 ? Math.min(way.getLanes(), way.getKeysCount()) : way.getKeysCount())
                .sum();
    }

    /** Lets an admitted query count for more keys, if those in its lanes take more memory. Returns how many more. */
    int addMemory(Peer from, ScanRequest request) {
        int more = request.ways().stream()
                .mapToInt(way -> Math.max(
                        0,
                        Math.ceilDiv(way.keys().size() * (KEY_BYTES + way.rowBytes()), MAX_BYTES_OF_A_KEY)
                                - way.keysPerRow()))
                .sum();
        if (more > 0 && !keys.take(from, more)) {
            throw busy();
        }
        return more;
    }

    private MorphogenException busy() {
        RefusalCounters.count(Refusal.QUERY);
        return FailureReason.BUSY
                .because("This node has reached its limit for queries, or this caller its fair share of it.")
                .with("retryAfterMillis", Long.toString(retryAfterMillis.getAsLong()));
    }

    /** Makes room for other queries, once this one is answered or cancelled. */
    void leave(Peer from, int withKeys) {
        queries.giveBack(from, 1);
        keys.giveBack(from, withKeys);
    }
}
