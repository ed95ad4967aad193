package org.morphogen.gateway.npm;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An installed Node.js, and how it runs a script with few rights: under its permission model, and without the environment's
 * secrets. That guards against a package's mistakes and plain misdeeds. Node.js does not promise that it confines malicious code.
 *
 * @param program the binary itself. A version manager's shim would need the whole environment
 * @param flags the options that this version knows
 */
record NodeRuntime(String program, Set<String> flags) {
    private static final Duration MAX_TIME = Duration.ofSeconds(30);
    private static final int MAX_OUTPUT_BYTES = 64 << 10;
    private static final String MARK = "node-runtime ";
    private static final String QUESTION = "'" + MARK + "' + JSON.stringify([process.execPath, ...['--permission',"
            + " '--experimental-permission', '--allow-net'].filter((flag) => process.allowedNodeEnvironmentFlags.has(flag))])";

    /** What the binary may need to start at all. */
    private static final Pattern LOADER_VARIABLES =
            Pattern.compile("(DY)?LD_LIBRARY_PATH|NIX_LD(_LIBRARY_PATH)?|(?i:SystemRoot)");

    private static final Pattern NETWORK_VARIABLES = Pattern.compile(
            "(?i:(https?|all|no)_proxy)|NODE_(USE_ENV_PROXY|USE_SYSTEM_CA|EXTRA_CA_CERTS)|SSL_CERT_(FILE|DIR)");
    /** The part of NODE_OPTIONS that is about proxies and certificates. The rest could load code or widen the permissions. */
    private static final Pattern NETWORK_OPTIONS = Pattern.compile("--use-(env-proxy|(openssl|system|bundled)-ca)");

    /**
     * Asks a program what it is. Fails with an IOException unless it is Node.js with a permission model, which came with version 20.
     *
     * @param node name or path
     * @param folder where it runs; version managers choose by that
     */
    static NodeRuntime find(String node, Path folder) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(node, "-p", QUESTION)
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (InputStream output = process.getInputStream()) {
            process.getOutputStream().close();
            if (!process.waitFor(MAX_TIME)) {
                throw new IOException("node does not answer");
            }
            // Only what is there is read: a child of the shim may still hold the pipe open.
            byte[] printed = output.readNBytes(Math.min(output.available(), MAX_OUTPUT_BYTES));
            return parse(new String(printed, StandardCharsets.UTF_8));
        } finally {
            process.destroyForcibly();
        }
    }

    private static NodeRuntime parse(String printed) throws IOException {
        String line = printed.lines()
                .filter(one -> one.startsWith(MARK))
                .findFirst()
                .orElseThrow(() -> new IOException("the program is not Node.js"));
        List<String> said = List.of(new ObjectMapper().readValue(line.substring(MARK.length()), String[].class));
        if (said.size() < 2) {
            throw new IOException("this Node.js has no permission model");
        }
        return new NodeRuntime(said.getFirst(), Set.copyOf(said.subList(1, said.size())));
    }

    /** Returns what starts a script. It gets no more of the environment than it needs. */
    ProcessBuilder command(NodeScript.Launch launch, Map<String, String> environment) throws IOException {
        // Node.js follows links before it asks for permission.
        Path script = launch.script().toRealPath();
        List<String> command = new ArrayList<>(List.of(
                program,
                flags.contains("--permission") ? "--permission" : "--experimental-permission",
                "--allow-fs-read=" + launch.readable().toRealPath()));
        if (launch.usesNetwork()) {
            // Versions without this flag do not restrict the network.
            Stream.of("--allow-net").filter(flags::contains).forEach(command::add);
            Pattern.compile("\\s+")
                    .splitAsStream(environment.getOrDefault("NODE_OPTIONS", ""))
                    .filter(NETWORK_OPTIONS.asMatchPredicate())
                    .forEach(command::add);
        }
        command.addAll(launch.options());
        command.add(script.toString());
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(script.resolveSibling("").toFile());
        builder.environment().clear();
        environment.forEach((name, value) -> {
            if (LOADER_VARIABLES.matcher(name).matches()
                    || (launch.usesNetwork() && NETWORK_VARIABLES.matcher(name).matches())) {
                builder.environment().put(name, value);
            }
        });
        return builder;
    }
}
