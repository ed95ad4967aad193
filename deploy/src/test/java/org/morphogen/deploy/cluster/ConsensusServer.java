package org.morphogen.deploy.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import org.morphogen.gateway.HeliosSettings;
import org.morphogen.hash.Bytes32;

/** A consensus node for a local chain, in a process of its own; Helios takes the chain for mainnet. */
final class ConsensusServer implements AutoCloseable {
    private static final Path FOLDER = Path.of("src/test/javascript");

    private final Process process;
    private final HeliosSettings settings;

    /** Starts it for the chain of an Ethereum node. */
    ConsensusServer(URI chain) throws IOException {
        process = new ProcessBuilder("node", "serve-consensus.mjs", chain.toString())
                .directory(FOLDER.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String line = Objects.requireNonNull(
                process.inputReader(StandardCharsets.UTF_8).readLine(), "the consensus server ended");
        JsonNode started = new ObjectMapper().readTree(line);
        settings = new HeliosSettings(
                URI.create(started.path("url").asText()),
                Optional.of(Bytes32.parse(started.path("checkpoint").asText())));
    }

    /** Whether {@code npm ci} has installed it, and an Ethereum node for this machine. */
    static boolean isInstalled() {
        return Files.isExecutable(anvil());
    }

    /** Returns the Ethereum node that is installed beside it. */
    static Path anvil() {
        return FOLDER.resolve("node_modules/@foundry-rs/anvil-linux-amd64/bin/anvil");
    }

    /** Returns what Helios needs to know of it. */
    HeliosSettings settings() {
        return settings;
    }

    @Override
    public void close() {
        process.destroy();
    }
}
