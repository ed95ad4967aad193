package org.morphogen.server.grpc;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.server.fairness.Uplink;
import org.morphogen.transport.Endpoint;

/** A server for clients alone, on a port of its own and with a certificate of its own. */
public final class ClientListener {
    private final Server server;
    private final Endpoint endpoint;

    private ClientListener(Server server, Endpoint endpoint) {
        this.server = server;
        this.endpoint = endpoint;
    }

    /** Returns what sees each call of a client, in this order. The ports for clients and browsers share it. */
    public static List<ServerInterceptor> admission(ClientListenerSettings settings) {
        List<ServerInterceptor> admission = new ArrayList<>();
        settings.tokens().map(Tokens::new).ifPresent(admission::add);
        if (settings.sendRate().isPresent() || settings.callerSendRate().isPresent()) {
            admission.add(
                    PacedCall.on(new Uplink(settings.sendRate(), settings.callerSendRate(), MonotonicClock.SYSTEM)));
        }
        return admission;
    }

    /** Starts the server with the services that are open to everybody; fails with SETTINGS_INVALID if it cannot. */
    public static ClientListener open(
            ClientListenerSettings settings,
            List<ServerInterceptor> admission,
            List<BindableService> services,
            Executor executor) {
        Endpoint listen = settings.listen();
        try {
            Server server = GrpcServers.clientServer(settings, admission, services, executor)
                    .start();
            return new ClientListener(
                    server, settings.advertise().orElseGet(() -> new Endpoint(listen.host(), server.getPort())));
        } catch (IOException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("clients.listen: cannot listen on " + listen + ": " + e.getMessage() + ".")
                    .causedBy(e);
        }
    }

    /**
     * Returns the services for the other port. If clients have this one, the other answers members of the party alone, but for
     * questions about its health.
     */
    public static List<BindableService> inside(Optional<ClientListenerSettings> port, List<BindableService> services) {
        return services.stream()
                .map(service -> port.isEmpty() || isHealth(service)
                        ? service
                        : (BindableService) () -> ServerInterceptors.intercept(service, new MembersOnly()))
                .toList();
    }

    private static boolean isHealth(BindableService service) {
        return service.bindService().getServiceDescriptor().getName().startsWith("grpc.health.");
    }

    /** Accepts no more calls; those that run go on. */
    public void shutdown() {
        server.shutdown();
    }

    /** Returns where clients reach this process. */
    public Endpoint endpoint() {
        return endpoint;
    }

    /** Closes the port; calls that run have this time to end. */
    public void close(Duration grace) {
        GrpcServers.stop(server, grace);
    }

    private static final class MembersOnly implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            if (!Caller.current().isMember()) {
                throw FailureReason.NOT_ALLOWED.because("This port is for the party's own processes and administrators."
                        + " Ask the operator for the client port.");
            }
            return next.startCall(call, headers);
        }
    }
}
