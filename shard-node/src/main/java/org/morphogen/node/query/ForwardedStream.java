package org.morphogen.node.query;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.forward.ShardHolder;
import org.morphogen.protocol.v1.ForwardedAnswer;
import org.morphogen.protocol.v1.ForwardedRequest;
import org.morphogen.server.fairness.FairShares;
import org.morphogen.server.fairness.Peer;

/**
 * The requests that one entry node forwards to this node. They are of many clients, so the stream never pauses, and each
 * request is admitted or refused as its client's. gRPC calls this class from one thread at a time, scans from any.
 */
final class ForwardedStream implements StreamObserver<ForwardedRequest> {
    private final ServerCallStreamObserver<ForwardedAnswer> entry;
    private final ShardHolder own;
    private final LongAdder received;
    private final FairShares.Share unread;
    private final Map<Long, CompletableFuture<ForwardedAnswer>> running = new ConcurrentHashMap<>();
    private final Queue<ForwardedAnswer> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private int unanswered;
    private boolean isFinishing;
    private boolean ended;

    ForwardedStream(
            ServerCallStreamObserver<ForwardedAnswer> entry, ShardHolder own, FairShares unread, LongAdder received) {
        this.entry = entry;
        this.own = own;
        this.received = received;
        this.unread = unread.newShare(Peer.current(), this::endAsTooSlow);
    }

    /** Call this before the gRPC method returns. */
    void open(Runnable whenClosed) {
        entry.setOnReadyHandler(this::write);
        entry.setOnCloseHandler(whenClosed);
        entry.setOnCancelHandler(() -> {
            end();
            whenClosed.run();
        });
    }

    @Override
    public void onNext(ForwardedRequest request) {
        long id = request.getId();
        if (request.getCancel()) {
            Optional.ofNullable(running.get(id))
                    .ifPresent(answer -> answer.complete(
                            ShardHolder.failure(FailureReason.QUERY_CANCELLED.because("The request was cancelled."))));
            return;
        }
        CompletableFuture<ForwardedAnswer> answer = start(request);
        running.put(id, answer);
        var _ = answer.thenAccept(done -> {
            running.remove(id);
            deliver(done.toBuilder().setId(id).build());
        });
        if (hasEnded()) {
            answer.cancel(false);
        }
    }

    private CompletableFuture<ForwardedAnswer> start(ForwardedRequest request) {
        boolean isAccepted = admit();
        if (request.getId() == 0) {
            return CompletableFuture.completedFuture(ForwardedAnswer.getDefaultInstance());
        }
        received.increment();
        try {
            if (!isAccepted) {
                throw FailureReason.UNAVAILABLE.because("This node is stopping.");
            }
            return own.ask(Peer.forwarded(request.getCaller()), request);
        } catch (MorphogenException e) {
            return CompletableFuture.completedFuture(ShardHolder.failure(e));
        }
    }

    private synchronized boolean admit() {
        unanswered++;
        return !isFinishing && !ended;
    }

    private synchronized boolean hasEnded() {
        return ended;
    }

    @Override
    public void onError(Throwable error) {
        end();
    }

    /** Ends the call once the requests read so far are answered. Later ones are refused. */
    @Override
    public synchronized void onCompleted() {
        isFinishing = true;
        write();
    }

    private synchronized void deliver(ForwardedAnswer answer) {
        unanswered--;
        if (!ended) {
            waiting.add(answer);
            waitingBytes += answer.getSerializedSize();
            write();
        }
    }

    private synchronized void write() {
        while (!ended && !waiting.isEmpty() && entry.isReady()) {
            waitingBytes -= waiting.element().getSerializedSize();
            entry.onNext(waiting.remove());
            unread.touch();
        }
        if (!ended && isFinishing && unanswered == 0 && waiting.isEmpty()) {
            end();
            entry.onCompleted();
        } else if (!unread.resize(waitingBytes)) {
            endAsTooSlow();
        }
    }

    private synchronized void endAsTooSlow() {
        if (!ended) {
            end();
            entry.onError(FailureReason.BUSY.because("The answers on this stream take too much memory."));
        }
    }

    private synchronized void end() {
        ended = true;
        waiting.clear();
        unread.close();
        running.values().forEach(answer -> answer.cancel(false));
    }
}
