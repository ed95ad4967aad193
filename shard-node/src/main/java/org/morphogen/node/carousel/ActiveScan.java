package org.morphogen.node.carousel;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.morphogen.node.engine.Accumulators;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A query that is being scanned: the segments that remain, and the sums of the rows selected so far. The carousel's
 * lock guards what remains; the sums have a lock of their own.
 */
final class ActiveScan {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveScan.class);

    private final ScanRequest request;
    private final ScanListener listener;
    private final long startedNanos;
    private final long deadlineNanos;
    private final List<ChunkScan> chunkScans = new ArrayList<>();
    private final List<Accumulators> sums;
    /** Segments that this query still needs, including those that workers are scanning now. */
    private int pendingSegments;

    private boolean begun;
    private @Nullable ScanAbort abortReason;

    ActiveScan(ScanRequest request, ScanListener listener, long startedNanos, long deadlineNanos) {
        this.request = request;
        this.listener = listener;
        this.startedNanos = startedNanos;
        this.deadlineNanos = deadlineNanos;
        this.sums = request.ways().stream()
                .map(way -> new Accumulators(way.keys().size(), way.rowBytes()))
                .toList();
    }

    ScanRequest request() {
        return request;
    }

    long startedNanos() {
        return startedNanos;
    }

    void add(ChunkScan chunkScan) {
        chunkScans.add(chunkScan);
        pendingSegments += chunkScan.remaining();
    }

    List<ChunkScan> chunkScans() {
        return chunkScans;
    }

    /**
     * XORs the sums from scanning one segment into this query's sums for one way. The batch has keys of several
     * queries; these {@code keys} of this query and way begin at {@code firstKey}.
     */
    void add(int wayIndex, int[] keys, Accumulators batch, int firstKey) {
        synchronized (sums) {
            for (int i = 0; i < keys.length; i++) {
                sums.get(wayIndex).xor(keys[i], batch, firstKey + i);
            }
        }
    }

    /**
     * Returns why the query must be aborted now, because it is cancelled or its deadline has passed; null if it may go
     * on.
     */
    @Nullable
    ScanAbort dueAbort(long nowNanos) {
        if (listener.isCancelled()) {
            return ScanAbort.CANCELLED;
        }
        return nowNanos - deadlineNanos >= 0 ? ScanAbort.EXPIRED : null;
    }

    /**
     * Aborts the query: drops its segments that no worker has taken. Segments that workers are scanning still count as
     * pending. If called again, the first reason stays.
     */
    void abort(ScanAbort why) {
        if (abortReason == null) {
            abortReason = why;
        }
        for (ChunkScan chunkScan : chunkScans) {
            pendingSegments -= chunkScan.remaining();
            chunkScan.drop();
        }
    }

    /** Notes that a worker has taken one of the query's segments. Returns true if it is the first. */
    boolean begin() {
        boolean first = !begun;
        begun = true;
        return first;
    }

    /** Counts one of the query's segments as scanned. Returns true if no other is pending. */
    boolean segmentDone() {
        pendingSegments--;
        return isDone();
    }

    /** Whether no segment of the query is pending, so that no worker uses the query any more. */
    boolean isDone() {
        return pendingSegments == 0;
    }

    /** Returns why the query was aborted; null if it was not. */
    @Nullable
    ScanAbort abortReason() {
        return abortReason;
    }

    boolean isAborted() {
        return abortReason != null;
    }

    /**
     * Reports the query's outcome to its listener. Call it once, when no segment is pending, without the carousel's
     * lock. An exception of the listener is logged and does not affect other queries.
     */
    void notifyListener() {
        ScanAbort why = abortReason;
        try {
            if (why != null) {
                listener.aborted(why);
            } else {
                listener.completed(sums);
            }
        } catch (RuntimeException | Error e) {
            LOG.error("Reporting the outcome of a query failed", e);
        }
    }
}
