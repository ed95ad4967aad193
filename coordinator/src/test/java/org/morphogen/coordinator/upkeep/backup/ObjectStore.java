package org.morphogen.coordinator.upkeep.backup;

import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A real server that speaks the protocol of Amazon S3, and checks signatures: rclone, over a folder. */
final class ObjectStore implements AutoCloseable {
    /** What Amazon's programs read from the environment, as the properties that they read too. */
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "aws.accessKeyId", "morphogen",
            "aws.secretAccessKey", "not a secret",
            "aws.region", "eu-central-1");

    private static final String ENDPOINT = "aws.endpointUrlS3";

    private static final String PROGRAM = "rclone";
    private static final Pattern ADDRESS = Pattern.compile("http://127[.]0[.]0[.]1:[0-9]+");

    private final Process server;

    /** Whether the program is there; {@code .ci/run} installs it. */
    static boolean isInstalled() {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, PROGRAM)));
    }

    /** Starts a server with one bucket, {@code bucket}. */
    ObjectStore(Path folder) throws IOException {
        Files.createDirectories(folder.resolve("buckets/bucket"));
        Path log = folder.resolve("log");
        this.server = new ProcessBuilder(
                        PROGRAM,
                        "serve",
                        "s3",
                        "--addr=127.0.0.1:0",
                        "--auth-key=" + ENVIRONMENT.get("aws.accessKeyId") + ","
                                + ENVIRONMENT.get("aws.secretAccessKey"),
                        folder.resolve("buckets").toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        ENVIRONMENT.forEach(System::setProperty);
        System.setProperty(ENDPOINT, await().until(() -> address(log), text -> !text.isEmpty()));
    }

    private static String address(Path log) throws IOException {
        Matcher named = ADDRESS.matcher(Files.readString(log));
        return named.find() ? named.group() : "";
    }

    @Override
    public void close() throws IOException {
        ENVIRONMENT.keySet().forEach(System::clearProperty);
        System.clearProperty(ENDPOINT);
        server.destroy();
        try {
            if (!server.waitFor(10, TimeUnit.SECONDS)) {
                server.destroyForcibly();
            }
        } catch (InterruptedException e) {
            server.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
