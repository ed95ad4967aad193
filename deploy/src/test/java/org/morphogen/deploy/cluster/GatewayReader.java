package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Stopwatch;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.morphogen.fixture.Waits;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.runtime.lifecycle.PeriodicTask;

/** A gateway in a {@link ClosedNetwork}, through which a wallet reads the balance that a {@link PaymentChain} raises. */
final class GatewayReader {

    private static final URI URL = URI.create("http://127.0.0.1:8545");

    private final PaymentChain chain;
    private final Path log;
    private final HttpClient http = HttpClient.newHttpClient();
    private final Queue<Long> answers = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private volatile long last = -1;

    /** Starts both; they end with the network. */
    GatewayReader(Path folder, List<String> command, PaymentChain chain) throws IOException {
        this.chain = chain;
        log = folder.resolve("gateway.log");
        new SimulatedMachine.Service(ClosedNetwork.start(log, command), log).awaitOutput("Answers rest on");
        var _ = PeriodicTask.start("wallet", MonotonicClock.SYSTEM, Duration.ofMillis(500), this::read);
    }

    private void read() throws InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URL)
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"eth_getBalance\",\"params\":[\"%s\",\"latest\"]}"
                                .formatted(PaymentChain.PAYEE)))
                .build();
        try {
            JsonNode answer = new ObjectMapper()
                    .readTree(http.send(request, HttpResponse.BodyHandlers.ofString())
                            .body());
            if (answer.has("result")) {
                last = Long.decode(answer.get("result").asText());
                answers.add(last);
            } else {
                failures.add(Instant.now() + " " + answer);
            }
        } catch (IOException e) {
            failures.add(Instant.now() + " " + e);
        }
    }

    /** Waits for a balance that no block has yet, and returns the seconds that this has taken. */
    long awaitFresh() {
        Stopwatch time = Stopwatch.createStarted();
        long newest = Collections.max(chain.balancesByBlockHash().values());
        await().atMost(Waits.TIMEOUT).pollInterval(Duration.ofMillis(200)).until(() -> last > newest);
        return time.elapsed().toSeconds();
    }

    /** Presses the dashboard's button that ends a back-off. */
    void resume() throws IOException, InterruptedException {
        URI dashboard = URI.create(Pattern.compile("Dashboard .*: (http\\S+)")
                .matcher(Files.readString(log))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
        HttpRequest request = HttpRequest.newBuilder(dashboard)
                .header("origin", "http://" + dashboard.getAuthority())
                .header("content-type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        assertThat(http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
                .isLessThan(400);
    }

    /** Returns the reads that have failed since the last call. */
    List<String> takeFailures() {
        return Stream.generate(failures::poll).takeWhile(Objects::nonNull).toList();
    }

    /** Returns the number of answers. */
    int requireNoWrongAnswer() {
        Set<Long> seen = Set.copyOf(answers);
        assertThat(seen).isNotEmpty().isSubsetOf(chain.balancesByBlockHash().values());
        return answers.size();
    }
}
