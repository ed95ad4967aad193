package org.morphogen.client.internal.connection;

import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.OverflowRequest;
import org.morphogen.protocol.v1.OverflowResponse;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.PlainResponse;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;
import org.morphogen.protocol.v1.QueryServiceGrpc.QueryServiceStub;
import org.morphogen.transport.PartyHeader;

/**
 * One query stream to one node, over its own connection. Sends nothing until the node has stated its party. The stream
 * ends for good when the connection is lost, when the node ends it, or when the node breaks the protocol; all queries
 * in flight then fail.
 *
 * <p>Thread-safe. Queries are sent in the order of {@link #ask}, as fast as the node reads them, and only while fewer
 * than {@link #MAX_SENT} are unanswered. Because of this limit, the node reads a cancel message at once. Other queries
 * wait here; a query that is cancelled while it waits is never sent. The stream holds at most {@link #MAX_IN_FLIGHT}
 * queries, sent or not. Answers complete their futures on gRPC's executor.
 */
final class NodeStream implements Reachability.Connection {
    /** Maximum number of queries on one stream that wait to be sent or answered. */
    static final int MAX_IN_FLIGHT = 1024;

    /**
     * Maximum number of queries on one stream that were sent and are unanswered, including cancelled ones; see
     * docs/protocol/services.md.
     */
    static final int MAX_SENT = 64;

    private static final long CLOSING_SECONDS = 5;

    private final String name;
    private final ManagedChannel channel;
    private final QueryServiceStub node;
    private final Reachability reachability;

    /** Done when calls may be made: the stream may connect, or has ended. */
    private final CompletableFuture<Boolean> admitted = new CompletableFuture<>();

    private final Answers answers = new Answers();
    private final ReentrantLock lock = new ReentrantLock();
    // Hold the lock to read or change the fields below.
    private final Map<Long, CompletableFuture<AnswerRows>> inFlight = new HashMap<>();
    /** Requests that wait to be sent, by query id, oldest first. */
    private final LinkedHashMap<Long, QueryRequest> unsent = new LinkedHashMap<>();
    /** Ids of cancelled queries for which the node still needs a cancel message. */
    private final Queue<Long> cancelsToSend = new ArrayDeque<>();

    private long lastAskedId;
    private long lastSentId;
    private long queriesSent;
    private long answersReceived;
    private boolean retired;
    private Optional<MorphogenException> end = Optional.empty();

    private NodeStream(int party, String name, ManagedChannel channel, Reachability reachability) {
        this.reachability = reachability;
        this.name = name;
        this.channel = channel;
        this.node = QueryServiceGrpc.newStub(channel).withInterceptors(PartyHeader.expecting(party));
    }

    /**
     * Opens a query stream to a node over a gRPC channel, which the stream closes when it ends.
     *
     * @param party party that the node must state before it gets a query
     * @param name node's name for messages, e.g. {@code "Party 0, node 127.0.0.1:7101"}
     */
    static NodeStream open(int party, String name, ManagedChannel channel, Reachability reachability) {
        NodeStream stream = new NodeStream(party, name, channel, reachability);
        reachability.add(stream);
        return stream;
    }

    @Override
    public void start() {
        node.query(answers);
        admitted.complete(true);
    }

    /**
     * Sends a query to the node, or queues it here until the node can take it. The future completes with the rows of
     * the answer. It fails with the failure that the node reports, or with the reason why the stream ended. Cancelling
     * the future, or completing it in any other way, cancels the query; the node gets one cancel message if the query
     * was sent.
     *
     * @param query query without an id; the stream sets one. All ids have the same length on the wire
     */
    CompletableFuture<AnswerRows> ask(QueryRequest query) {
        CompletableFuture<AnswerRows> answer = new CompletableFuture<>();
        lock.lock();
        try {
            Optional<MorphogenException> refusal = end.or(this::full);
            if (refusal.isPresent()) {
                return CompletableFuture.failedFuture(refusal.get());
            }
            long id = ++lastAskedId;
            inFlight.put(id, answer);
            var ignored = answer.whenComplete((rows, failure) -> forget(id));
            unsent.put(id, query.toBuilder().setQueryId(id).build());
            sendWhileReady();
        } finally {
            lock.unlock();
        }
        return answer;
    }

    /**
     * Requests an epoch's list of keys without a row over the same connection. The future completes by the deadline.
     */
    CompletableFuture<OverflowResponse> overflow(OverflowRequest request, Deadline deadline) {
        return oneAnswer(deadline, answer -> node.withDeadline(deadline).overflow(request, answer));
    }

    /** Sends a plain read over the same connection. The future completes by the deadline. */
    CompletableFuture<PlainResponse> readPlain(PlainRequest request, Deadline deadline) {
        return oneAnswer(deadline, answer -> node.withDeadline(deadline).readPlain(request, answer));
    }

    private <A> CompletableFuture<A> oneAnswer(Deadline deadline, Consumer<StreamObserver<A>> call) {
        CompletableFuture<A> answer = new CompletableFuture<>();
        var unused = admitted.copy()
                .completeOnTimeout(false, deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS)
                .thenAccept(isInTime -> {
                    if (isInTime) {
                        call.accept(completing(answer));
                    } else {
                        answer.completeExceptionally(
                                FailureReason.DEADLINE_PASSED.because(name + ": no connection in time."));
                    }
                });
        return answer;
    }

    private <A> StreamObserver<A> completing(CompletableFuture<A> answer) {
        return new StreamObserver<>() {
            @Override
            public void onNext(A response) {
                answer.complete(response);
            }

            @Override
            public void onError(Throwable failed) {
                answer.completeExceptionally(endCause().orElseGet(() -> FailureCodec.fromStatus(name, failed)));
            }

            @Override
            public void onCompleted() {
                answer.completeExceptionally(
                        FailureReason.PARTY_MISBEHAVES.because(name + " ended a call without an answer."));
            }
        };
    }

    private Optional<MorphogenException> endCause() {
        lock.lock();
        try {
            return end;
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the stream takes new queries. */
    boolean isOpen() {
        lock.lock();
        try {
            return end.isEmpty() && !retired;
        } finally {
            lock.unlock();
        }
    }

    /** Ends the stream as soon as no query is in flight. */
    void retire() {
        lock.lock();
        try {
            retired = true;
        } finally {
            lock.unlock();
        }
        endIfIdle();
    }

    /** Ends the stream and fails all queries in flight with {@code why}. Later calls have no effect. */
    @Override
    public void end(MorphogenException why) {
        List<CompletableFuture<AnswerRows>> failed;
        lock.lock();
        try {
            if (end.isPresent()) {
                return;
            }
            end = Optional.of(why);
            failed = new ArrayList<>(inFlight.values());
            inFlight.clear();
            unsent.clear();
            cancelsToSend.clear();
        } finally {
            lock.unlock();
        }
        channel.shutdownNow();
        admitted.complete(true);
        reachability.remove(this, why);
        failed.forEach(answer -> answer.completeExceptionally(why));
    }

    /** Waits up to {@value #CLOSING_SECONDS} seconds until the connection to the node is closed. */
    void awaitEnd() throws InterruptedException {
        channel.awaitTermination(CLOSING_SECONDS, TimeUnit.SECONDS);
    }

    private Optional<MorphogenException> full() {
        return inFlight.size() < MAX_IN_FLIGHT
                ? Optional.empty()
                : Optional.of(FailureReason.BUSY
                        .because(name + ": " + MAX_IN_FLIGHT + " queries are already queued for it.")
                        .with("limit", Integer.toString(MAX_IN_FLIGHT)));
    }

    private void sendWhileReady() {
        lock.lock();
        try {
            ClientCallStreamObserver<QueryRequest> out = answers.requests;
            while (out != null && end.isEmpty() && out.isReady() && sendNext(out)) {
                // The loop has no body, since its condition sends the messages, one at a time.
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean sendNext(ClientCallStreamObserver<QueryRequest> out) {
        Long cancelled = cancelsToSend.poll();
        if (cancelled != null) {
            out.onNext(QueryRequest.newBuilder()
                    .setQueryId(cancelled)
                    .setCancel(true)
                    .build());
            return true;
        }
        if (unsent.isEmpty() || queriesSent - answersReceived >= MAX_SENT) {
            return false;
        }
        QueryRequest next = unsent.pollFirstEntry().getValue();
        lastSentId = next.getQueryId();
        queriesSent++;
        out.onNext(next);
        return true;
    }

    private void forget(long id) {
        lock.lock();
        try {
            boolean waiting = inFlight.remove(id) != null;
            boolean sent = unsent.remove(id) == null;
            if (waiting && sent && end.isEmpty()) {
                cancelsToSend.add(id);
                sendWhileReady();
            }
        } finally {
            lock.unlock();
        }
        endIfIdle();
    }

    private void endIfIdle() {
        lock.lock();
        try {
            if (!retired || !inFlight.isEmpty() || end.isPresent()) {
                return;
            }
        } finally {
            lock.unlock();
        }
        end(FailureReason.UNAVAILABLE.because(name + ": left the cluster view."));
    }

    /**
     * Removes and returns the future of the query that an answer belongs to; empty if the query was cancelled. Ends the
     * stream if no query with the answer's id was sent, or if there are many more answers than queries.
     */
    private Optional<CompletableFuture<AnswerRows>> take(long id) {
        lock.lock();
        try {
            boolean tooMany = ++answersReceived > queriesSent + MAX_IN_FLIGHT;
            if (id > 0 && id <= lastSentId && !tooMany) {
                return Optional.ofNullable(inFlight.remove(id));
            }
        } finally {
            lock.unlock();
        }
        end(misbehaves("sent an unsolicited answer"));
        return Optional.empty();
    }

    private MorphogenException misbehaves(String what) {
        return FailureReason.PARTY_MISBEHAVES.because(name + ": " + what + ".");
    }

    /** Receives the node's answers from gRPC, which calls the methods one after another. */
    private final class Answers implements ClientResponseObserver<QueryRequest, QueryAnswer> {
        private volatile @Nullable ClientCallStreamObserver<QueryRequest> requests;

        @Override
        public void beforeStart(ClientCallStreamObserver<QueryRequest> requestStream) {
            requestStream.setOnReadyHandler(() -> {
                // The first time, the node has stated its party. Later, only the local buffer may have drained.
                if (requests == null && requestStream.isReady()) {
                    requests = requestStream;
                    reachability.heard(NodeStream.this);
                }
                sendWhileReady();
            });
        }

        @Override
        public void onNext(QueryAnswer answer) {
            reachability.heard(NodeStream.this);
            Optional<CompletableFuture<AnswerRows>> waiting = take(answer.getQueryId());
            sendWhileReady();
            waiting.ifPresent(asked -> {
                switch (answer.getOutcomeCase()) {
                    case ROWS -> asked.complete(answer.getRows());
                    case FAILURE -> asked.completeExceptionally(FailureCodec.fromMessage(name, answer.getFailure()));
                    case OUTCOME_NOT_SET ->
                        asked.completeExceptionally(misbehaves("answered with neither rows nor a failure"));
                }
            });
        }

        @Override
        public void onError(Throwable failed) {
            end(FailureCodec.fromStatus(name, failed));
        }

        @Override
        public void onCompleted() {
            end(FailureReason.UNAVAILABLE.because(name + ": ended the query stream."));
        }
    }
}
