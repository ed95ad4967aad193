package org.morphogen.gateway.helios;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.server.disk.DurableFile;
import org.morphogen.server.ethereum.EthereumNodeUrl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the consensus block that Helios trusts to begin with. It must be recent: the validators who signed after an old one
 * may have left since, and can sign anything without loss (weak subjectivity). Helios itself only warns. Thread-safe.
 */
final class Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
    private static final Duration MAX_AGE = Duration.ofDays(14);
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final long MAX_BYTES = 1 << 20;
    private static final int LEAVES = 8;
    private static final String ADVICE =
            " Take the root of a finalized block of the last two weeks from somebody whom you trust, and add --checkpoint 0xROOT.";

    private final HeliosSettings settings;
    private final Network network;
    private final Path file;
    private final InstantSource clock;

    Checkpoints(HeliosSettings settings, Network network, Path folder, InstantSource clock) {
        this.settings = settings;
        this.network = network;
        this.file = folder.resolve("checkpoint-" + network.name());
        this.clock = clock;
    }

    /**
     * Returns the user's checkpoint, or else the one that was kept.
     *
     * @throws MorphogenException SETTINGS_INVALID if there is none, or all are too old; UNAVAILABLE if that is not known
     */
    Bytes32 choose() throws InterruptedException {
        MorphogenException failure =
                FailureReason.SETTINGS_INVALID.because("--consensus: Helios needs a checkpoint." + ADVICE);
        boolean mayPass = false;
        for (Bytes32 root :
                Stream.concat(settings.checkpoint().stream(), kept().stream()).toList()) {
            try {
                Instant time = network.timeOf(slotOf(root));
                if (time.isAfter(clock.instant().minus(MAX_AGE))) {
                    return root;
                }
                failure = mayPass
                        ? failure
                        : FailureReason.SETTINGS_INVALID.because(
                                "--consensus: the checkpoint is of " + time + ", too old to be safe." + ADVICE);
            } catch (IOException | IllegalArgumentException | ArithmeticException e) {
                mayPass = true;
                failure = FailureReason.UNAVAILABLE.because(
                        "The consensus client (--consensus) does not serve the"
                                + " checkpoint. Check that it runs and has the light client API, or name a newer --checkpoint.");
            }
        }
        throw failure;
    }

    private Optional<Bytes32> kept() {
        try {
            return Optional.of(Bytes32.parse(Files.readString(file).strip()));
        } catch (IOException | MorphogenException e) {
            return Optional.empty();
        }
    }

    /** Keeps a block that Helios has seen finalized, for the next start. */
    void keep(Bytes32 root) {
        try {
            if (!kept().equals(Optional.of(root))) {
                DurableFile.write(file, (root + "\n").getBytes(StandardCharsets.US_ASCII));
            }
        } catch (IOException e) {
            LOG.warn(
                    "The checkpoint cannot be kept in {}: {}",
                    file,
                    e.getClass().getSimpleName());
        }
    }

    /** Returns the slot in the header that has this root. */
    private long slotOf(Bytes32 root) throws IOException, InterruptedException {
        JsonNode header = bootstrap(root).at("/data/header/beacon");
        List<Bytes32> level = new ArrayList<>();
        Stream.of("slot", "proposer_index")
                .map(name -> Bytes32.of(ByteBuffer.allocate(Bytes32.LENGTH)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(Long.parseLong(header.path(name).asText()))
                        .array()))
                .forEach(level::add);
        Stream.of("parent_root", "state_root", "body_root").forEach(name -> level.add(Hex.hash(header.path(name))));
        level.addAll(Collections.nCopies(LEAVES - level.size(), Bytes32.ZERO));
        while (level.size() > 1) {
            level.add(Sha256.of(Bytes.concat(
                    level.removeFirst().bytes(), level.removeFirst().bytes())));
        }
        if (!level.getFirst().equals(root)) {
            throw new IllegalArgumentException("the header has another root");
        }
        return Long.parseLong(header.path("slot").asText());
    }

    private JsonNode bootstrap(Bytes32 root) throws IOException, InterruptedException {
        EthereumNodeUrl url = EthereumNodeUrl.of(settings.consensus());
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(
                url.target().toString().replaceFirst("/+$", "") + "/eth/v1/beacon/light_client/bootstrap/" + root));
        url.authorization().ifPresent(value -> request.header("Authorization", value));
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        try {
            return new ObjectMapper()
                    .readTree(http.sendAsync(
                                    request.header("Accept", "application/json").build(),
                                    HttpResponse.BodyHandlers.limiting(
                                            HttpResponse.BodyHandlers.ofByteArray(), MAX_BYTES))
                            .get(DEADLINE.toSeconds(), TimeUnit.SECONDS)
                            .body());
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(e);
        } finally {
            http.shutdownNow();
        }
    }
}
