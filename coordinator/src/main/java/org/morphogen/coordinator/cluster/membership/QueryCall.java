package org.morphogen.coordinator.cluster.membership;

import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.morphogen.failure.FailureCodec;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;

/** Sends a node a single query, as clients do. */
public final class QueryCall {
    private QueryCall() {}

    /**
     * Returns the future of the answer, which completes by the deadline at the latest. It fails with a
     * MorphogenException.
     *
     * @param node name of the node, for messages
     */
    public static CompletableFuture<AnswerRows> send(
            String node, Channel channel, QueryRequest request, Duration deadline) {
        return FutureReply.<QueryAnswer>to(reply -> {
                    StreamObserver<QueryRequest> call = QueryServiceGrpc.newStub(channel)
                            .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)
                            .query(reply);
                    call.onNext(request.toBuilder()
                            .setDeadlineMillis((int) deadline.toMillis())
                            .build());
                    call.onCompleted();
                })
                .exceptionallyCompose(thrown -> CompletableFuture.failedFuture(FailureCodec.fromStatus(node, thrown)))
                .thenCompose(answer -> answer.hasRows()
                        ? CompletableFuture.completedFuture(answer.getRows())
                        : CompletableFuture.failedFuture(FailureCodec.fromMessage(node, answer.getFailure())));
    }
}
