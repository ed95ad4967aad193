package org.morphogen.coordinator.cluster.broadcast;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.MorphogenException;

/**
 * Sends one caller of a streaming gRPC method the newest value whenever the caller is ready for it. Values that come
 * too fast for the caller are skipped, so at most one is waiting. Thread-safe; never blocks.
 */
final class NewestValueSender<T> {
    private final ServerCallStreamObserver<T> reader;
    private final BinaryOperator<T> difference;
    private @Nullable T sent;
    private @Nullable T pending;
    private @Nullable MorphogenException failure;
    private boolean ending;
    private boolean closed;

    /**
     * Creates a sender for one streaming call. Call {@link #open} before the gRPC method returns, because gRPC accepts
     * event handlers only until then.
     */
    NewestValueSender(ServerCallStreamObserver<T> reader, BinaryOperator<T> difference) {
        this.reader = reader;
        this.difference = difference;
    }

    /** Starts to handle the events of the streaming call; {@code onCancelled} runs when the caller has cancelled it. */
    void open(Runnable onCancelled) {
        reader.setOnReadyHandler(this::drain);
        reader.setOnCancelHandler(() -> {
            close();
            onCancelled.run();
        });
    }

    synchronized void offer(T value) {
        pending = value;
        drain();
    }

    /**
     * Ends the streaming call once the newest value has been sent: with the failure {@code why}, or normally if that is
     * null.
     */
    synchronized void end(@Nullable MorphogenException why) {
        ending = true;
        failure = why;
        drain();
    }

    private synchronized void close() {
        closed = true;
        pending = null;
    }

    private synchronized void drain() {
        if (closed) {
            return;
        }
        if (pending != null && reader.isReady()) {
            T message = sent == null ? pending : difference.apply(sent, pending);
            sent = pending;
            pending = null;
            reader.onNext(message);
        }
        if (ending && pending == null) {
            closed = true;
            if (failure == null) {
                reader.onCompleted();
            } else {
                // gRPC would take the status of a cause, which another process may have sent.
                reader.onError(FailureCodec.toStatus(failure));
            }
        }
    }
}
