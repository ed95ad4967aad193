package org.morphogen.bench.consensus;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.management.OperatingSystemMXBean;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.math.BigInteger;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.GZIPInputStream;
import org.bouncycastle.crypto.bls.BLS12_381BasicScheme;
import org.bouncycastle.crypto.bls.BLS12_381ProofOfPossession;
import org.bouncycastle.crypto.bls.BLS12_381Serialization;
import org.bouncycastle.math.ec.ECPoint;
import org.morphogen.client.consensus.BeaconChain;
import org.morphogen.client.consensus.LightClient;
import org.morphogen.client.consensus.LightClientSettings;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.http.HttpTransport;

/** Replays signed polls of mainnet under Gloas, which the tests' benchmark-polls.mjs has made, without a network. */
public final class PollBench {
    private static final OperatingSystemMXBean PROCESS =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    private final List<Life> lives;

    private record Life(int signers, String checkpoint, List<Poll> polls) {}

    /** @param replies by the last segment of their paths */
    private record Poll(String name, long time, String hash, Map<String, String> replies) {}

    private record Replay(AtomicReference<Poll> poll) implements HttpTransport {
        Poll current() {
            return Objects.requireNonNull(poll.get());
        }

        @Override
        public Response send(Request request) {
            String body =
                    current().replies().getOrDefault(request.target().getPath().replaceFirst(".*/", ""), "");
            return new Response(
                    body.isEmpty() ? HttpURLConnection.HTTP_NOT_FOUND : HttpURLConnection.HTTP_OK,
                    _ -> Optional.empty(),
                    new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)));
        }

        @Override
        public void close() {}
    }

    public PollBench() throws IOException {
        try (InputStream in =
                new GZIPInputStream(Objects.requireNonNull(PollBench.class.getResourceAsStream("polls.json.gz")))) {
            this.lives = new ObjectMapper().readValue(in, new TypeReference<>() {});
        }
    }

    /** Returns the milliseconds of processor time, of all threads, for each kind of poll of new light clients. */
    public SequencedMap<String, Double> pollMillis() throws InterruptedException {
        SequencedMap<String, Double> millis = new LinkedHashMap<>();
        for (Life life : lives) {
            Replay server = new Replay(new AtomicReference<>(life.polls().getFirst()));
            LightClientSettings settings = LightClientSettings.of(URI.create("http://127.0.0.1"), BeaconChain.of(1))
                    .withCheckpoint(Bytes32.parse(life.checkpoint()))
                    .withClock(() -> Instant.ofEpochSecond(server.current().time()))
                    .withTransport(() -> server, Duration.ofMinutes(1));
            try (LightClient client = LightClient.withoutPolling(settings)) {
                for (Poll poll : life.polls()) {
                    server.poll().set(poll);
                    long begin = PROCESS.getProcessCpuTime();
                    client.poll();
                    millis.put(poll.name() + ", " + life.signers() + " signers", millisSince(begin));
                    if (client.problem().isPresent()
                            || !client.heads().getFirst().equals(Bytes32.parse(poll.hash()))) {
                        throw new IllegalStateException(
                                poll.name() + " did not yield the expected head: " + client.problem());
                    }
                }
            }
        }
        return millis;
    }

    /** Returns the same for one bare verification by the same library. */
    public static double signatureMillis(int iteration) {
        BigInteger secret = BigInteger.valueOf(7);
        byte[] message = BigInteger.valueOf(iteration).toByteArray();
        ECPoint key = BLS12_381BasicScheme.skToPk(secret);
        byte[] signature = BLS12_381Serialization.compressG2(BLS12_381ProofOfPossession.sign(secret, message));
        long begin = PROCESS.getProcessCpuTime();
        if (!BLS12_381ProofOfPossession.verify(key, message, BLS12_381Serialization.decompressG2(signature))) {
            throw new IllegalStateException("the baseline does not verify");
        }
        return millisSince(begin);
    }

    private static double millisSince(long cpuNanos) {
        return (PROCESS.getProcessCpuTime() - cpuNanos) / 1e6;
    }
}
