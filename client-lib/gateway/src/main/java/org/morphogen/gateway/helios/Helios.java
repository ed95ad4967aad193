package org.morphogen.gateway.helios;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.head.TrustedSource;
import org.morphogen.gateway.npm.NodeScript;
import org.morphogen.gateway.npm.Npm;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.transport.http.PrintableText;

/** Runs the unmodified Helios light client in a subprocess, and uses it only for block headers. Thread-safe. */
public final class Helios implements TrustedSource, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_REASON_CHARS = 300;

    private final Checkpoints checkpoints;
    private final NodeScript script;

    private Helios(
            HeliosSettings settings, Network network, Checkpoints checkpoints, Path folder, Npm.Source packages) {
        this.checkpoints = checkpoints;
        this.script = NodeScript.start("Helios", () -> {
            HeliosInstallation.install(folder, packages);
            return new NodeScript.Launch(
                    folder.resolve("helios.mjs"),
                    folder,
                    /* usesNetwork= */ true,
                    List.of(),
                    JsonNodeFactory.instance
                            .objectNode()
                            .put("consensusRpc", settings.consensus().toString())
                            .put("network", network.name())
                            .put("checkpoint", checkpoints.choose().toString()));
        });
    }

    /**
     * Starts the Helios light client in the background, first installing it in {@code folder} if necessary.
     *
     * @throws MorphogenException SETTINGS_INVALID if Helios does not support the chain, or if the user's checkpoint is
     *     too old
     */
    public static Helios start(HeliosSettings settings, long chainId, Path folder, Npm.Source packages)
            throws InterruptedException {
        Network network = Network.of(chainId);
        Checkpoints checkpoints = new Checkpoints(settings, network, folder, InstantSource.system());
        try {
            var _ = checkpoints.choose();
        } catch (MorphogenException e) {
            if (e.reason() == FailureReason.SETTINGS_INVALID) {
                throw e;
            }
        }
        return new Helios(settings, network, checkpoints, folder, packages);
    }

    @Override
    public String name() {
        return "the light client Helios (--consensus)";
    }

    /**
     * Returns a warning for the user if Helios started from an unverified checkpoint supplied by the consensus client.
     */
    @Override
    public Optional<String> caveat() {
        return checkpoints.caveat();
    }

    @Override
    public Optional<String> problem() {
        return script.problem();
    }

    @Override
    public Optional<Block> block(String name) throws InterruptedException {
        // Helios does not support the "safe" tag, so use the stronger "finalized".
        String asked = name.equals("safe") ? "finalized" : name;
        try (NodeScript.Exchange exchange =
                script.ask(JsonNodeFactory.instance.objectNode().put("block", asked))) {
            JsonNode answer = exchange.next(TIMEOUT);
            if (answer.hasNonNull("checkpoint")) {
                checkpoints.keep(Hex.hash(answer.path("checkpoint")));
            }
            if (answer.has("error")) {
                throw RpcError.failed("Helios has no " + asked + " block: "
                        + PrintableText.of(answer.path("error").asText(), MAX_REASON_CHARS)
                        + ". Check the consensus client. If the chain has had a fork, use --headers instead.");
            }
            return TrustedSource.read(name, answer.path("block"));
        }
    }

    @Override
    public void close() {
        script.close();
    }
}
