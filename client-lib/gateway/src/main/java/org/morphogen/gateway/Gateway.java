package org.morphogen.gateway;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.thread.VirtualThreadPool;
import org.morphogen.client.ClientMetrics;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.failure.FailureReason;
import org.morphogen.gateway.ethereum.EthereumNodeClient;
import org.morphogen.transport.Endpoint;

/**
 * An Ethereum JSON-RPC endpoint for wallets and light clients that reads state through PIR. At most
 * {@value #MOST_CONNECTIONS} connections are open; one that is silent or too slow is closed.
 */
public final class Gateway implements AutoCloseable {
    private static final int MOST_CONNECTIONS = 256;
    /** Longer than any answer takes. */
    private static final Duration SILENCE = Duration.ofSeconds(70);

    private final Server server = new Server(new VirtualThreadPool());
    private final ServerConnector connector;
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    /** What to close after the server, in this order. */
    private final Queue<Runnable> closing = new ConcurrentLinkedQueue<>();

    private Gateway(RpcMethods methods, Supplier<List<PartyHead>> heads, List<String> lacks, Endpoint listen) {
        new JvmMemoryMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        HttpConfiguration http = new HttpConfiguration();
        http.setSendServerVersion(false);
        connector = new ServerConnector(server, new HttpConnectionFactory(http));
        connector.setHost(listen.host());
        connector.setPort(listen.port());
        connector.setIdleTimeout(SILENCE.toMillis());
        server.addConnector(connector);
        server.addBean(new NetworkConnectionLimit(MOST_CONNECTIONS, server));
        JsonRpc rpc = new JsonRpc(new RpcCounts(methods, registry));
        server.setHandler(new HttpDoor(
                rpc,
                new BrowserPages(heads, this::url, lacks, registry),
                listen.host(),
                WebSocketDoor.handler(server, rpc, HttpDoor.MOST_BYTES)));
    }

    /**
     * Starts a gateway.
     *
     * @param client asks the parties; the caller closes it after the gateway
     */
    public static Gateway start(MorphogenClient client, GatewaySettings settings) {
        LatestBlock latest = new LatestBlock(client, settings.refresh());
        PrivateState state = new PrivateState(client, latest, settings);
        Optional<EthereumNodeClient> node = settings.upstream().map(EthereumNodeClient::new);
        Optional<EthereumNodeClient> relay = settings.relay().map(EthereumNodeClient::new);
        AtomicReference<Optional<Helios>> helios = new AtomicReference<>(Optional.empty());
        RpcMethods methods =
                new EthereumMethods(state, settings.chainId(), helios::get, new ChainMethods(node, relay, latest));
        Gateway gateway = start(methods, client::heads, settings.lacks(), settings.listen());
        new ClientMetrics(client).bindTo(gateway.registry);
        Gauge.builder("morphogen.gateway.asking", state, asked -> asked.isAsking() ? 1 : 0)
                .description("1 while a burst of reads is sent to the parties.")
                .register(gateway.registry);
        gateway.closing.addAll(List.of(
                () -> helios.get().ifPresent(Helios::close),
                state::close,
                () -> node.ifPresent(EthereumNodeClient::close),
                () -> relay.ifPresent(EthereumNodeClient::close)));
        try {
            helios.set(settings.helios()
                    .map(from -> Helios.start(
                            from, settings.chainId(), settings.folder().resolve("helios"), gateway.url())));
            return gateway;
        } catch (RuntimeException e) {
            gateway.close();
            throw e;
        }
    }

    static Gateway start(RpcMethods methods, Supplier<List<PartyHead>> heads, List<String> lacks, Endpoint listen) {
        Gateway gateway = new Gateway(methods, heads, lacks, listen);
        try {
            gateway.server.start();
            return gateway;
        } catch (Exception e) {
            gateway.close();
            throw FailureReason.SETTINGS_INVALID
                    .because("--listen: cannot listen on " + listen + " (" + e.getMessage()
                            + "). If another program uses that port, name another one.")
                    .causedBy(e);
        }
    }

    /** Returns the port on which the gateway listens. */
    public int port() {
        return connector.getLocalPort();
    }

    /** Returns the address for programs on this machine. */
    public URI url() {
        boolean everywhere =
                connector.getHost().equals("0.0.0.0") || connector.getHost().equals("::");
        return URI.create("http://" + new Endpoint(everywhere ? "127.0.0.1" : connector.getHost(), port()));
    }

    /** Waits until the gateway is closed. */
    public void awaitEnd() throws InterruptedException {
        server.join();
    }

    @Override
    public void close() {
        try {
            server.stop();
        } catch (Exception e) {
            throw new IllegalStateException("the gateway did not stop", e);
        } finally {
            closing.forEach(Runnable::run);
        }
    }
}
