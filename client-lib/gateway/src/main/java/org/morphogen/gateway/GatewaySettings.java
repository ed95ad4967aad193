package org.morphogen.gateway;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.transport.Endpoint;

/**
 * How a gateway serves wallets.
 *
 * @param listen where it listens
 * @param chainId the id of the chain that the parties follow
 * @param upstream an Ethereum node that may see which blocks and fees the user asks for
 * @param relay an Ethereum node that gets the user's transactions
 * @param helios the light client that runs contracts
 * @param folder keeps what need not be fetched again: code of contracts, and Helios itself
 * @param pace the least time between two questions of a series
 * @param refresh for how long "latest" stands for the same block
 */
public record GatewaySettings(
        Endpoint listen,
        long chainId,
        Optional<URI> upstream,
        Optional<URI> relay,
        Optional<HeliosSettings> helios,
        Path folder,
        Duration pace,
        Duration refresh) {
    /** The pace that users get: lookups take about as long. */
    public static final Duration PACE = Duration.ofMillis(100);

    /** Returns a sentence for each thing that wallets cannot do with these settings, and how to change that. */
    public List<String> lacks() {
        List<String> lacks = new ArrayList<>();
        if (helios.isEmpty()) {
            lacks.add("Contracts do not run, so wallets show no tokens: add --consensus URL.");
        }
        if (upstream.isEmpty()) {
            lacks.add("Fees, blocks and past transactions are missing: add --upstream URL.");
        }
        if (relay.isEmpty()) {
            lacks.add("Transactions cannot be sent: add --relay URL.");
        }
        return lacks;
    }
}
