package org.morphogen.server.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a failed gRPC call with the status of the exception that the service threw or passed to {@code onError}. Any
 * exception except {@link MorphogenException} is a bug: it is logged, and the caller only learns that an internal error
 * occurred.
 */
public final class FailureReplies implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(FailureReplies.class);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Reply<Q, A> reply = new Reply<>(call);
        try {
            return new Requests<>(next.startCall(reply, headers), reply);
        } catch (RuntimeException e) {
            reply.fail(e);
            return new ServerCall.Listener<>() {};
        }
    }

    private static final class Reply<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private volatile boolean closed;

        Reply(ServerCall<Q, A> call) {
            super(call);
        }

        void fail(RuntimeException thrown) {
            if (closed) {
                LOG.error(
                        "{} failed after sending its response",
                        getMethodDescriptor().getFullMethodName(),
                        thrown);
            } else if (thrown instanceof StatusRuntimeException refused) {
                close(refused.getStatus(), Objects.requireNonNullElseGet(refused.getTrailers(), Metadata::new));
            } else {
                // Status.fromThrowable would take the status of a cause, such as that of another process's answer.
                close(Status.UNKNOWN.withCause(thrown), new Metadata());
            }
        }

        /**
         * Ends the call. If the status has the code UNKNOWN, which gRPC uses for an exception without a status,
         * replaces it by the status of the failure.
         */
        @Override
        public void close(Status status, Metadata trailers) {
            closed = true;
            Throwable cause = status.getCause();
            if (status.getCode() != Status.Code.UNKNOWN || cause == null) {
                super.close(status, trailers);
                return;
            }
            StatusRuntimeException failure = FailureCodec.toStatus(known(cause));
            super.close(failure.getStatus(), Objects.requireNonNullElseGet(failure.getTrailers(), Metadata::new));
        }

        private MorphogenException known(Throwable thrown) {
            if (thrown instanceof MorphogenException known) {
                return known;
            }
            LOG.error("{} failed", getMethodDescriptor().getFullMethodName(), thrown);
            return FailureReason.INTERNAL.because("The server failed to handle this call; see its log.");
        }
    }

    private static final class Requests<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Reply<Q, ?> reply;

        Requests(ServerCall.Listener<Q> service, Reply<Q, ?> reply) {
            super(service);
            this.reply = reply;
        }

        @Override
        public void onMessage(Q message) {
            replyOnFailure(() -> super.onMessage(message));
        }

        @Override
        public void onHalfClose() {
            replyOnFailure(super::onHalfClose);
        }

        @Override
        public void onReady() {
            replyOnFailure(super::onReady);
        }

        private void replyOnFailure(Runnable call) {
            try {
                call.run();
            } catch (RuntimeException e) {
                reply.fail(e);
            }
        }
    }
}
