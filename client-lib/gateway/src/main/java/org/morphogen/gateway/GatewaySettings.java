package org.morphogen.gateway;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.morphogen.gateway.blocks.PartyBlocks;
import org.morphogen.gateway.contracts.ContractList;
import org.morphogen.gateway.ethereum.NodeProxy;
import org.morphogen.gateway.head.HeadSettings;
import org.morphogen.gateway.helios.HeliosSettings;
import org.morphogen.gateway.history.HistoryLimits;
import org.morphogen.gateway.http.WebOrigin;
import org.morphogen.transport.Endpoint;

/**
 * How a gateway serves wallets.
 *
 * @param listen where it listens
 * @param secret the path of its URL, if only those who know it may call
 * @param origins whose web pages may call
 * @param chainId the id of the chain that the parties follow
 * @param peers whom it asks beside the parties
 * @param evm runs contracts
 * @param folder keeps relayed transactions, the EVM and Helios
 * @param remembers whether the folder also keeps contracts' code, and which leaves were read
 * @param roundPause the client's; the time between two waves is a multiple of it
 * @param publicContracts what it reads in the clear
 */
public record GatewaySettings(
        Endpoint listen,
        Optional<String> secret,
        Set<WebOrigin> origins,
        long chainId,
        Peers peers,
        Optional<Evm> evm,
        Path folder,
        boolean remembers,
        Duration roundPause,
        HeadSettings head,
        HistoryLimits limits,
        ContractList publicContracts) {
    private static final Duration USUAL_ROUND_PAUSE = Duration.ofMillis(20);

    /**
     * Whom the gateway talks to besides the parties.
     *
     * @param upstream an execution client that may see which old blocks the user asks for
     * @param relay one that gets the user's transactions
     * @param headers one that is believed about the chain
     * @param helios a light client that is believed about the chain
     * @param proxy how they are called
     */
    public record Peers(
            Optional<URI> upstream,
            Optional<URI> relay,
            Optional<URI> headers,
            Optional<HeliosSettings> helios,
            NodeProxy proxy) {
        public static final Peers NONE =
                new Peers(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), NodeProxy.NONE);

        /** Omits the URLs, which may hold passwords. */
        @Override
        public String toString() {
            return "Peers[hidden]";
        }
    }

    /**
     * How the EVM's process is started.
     *
     * @param launcher the script that started this program, beside which the EVM or its sources lie
     * @param fork whose rules it runs by, unless the headers are to tell
     */
    public record Evm(Path launcher, Optional<String> fork) {}

    /** Returns the settings of a gateway for a test chain, which may stand still, without public contracts. */
    public static GatewaySettings forTestChain(Endpoint listen, long chainId, Peers peers, Path launcher, Path folder) {
        return new GatewaySettings(
                listen,
                Optional.empty(),
                Set.of(),
                chainId,
                peers,
                Optional.of(new Evm(launcher, Optional.empty())),
                folder,
                true,
                USUAL_ROUND_PAUSE,
                new HeadSettings(Duration.ZERO, Duration.ZERO, HeadSettings.USUAL.timeout(), false, Optional.empty()),
                HistoryLimits.USUAL,
                ContractList.NONE);
    }

    public GatewaySettings withPublicContracts(ContractList list) {
        return new GatewaySettings(
                listen, secret, origins, chainId, peers, evm, folder, remembers, roundPause, head, limits, list);
    }

    /** Returns a sentence on whether the parties see when the wallet reads. */
    String coverDescription() {
        return head.cover()
                .map(tick ->
                        "Cover traffic is on: one wave every " + tick.toSeconds() + " s, whatever the wallet does. The"
                                + " latest block moves every " + tick.toSeconds() * HeadSettings.COVER_TICKS + " s.")
                .orElse("The parties see when you read; --cover SECONDS hides that.");
    }

    /** Returns a sentence for each thing that wallets cannot do with these settings, and how to change that. */
    public List<String> lacks(boolean partiesServeBlocks) {
        List<String> lacks = new ArrayList<>();
        if (evm.isEmpty()) {
            lacks.add("Contracts do not run, so wallets show no tokens: leave out --no-evm.");
        }
        if (head.cover().isPresent()) {
            lacks.add("With --cover, older state is refused, and so is history beyond the blocks at hand.");
        } else if (peers.upstream().isEmpty()) {
            lacks.add(
                    partiesServeBlocks
                            ? "Blocks, logs and others' transactions reach " + PartyBlocks.reach(limits.searchBlocks())
                                    + " blocks back; for older ones, add --upstream URL."
                            : "Fees, blocks and past transactions are missing while neither party serves blocks: add --upstream URL.");
        }
        if (peers.upstream().isPresent() && !partiesServeBlocks) {
            lacks.add(
                    "While neither party serves blocks, they all come from --upstream, which then sees when you send.");
        }
        if (peers.relay().isEmpty()) {
            lacks.add("Transactions cannot be sent: add --relay URL.");
        }
        return lacks;
    }

    @Override
    public String toString() {
        return "GatewaySettings[hidden]";
    }
}
