package org.morphogen.server.listener;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.morphogen.failure.FailureReason;
import org.morphogen.server.grpc.ClientListener;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.server.web.WebSocketServer;
import org.morphogen.transport.Endpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process's ports: the party's own, and those for clients and browsers if the settings name them. They close in two
 * phases, {@link #stopAccepting} and {@link #close}, so that running calls can be drained in between. Thread-safe.
 */
public final class Listeners {
    private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

    private final Server server;
    private final Endpoint endpoint;
    private final Optional<ClientListener> clients;
    private final Optional<WebSocketServer> web;

    /** Where clients and browsers reach the process, if they have ports of their own. */
    public record PublicEndpoints(Optional<Endpoint> clients, Optional<Endpoint> web) {}

    private Listeners(
            ListenerSettings settings, Server server, Optional<ClientListener> clients, Optional<WebSocketServer> web) {
        this.server = server;
        this.endpoint = new Endpoint(settings.listen().host(), server.getPort());
        this.clients = clients;
        this.web = web;
    }

    /**
     * Opens all ports, or none and fails with SETTINGS_INVALID.
     *
     * @param publicServices for any caller
     * @param memberServices makes the services for the roles that the protocol names, once the public ports are known
     * @param executor runs the services' code
     */
    public static Listeners open(
            ListenerSettings settings,
            List<BindableService> publicServices,
            Function<PublicEndpoints, List<BindableService>> memberServices,
            Executor executor) {
        List<ServerInterceptor> admission =
                settings.clients().map(ClientListener::admission).orElse(List.of());
        Optional<ClientListener> clients =
                settings.clients().map(port -> ClientListener.open(port, admission, publicServices, executor));
        Optional<WebSocketServer> web = Optional.empty();
        try {
            web = settings.web()
                    .map(port -> WebSocketServer.open(
                            port, settings.clients(), admission, settings.party(), publicServices, executor));
            PublicEndpoints endpoints =
                    new PublicEndpoints(clients.map(ClientListener::endpoint), web.map(WebSocketServer::endpoint));
            Server server = start(settings, publicServices, memberServices.apply(endpoints), executor);
            endpoints.clients().ifPresent(at -> LOG.info("Clients reach this process at {}", at));
            endpoints.web().ifPresent(at -> LOG.info("Browsers reach this process at {}", at));
            return new Listeners(settings, server, clients, web);
        } catch (RuntimeException | Error e) {
            clients.ifPresent(port -> port.close(Duration.ZERO));
            web.ifPresent(port -> port.close(Duration.ZERO));
            throw e;
        }
    }

    private static Server start(
            ListenerSettings settings,
            List<BindableService> publicServices,
            List<BindableService> memberServices,
            Executor executor) {
        try {
            return GrpcServers.server(
                            settings.listen(),
                            settings.tls(),
                            ClientListener.inside(settings.clients(), publicServices),
                            memberServices,
                            executor)
                    .start();
        } catch (IOException e) {
            throw FailureReason.SETTINGS_INVALID
                    .because("listen: cannot listen on " + settings.listen() + ": " + e.getMessage() + ".")
                    .with("endpoint", settings.listen().toString())
                    .causedBy(e);
        }
    }

    public PublicEndpoints publicEndpoints() {
        return new PublicEndpoints(clients.map(ClientListener::endpoint), web.map(WebSocketServer::endpoint));
    }

    /** Returns the party's own port; if the settings say port 0, with the one that was picked. */
    public Endpoint endpoint() {
        return endpoint;
    }

    /** Accepts no more calls on any port; those that run go on. */
    public void stopAccepting() {
        web.ifPresent(WebSocketServer::shutdown);
        clients.ifPresent(ClientListener::shutdown);
        server.shutdown();
    }

    /** Closes all ports; the calls that run on each have this time to end. */
    public void close(Duration grace) {
        stopAccepting();
        GrpcServers.stop(server, grace);
        web.ifPresent(port -> port.close(grace));
        clients.ifPresent(port -> port.close(grace));
    }
}
