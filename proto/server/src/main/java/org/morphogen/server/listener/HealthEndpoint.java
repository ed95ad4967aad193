package org.morphogen.server.listener;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import org.morphogen.runtime.metrics.Health;

/** Answers gRPC's own question for health, which load balancers ask, as {@code /readyz} does. Thread-safe. */
public final class HealthEndpoint extends HealthGrpc.HealthImplBase {
    private final Health health;

    /** Creates the service. */
    public HealthEndpoint(Health health) {
        this.health = health;
    }

    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> reply) {
        boolean ready = health.notReady().get().isEmpty();
        reply.onNext(HealthCheckResponse.newBuilder()
                .setStatus(ready ? ServingStatus.SERVING : ServingStatus.NOT_SERVING)
                .build());
        reply.onCompleted();
    }
}
