package org.morphogen.coordinator.admin;

import io.grpc.BindableService;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.fairness.Peer;
import org.morphogen.server.grpc.Caller;
import org.morphogen.server.grpc.LogContext;
import org.morphogen.server.grpc.RoleCheck;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes down each call that changes something: who, when, from where, what, and what came of it. All of that goes into the log
 * {@code morphogen.audit} and into the {@link ChangeHistory}.
 */
public final class ChangeRecorder implements ServerInterceptor {
    private static final Logger AUDIT = LoggerFactory.getLogger("morphogen.audit");
    private static final int MAX_CHARACTERS = 500;

    private final String coordinatorId;
    private final ChangeHistory history;

    private ChangeRecorder(String coordinatorId, ChangeHistory history) {
        this.coordinatorId = coordinatorId;
        this.history = history;
    }

    /** Returns the service, extended to write down what it changes. */
    public static BindableService recording(String coordinatorId, ChangeHistory history, BindableService service) {
        return () -> ServerInterceptors.intercept(service, new ChangeRecorder(coordinatorId, history));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!RoleCheck.changesSomething(call.getMethodDescriptor())) {
            return next.startCall(call, headers);
        }
        Change<Q, A> change = new Change<>(call, started(call));
        return change.recording(next.startCall(change, headers));
    }

    private ChangeRecord started(ServerCall<?, ?> call) {
        return new ChangeRecord(
                ChangeRecord.text(Instant.now()),
                HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt()),
                coordinatorId,
                String.valueOf(call.getMethodDescriptor().getBareMethodName()),
                "",
                Caller.current().name(),
                Peer.current().remote(),
                "");
    }

    private static String shortened(Object text) {
        String line = text.toString().strip().replaceAll("\\s+", " ");
        return line.substring(0, Math.min(MAX_CHARACTERS, line.length()));
    }

    /** A call that changes something. */
    private final class Change<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private volatile ChangeRecord record;
        private volatile boolean ended;

        Change(ServerCall<Q, A> call, ChangeRecord record) {
            super(call);
            this.record = record;
        }

        ServerCall.Listener<Q> recording(ServerCall.Listener<Q> service) {
            return new SimpleForwardingServerCallListener<>(service) {
                @Override
                public void onMessage(Q message) {
                    record = record.withRequest(shortened(message));
                    log("begins");
                    history.put(record);
                    recordingFailure(() -> super.onMessage(message));
                }

                @Override
                public void onHalfClose() {
                    recordingFailure(super::onHalfClose);
                }

                @Override
                public void onCancel() {
                    if (!ended) {
                        end("the caller did not wait for the end");
                    }
                    super.onCancel();
                }
            };
        }

        @Override
        public void close(Status status, Metadata trailers) {
            end(status.isOk() ? "done" : "failed: " + status.getDescription());
            super.close(status, trailers);
        }

        /** Runs a part of the service. What it throws ends the call further out, so it is recorded here. */
        private void recordingFailure(Runnable part) {
            try {
                LogContext.run(Map.of("call", record.id()), part);
            } catch (RuntimeException e) {
                if (e instanceof MorphogenException failure && failure.reason() == FailureReason.NOT_LEADER) {
                    // The caller goes on to the leader, which writes the same down.
                    ended = true;
                    log("failed: " + e.getMessage());
                    history.remove(record);
                } else {
                    end("failed: " + e.getMessage());
                }
                throw e;
            }
        }

        private void end(String outcome) {
            ended = true;
            log(outcome);
            history.put(record.withOutcome(shortened(outcome)));
        }

        private void log(String what) {
            LogContext.run(
                    Map.of("call", record.id()),
                    () -> AUDIT.info(
                            "{} ({}) by {} from {}: {}",
                            record.method(),
                            record.request(),
                            record.caller(),
                            record.address(),
                            what));
        }
    }
}
