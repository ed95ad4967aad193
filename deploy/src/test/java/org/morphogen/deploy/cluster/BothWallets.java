package org.morphogen.deploy.cluster;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.transport.Endpoint;

/** A gateway and a provider that have two parties and no upstream. */
final class BothWallets implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Process node;
    private final BufferedReader out;
    private final List<URI> urls;

    /**
     * @param clientSettings names the coordinators for gRPC
     * @param web each party's coordinators for web pages
     */
    BothWallets(Path folder, Path clientSettings, List<List<Endpoint>> web) throws IOException {
        NpmPrograms.require();
        Path stack = folder.resolve("stack.json");
        JSON.writeValue(
                stack.toFile(),
                Map.of(
                        "folder", folder.toString(),
                        "chainId", Geth.CHAIN_ID,
                        "launcher", TestLauncher.path().toString(),
                        "clientSettings", clientSettings.toString(),
                        "parties",
                                web.stream()
                                        .map(all -> all.stream()
                                                .map(one -> "http://" + one)
                                                .toList())
                                        .toList()));
        node = new ProcessBuilder("node", "src/test/javascript/wallets/serve.mjs", stack.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        out = node.inputReader(StandardCharsets.UTF_8);
        urls = words().map(URI::create).toList();
    }

    private Stream<String> words() throws IOException {
        return Stream.of(
                Objects.requireNonNull(out.readLine(), "the wallets have ended").split(" ", -1));
    }

    /** Returns the gateway's URL, and the provider's. */
    List<URI> urls() {
        return urls;
    }

    /** Waits until no burst runs, and returns how many waves each has sent. */
    List<Long> waves() throws IOException {
        node.getOutputStream().write('\n');
        node.getOutputStream().flush();
        return words().map(Long::valueOf).toList();
    }

    @Override
    public void close() throws IOException {
        node.getOutputStream().close();
        node.onExit().join();
    }
}
