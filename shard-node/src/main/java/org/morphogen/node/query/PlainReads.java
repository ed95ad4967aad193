package org.morphogen.node.query;

import io.grpc.Context;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.PlainResponse;
import org.morphogen.server.grpc.FairShares;
import org.morphogen.server.grpc.Peer;
import org.morphogen.server.grpc.RefusalCounters;
import org.morphogen.server.grpc.RefusalCounters.Refusal;

/** Admits plain reads in fair shares, lets a few work at once so that scans keep the processors, and counts them. Thread-safe. */
public final class PlainReads {
    private static final int MAX_ADMITTED = 128;
    private static final int MAX_WORKING = 2;

    private final FairShares admitted;
    private final Semaphore working = new Semaphore(MAX_WORKING, true);
    private final LongAdder answered = new LongAdder();
    private final LongAdder bytes = new LongAdder();

    PlainReads() {
        this(MAX_ADMITTED);
    }

    PlainReads(int maxAdmitted) {
        this.admitted = new FairShares(maxAdmitted);
    }

    /** Waits for a turn and reads, in the call's own thread. Fails with BUSY if the caller has its share of reads. */
    PlainResponse run(Supplier<PlainResponse> read) {
        Peer from = Peer.current();
        if (!admitted.take(from, 1)) {
            RefusalCounters.count(Refusal.QUERY);
            throw FailureReason.BUSY.because(
                    "This node has reached its limit for plain reads, or this caller its fair share of it.");
        }
        working.acquireUninterruptibly();
        try {
            if (Context.current().isCancelled()) {
                throw FailureReason.QUERY_CANCELLED.because("The caller has left.");
            }
            PlainResponse answer = read.get();
            answered.increment();
            bytes.add(answer.getSerializedSize());
            return answer;
        } finally {
            working.release();
            admitted.giveBack(from, 1);
        }
    }

    /** Returns how many reads were answered. */
    public long answered() {
        return answered.sum();
    }

    /** Returns the length of their answers. */
    public long bytes() {
        return bytes.sum();
    }
}
