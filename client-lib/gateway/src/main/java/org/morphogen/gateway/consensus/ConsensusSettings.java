package org.morphogen.gateway.consensus;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.morphogen.client.consensus.BeaconChain;
import org.morphogen.client.consensus.LightClient;
import org.morphogen.client.consensus.LightClientSettings;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.ethereum.ExecutionClientProxy;
import org.morphogen.hash.Bytes32;

/**
 * Where the gateway's light client syncs from.
 *
 * @param url a consensus client with the light client API
 * @param config a file that describes the beacon chain, or corrects a built-in one
 */
public record ConsensusSettings(URI url, Optional<Bytes32> checkpoint, Optional<Path> config) {
    /**
     * Starts the light client.
     *
     * @throws MorphogenException SETTINGS_INVALID if the chain is unknown, or the checkpoint is too old
     */
    public LightClient start(long chainId, ExecutionClientProxy proxy, Path folder, Duration maxAge)
            throws InterruptedException {
        BeaconChain chain =
                config.map(file -> BeaconChain.load(chainId, file)).orElseGet(() -> BeaconChain.of(chainId));
        Duration timeout = proxy.stretched(url, LightClientSettings.DEFAULT_TIMEOUT);
        LightClientSettings settings = LightClientSettings.of(url, chain)
                .withStore(CheckpointFile.in(folder, chain))
                .withMaxAge(maxAge)
                .withTransport(() -> proxy.transportTo(url, timeout), timeout);
        return LightClient.start(checkpoint.map(settings::withCheckpoint).orElse(settings));
    }

    /** Omits the URL, which may hold a password. */
    @Override
    public String toString() {
        return "ConsensusSettings[hidden]";
    }
}
