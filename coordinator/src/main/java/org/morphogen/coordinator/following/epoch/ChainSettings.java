package org.morphogen.coordinator.following.epoch;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.feed.AnyNodeFeed;
import org.morphogen.coordinator.feed.BlockFeed;
import org.morphogen.coordinator.feed.BlockSources;
import org.morphogen.coordinator.feed.CatchUpFeed;
import org.morphogen.coordinator.feed.FeedLimits;
import org.morphogen.coordinator.feed.NodeFeed;
import org.morphogen.coordinator.feed.live.JsonRpcFeed;
import org.morphogen.coordinator.feed.probe.ExecutionClientProbe;
import org.morphogen.coordinator.feed.recording.RecordedFeed;
import org.morphogen.transport.http.EthereumNodeUrl;

/**
 * Settings for the source of the chain's blocks: execution clients, a file, or both. A class, not a record, so that
 * {@code toString} cannot show a password in an address. Immutable.
 */
public final class ChainSettings {
    private static final int MAX_EPOCHS = 512;

    private final List<URI> nodes;
    private final boolean accessLists;
    private final Optional<Path> file;
    private final int windowEpochs;

    /**
     * Checks the settings; fails with an IllegalArgumentException that names the wrong one.
     *
     * @param node address of an execution client
     * @param spareNodes addresses of others, for when it fails
     * @param accessLists whether blocks are read from their access lists, where they have one
     * @param file file of recorded blocks. With an execution client too, the party takes the blocks that the file has
     *     from there. With neither, it follows no chain
     * @param windowEpochs number of epochs that clients can query, head included; 2 to {@value #MAX_EPOCHS}
     */
    public ChainSettings(
            Optional<String> node,
            List<String> spareNodes,
            boolean accessLists,
            Optional<Path> file,
            int windowEpochs) {
        if (windowEpochs < 2 || windowEpochs > MAX_EPOCHS) {
            throw new IllegalArgumentException("windowEpochs: 2 to " + MAX_EPOCHS);
        }
        if (node.isEmpty() && !spareNodes.isEmpty()) {
            throw new IllegalArgumentException("spareEthereumNodes: name the first execution client as ethereumNode");
        }
        List<URI> addresses = new ArrayList<>();
        node.ifPresent(text -> addresses.add(address("ethereumNode", text)));
        spareNodes.forEach(text -> addresses.add(address("spareEthereumNodes", text)));
        this.nodes = List.copyOf(addresses);
        this.accessLists = accessLists;
        this.file = file;
        this.windowEpochs = windowEpochs;
    }

    /** Returns the settings of a party that follows no chain and stays at its snapshot's block. */
    public static ChainSettings none() {
        return new ChainSettings(Optional.empty(), List.of(), true, Optional.empty(), MAX_EPOCHS);
    }

    /** Whether the settings name a source of new blocks. */
    public boolean isFollowed() {
        return !nodes.isEmpty() || file.isPresent();
    }

    /**
     * Opens a feed of the chain's blocks; empty if the party follows no chain.
     *
     * @param sources where blocks may be beside the execution clients
     */
    public Optional<BlockFeed> open(BlockSources sources) {
        return openNodes()
                .<BlockFeed>map(feed -> new CatchUpFeed(sources, feed))
                .or(() -> file.map(RecordedFeed::new));
    }

    /** Opens a feed from the execution clients alone; empty if the settings name none. */
    public Optional<NodeFeed> openNodes() {
        return Optional.of(nodes)
                .filter(named -> !named.isEmpty())
                .map(named -> new AnyNodeFeed(
                        named.stream()
                                .map(address -> new JsonRpcFeed(address, FeedLimits.DEFAULT, accessLists, _ -> {}))
                                .toList(),
                        InstantSource.system()));
    }

    /** Returns the addresses of the execution clients, the main one first. They may contain passwords. */
    public List<URI> executionClients() {
        return nodes;
    }

    /** Opens a probe of each execution client. */
    public List<ExecutionClientProbe> probes() {
        return nodes.stream()
                .map(address -> new ExecutionClientProbe(address, accessLists))
                .toList();
    }

    /** Returns the number of epochs that clients can query, head included. */
    public int windowEpochs() {
        return windowEpochs;
    }

    private static URI address(String setting, String text) {
        try {
            URI address = new URI(text);
            boolean web = "http".equals(address.getScheme()) || "https".equals(address.getScheme());
            if (EthereumNodeUrl.hasBrokenPassword(address)) {
                throw new IllegalArgumentException(setting + ": " + EthereumNodeUrl.ENCODING_ADVICE);
            }
            if (web && address.getHost() != null) {
                return address;
            }
        } catch (URISyntaxException ignored) {
            // The exception below reports the invalid address without quoting it, because it may contain a password.
        }
        throw new IllegalArgumentException(
                setting + ": not an address such as http://127.0.0.1:8545; WebSocket and IPC are not supported");
    }
}
