package org.morphogen.bench.crowd;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;

/** A wallet's connection to one node, with its stream of queries. Thread-safe. */
final class NodeConnection implements AutoCloseable {
    private static final int MAX_PLAIN_SECONDS = 10;
    private static final long GRACE_MILLIS = 5_000;
    private static final QueryAnswer NO_ANSWER =
            failure(FailureReason.DEADLINE_PASSED.because("The node is not responding."));

    private final ManagedChannel channel;
    private final Map<Long, CompletableFuture<QueryAnswer>> open = new HashMap<>();
    private Optional<StreamObserver<QueryRequest>> stream = Optional.empty();
    private long lastId;

    NodeConnection(ManagedChannel channel) {
        this.channel = channel;
    }

    /** A stream that breaks, or stays silent past the query's deadline, gives a failure. */
    synchronized CompletableFuture<QueryAnswer> send(QueryRequest request) {
        CompletableFuture<QueryAnswer> answer = new CompletableFuture<>();
        open.put(++lastId, answer);
        StreamObserver<QueryRequest> requests =
                stream.orElseGet(() -> QueryServiceGrpc.newStub(channel).query(new Answers()));
        stream = Optional.of(requests);
        requests.onNext(request.toBuilder().setQueryId(lastId).build());
        return answer.completeOnTimeout(NO_ANSWER, request.getDeadlineMillis() + GRACE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static QueryAnswer failure(MorphogenException why) {
        return QueryAnswer.newBuilder().setFailure(FailureCodec.toMessage(why)).build();
    }

    void readPlain(PlainRequest request) {
        var _ = QueryServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(MAX_PLAIN_SECONDS, TimeUnit.SECONDS)
                .readPlain(request);
    }

    private final class Answers implements StreamObserver<QueryAnswer> {
        @Override
        public void onNext(QueryAnswer answer) {
            synchronized (NodeConnection.this) {
                Optional.ofNullable(open.remove(answer.getQueryId())).ifPresent(one -> one.complete(answer));
            }
        }

        @Override
        public void onError(Throwable broken) {
            QueryAnswer failure = failure(FailureCodec.fromStatus("The node", broken));
            synchronized (NodeConnection.this) {
                stream = Optional.empty();
                open.values().forEach(one -> one.complete(failure));
                open.clear();
            }
        }

        @Override
        public void onCompleted() {
            onError(Status.UNAVAILABLE.asRuntimeException());
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
