package org.morphogen.coordinator.round;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.RoundServiceGrpc;

/** Stands for the service of rounds at a party that takes none, and says so. */
public final class NoRounds implements ServerInterceptor {
    private NoRounds() {}

    public static BindableService service() {
        return () -> ServerInterceptors.intercept(new RoundServiceGrpc.RoundServiceImplBase() {}, new NoRounds());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        throw FailureReason.NOT_ALLOWED.because(
                "This party does not accept rounds. Its operator can set rounds.memory.");
    }
}
