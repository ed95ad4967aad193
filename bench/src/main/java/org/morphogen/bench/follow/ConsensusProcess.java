package org.morphogen.bench.follow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.gateway.HeliosSettings;
import org.morphogen.hash.Bytes32;

/** The consensus server of the integration tests, for a made chain. Needs Node.js, and the repository. */
final class ConsensusProcess implements AutoCloseable {
    private static final Path FOLDER = Path.of("deploy/src/test/javascript");

    private final Process process;
    private final HeliosSettings settings;

    /** Starts it for the chain of an Ethereum node. */
    ConsensusProcess(URI chain) throws IOException {
        if (!Files.isDirectory(FOLDER.resolve("node_modules"))) {
            throw new IllegalStateException("Run this in the repository, after: npm ci --prefix " + FOLDER);
        }
        process = new ProcessBuilder("node", "serve-consensus.mjs", chain.toString())
                .directory(FOLDER.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String line = process.inputReader(StandardCharsets.UTF_8).readLine();
        if (line == null) {
            throw new IllegalStateException("The consensus server has ended. Its message stands above.");
        }
        JsonNode started = new ObjectMapper().readTree(line);
        settings = new HeliosSettings(
                URI.create(started.path("url").asText()),
                Optional.of(Bytes32.parse(started.path("checkpoint").asText())));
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
