package org.morphogen.node.forward;

import io.grpc.Context;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.ForwardServiceGrpc.ForwardServiceStub;
import org.morphogen.protocol.v1.ForwardedAnswer;
import org.morphogen.protocol.v1.ForwardedRequest;

/**
 * One call of Forward. Requests wait here while the call is not ready, and one that is cancelled meanwhile is never sent.
 * Thread-safe; futures complete without the lock.
 */
final class HolderStream implements ClientResponseObserver<ForwardedRequest, ForwardedAnswer> {
    private final String nodeId;
    private final Runnable heard;
    private final Map<Long, CompletableFuture<ForwardedAnswer>> unanswered = new HashMap<>();

    /** Requests, cancellations and the ping, by id. */
    private final SequencedMap<Long, ForwardedRequest> unsent = new LinkedHashMap<>();

    private final Context.CancellableContext context = Context.ROOT.withCancellation();
    private @Nullable ClientCallStreamObserver<ForwardedRequest> call;
    private boolean isStarted;
    private boolean isRetired;
    private boolean isHalfClosed;
    private long lastId;
    private Optional<String> problem = Optional.empty();

    /** @param heard runs whenever the node shows that it is there */
    HolderStream(String nodeId, Runnable heard) {
        this.nodeId = nodeId;
        this.heard = heard;
    }

    void start(ForwardServiceStub node) {
        context.run(() -> node.forward(this));
    }

    @Override
    public synchronized void beforeStart(ClientCallStreamObserver<ForwardedRequest> requests) {
        call = requests;
        requests.setOnReadyHandler(this::onReady);
    }

    private synchronized void onReady() {
        isStarted = true;
        write();
    }

    synchronized CompletableFuture<ForwardedAnswer> ask(ForwardedRequest.Builder request) {
        if (problem.isPresent() || isRetired) {
            return CompletableFuture.completedFuture(unreachable());
        }
        long id = ++lastId;
        CompletableFuture<ForwardedAnswer> answer = new CompletableFuture<>();
        unanswered.put(id, answer);
        unsent.put(id, request.setId(id).build());
        var _ = answer.whenComplete((_, _) -> forget(id));
        write();
        return answer;
    }

    private synchronized void forget(long id) {
        if (unanswered.remove(id) != null && unsent.remove(id) == null) {
            unsent.put(
                    id, ForwardedRequest.newBuilder().setId(id).setCancel(true).build());
        }
        write();
    }

    synchronized void ping() {
        unsent.putFirst(0L, ForwardedRequest.getDefaultInstance());
        write();
    }

    /** Takes no more requests, and ends the call once those that it has are answered. */
    synchronized void retire() {
        isRetired = true;
        write();
    }

    private void write() {
        ClientCallStreamObserver<ForwardedRequest> out = call;
        if (out == null || !isStarted || isHalfClosed || problem.isPresent()) {
            return;
        }
        while (!unsent.isEmpty() && out.isReady()) {
            out.onNext(unsent.pollFirstEntry().getValue());
        }
        if (isRetired && unanswered.isEmpty() && unsent.isEmpty()) {
            isHalfClosed = true;
            out.onCompleted();
        }
    }

    /** Returns why the call has ended, for the operator; empty while it has not. */
    synchronized Optional<String> problem() {
        return problem;
    }

    /** Ends the call, and answers all its requests with UNAVAILABLE. */
    void end(String why) {
        List<CompletableFuture<ForwardedAnswer>> failed;
        synchronized (this) {
            problem = problem.or(() -> Optional.of(why));
            failed = List.copyOf(unanswered.values());
            unanswered.clear();
            unsent.clear();
        }
        context.cancel(null);
        failed.forEach(answer -> answer.complete(unreachable()));
    }

    /** Clients read this, so it has no private address. */
    private ForwardedAnswer unreachable() {
        return ShardHolder.failure(FailureReason.UNAVAILABLE.because("node " + nodeId + " cannot be reached."));
    }

    @Override
    public void onNext(ForwardedAnswer answer) {
        heard.run();
        CompletableFuture<ForwardedAnswer> waiting;
        synchronized (this) {
            waiting = unanswered.remove(answer.getId());
        }
        if (waiting != null) {
            waiting.complete(answer);
        }
    }

    @Override
    public void onError(Throwable failed) {
        end(String.valueOf(
                FailureCodec.fromStatus("The call has failed", failed).getMessage()));
    }

    @Override
    public void onCompleted() {
        end("It has ended the call.");
    }
}
