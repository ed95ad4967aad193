package org.morphogen.coordinator.cluster.membership;

import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureReason;

/** Turns the single answer of an asynchronous gRPC call into a future. */
final class FutureReply<T> implements StreamObserver<T> {
    private final CompletableFuture<T> future = new CompletableFuture<>();
    private @Nullable T value;

    /** Starts a gRPC call and returns the future of its answer. */
    static <T> CompletableFuture<T> to(Consumer<StreamObserver<T>> call) {
        FutureReply<T> reply = new FutureReply<>();
        call.accept(reply);
        return reply.future;
    }

    @Override
    public void onNext(T answer) {
        value = answer;
    }

    @Override
    public void onError(Throwable thrown) {
        future.completeExceptionally(thrown);
    }

    @Override
    public void onCompleted() {
        if (value == null) {
            future.completeExceptionally(FailureReason.INTERNAL.because("The call ended without an answer."));
        } else {
            future.complete(value);
        }
    }
}
