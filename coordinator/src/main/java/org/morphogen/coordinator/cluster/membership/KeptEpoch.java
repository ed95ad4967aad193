package org.morphogen.coordinator.cluster.membership;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.KeepEpochResponse;

/**
 * An epoch that a node keeps readable until this is closed.
 *
 * @param begun completes when the node has begun to; fails with a MorphogenException that names the node
 * @param call the gRPC call that lasts as long
 */
public record KeptEpoch(CompletableFuture<KeepEpochResponse> begun, Context.CancellableContext call)
        implements AutoCloseable {
    @Override
    public void close() {
        call.cancel(null);
    }

    /** Completes a future with the first answer of a call that goes on afterwards. */
    record Beginning(CompletableFuture<KeepEpochResponse> begun) implements StreamObserver<KeepEpochResponse> {
        @Override
        public void onNext(KeepEpochResponse answer) {
            begun.complete(answer);
        }

        @Override
        public void onError(Throwable thrown) {
            begun.completeExceptionally(thrown);
        }

        @Override
        public void onCompleted() {
            begun.completeExceptionally(FailureReason.INTERNAL.because("The call ended without an answer."));
        }
    }
}
