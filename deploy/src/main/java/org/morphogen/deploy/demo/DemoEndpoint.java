package org.morphogen.deploy.demo;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.gateway.Gateway;
import org.morphogen.gateway.GatewaySettings;
import org.morphogen.transport.Endpoint;

/** The gateway that a demo which keeps running leaves for wallets. */
final class DemoEndpoint implements AutoCloseable {
    private static final long MAINNET = 1;

    private final MorphogenClient client;
    private final Gateway gateway;

    /**
     * Starts it.
     *
     * @param settings how to reach both parties
     * @param chain gives headers; its node, if there is one, also answers what the parties cannot
     */
    DemoEndpoint(ClientSettings settings, DemoChain chain, ClusterPlan plan, Endpoint listen) {
        Optional<URI> node = chain.node().map(live -> URI.create(live.url()));
        this.client = MorphogenClient.connect(settings, chain.headers());
        this.gateway = Gateway.start(
                client,
                new GatewaySettings(
                        listen,
                        MAINNET,
                        node,
                        node,
                        Optional.empty(),
                        plan.folder().resolve("gateway"),
                        GatewaySettings.PACE,
                        Duration.ZERO));
    }

    /** Returns the address for wallets. */
    URI url() {
        return gateway.url();
    }

    @Override
    public void close() {
        gateway.close();
        client.close();
    }
}
