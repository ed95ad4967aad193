package org.morphogen.coordinator.generation.view;

import com.google.protobuf.ByteString;
import java.util.IdentityHashMap;
import org.morphogen.server.fairness.FairShares;
import org.morphogen.server.grpc.OpenCall;
import org.morphogen.server.grpc.RefusalCounters.Refusal;

/** Bounds the large blocks and change lists that slow readers keep in memory after the caches have dropped them. Thread-safe. */
final class LargeSends {
    /** Smaller blocks stay in the cache, so all of their readers share one copy. */
    static final int MAX_ORDINARY_BYTES = 512 << 10;

    /** Counts each reader of the copies that do not fit into {@link #readers}, so that no caller can take all the memory. */
    private final FairShares shares;
    /** Every wallet asks for a new block at the same time, and they all read one copy. */
    private final IdentityHashMap<ByteString, Integer> readers = new IdentityHashMap<>();

    private long freeBytes;

    LargeSends(long maxBytes) {
        this.shares = new FairShares(maxBytes / 2, FairShares.Victim.NEWEST);
        this.freeBytes = maxBytes / 2;
    }

    /** Lets the current call send these bytes, and returns what has to run at its end. Fails with BUSY. */
    Runnable admit(ByteString copy) {
        if (copy.size() <= MAX_ORDINARY_BYTES) {
            return () -> {};
        }
        if (tryAddReader(copy)) {
            return () -> removeReader(copy);
        }
        FairShares.Share share = OpenCall.take(
                shares,
                copy.size(),
                Refusal.BYTES,
                "This coordinator is sending too many large blocks. Try again later.");
        return share::close;
    }

    private synchronized boolean tryAddReader(ByteString copy) {
        if (!readers.containsKey(copy)) {
            if (copy.size() > freeBytes) {
                return false;
            }
            freeBytes -= copy.size();
        }
        readers.merge(copy, 1, Integer::sum);
        return true;
    }

    private synchronized void removeReader(ByteString copy) {
        if (readers.merge(copy, -1, Integer::sum) == 0) {
            readers.remove(copy);
            freeBytes += copy.size();
        }
    }
}
