package org.morphogen.client.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Waits;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.http.HttpTransport;

/** What the shared stories leave out: the background thread, settings, stores, and checkpoints of release 0.6.0. */
class LightClientTest {
    private static final Bytes32 WITHHELD = Bytes32.parse("11".repeat(32));
    private static final long FIFTEEN_DAYS = Duration.ofDays(15).toSeconds();

    private final StoryServer server = new StoryServer(Vectors.story("it starts from a checkpoint of Gloas"));

    LightClientTest() throws IOException {}

    @Test
    void headsWaitForTheFirstPollAndExpireWithoutAnother() throws Exception {
        try (LightClient client = LightClient.start(server.settings())) {
            assertThat(client.heads()).isNotEmpty();
            assertThat(client.problem()).isEmpty();
            assertThat(client.origin()).contains(server.checkpoint());

            server.laterSeconds = 121;

            assertThatThrownBy(client::heads).hasMessageContaining("Check that it is in sync");
            assertThat(client.problem()).isPresent();
        }
    }

    @Test
    void aStaleCheckpointFailsTheStartWithTheRemedy() {
        server.laterSeconds = FIFTEEN_DAYS;

        assertThatThrownBy(() -> LightClient.start(server.settings()))
                .isInstanceOfSatisfying(
                        MorphogenException.class, e -> assertThat(e.reason()).isEqualTo(FailureReason.SETTINGS_INVALID))
                .hasMessageContainingAll("more than 7 days old", "--checkpoint 0xROOT", "--max-checkpoint-days");
    }

    @Test
    void failingServersGetALineEachAndTheirAdviceOnce() throws Exception {
        List<URI> five = IntStream.rangeClosed(1, 5)
                .mapToObj(port -> URI.create("http://127.0.0.1:" + port))
                .toList();
        LightClientSettings settings = LightClientSettings.of(five, BeaconChain.of(1))
                .withTransports(url -> new Refusing(500 + 2 * url.getPort()), url -> Duration.ofMinutes(1));
        try (LightClient client = LightClient.withoutPolling(settings)) {
            client.poll();

            String problem = client.problem().orElseThrow();
            assertThat(problem).containsOnlyOnce("Check that it is running");
            assertThat(problem.lines()).hasSize(5).allMatch(line -> line.startsWith("Server ") && line.length() < 160);
        }
    }

    private record Refusing(int status) implements HttpTransport {
        @Override
        public Response send(Request request) {
            return new Response(status, _ -> Optional.empty(), InputStream.nullInputStream());
        }

        @Override
        public void close() {}
    }

    @Test
    void aFileKeepsTheCheckpointForAStartWithoutOne(@TempDir Path folder) throws Exception {
        CheckpointStore file = CheckpointStore.inFile(folder.resolve("new/checkpoint"));
        polled(server.settings().withStore(file));

        LightClient again = polled(server.settingsWithoutCheckpoint().withStore(file));

        assertThat(again.problem()).isEmpty();
        assertThat(again.warnings()).isEmpty();
        assertThat(bootstraps()).isOne();
        assertThat(folder.resolve("new").toFile().list()).containsExactly("checkpoint");
    }

    @Test
    void itFollowsAlthoughNothingCanBeStored() throws Exception {
        CheckpointStore broken = new CheckpointStore() {
            @Override
            public Optional<String> read() throws IOException {
                throw new IOException("no disk");
            }

            @Override
            public void write(String text) throws IOException {
                throw new IOException("no disk");
            }
        };

        assertThat(polled(server.settings().withStore(broken)).problem()).isEmpty();
    }

    @Test
    void aStoreForShortTextsKeepsTheCheckpointAlone() throws Exception {
        CheckpointStore small = new CheckpointStore() {
            @Override
            public Optional<String> read() throws IOException {
                return server.store.read();
            }

            @Override
            public void write(String text) throws IOException {
                if (text.length() > 1024) {
                    throw new IllegalArgumentException("too long");
                }
                server.store.write(text);
            }
        };
        polled(server.settings().withStore(small));

        LightClient again = polled(server.settingsWithoutCheckpoint().withStore(small));

        assertThat(again.problem()).isEmpty();
        assertThat(again.warnings()).isEmpty();
        assertThat(bootstraps()).isEqualTo(2);
    }

    @Test
    void aTruncatedTextIsReportedAndKeepsAnIntactFirstLine() throws Exception {
        polled(server.settings());
        String text = server.store.read().orElseThrow();

        for (int length : List.of(0, 1, 100, 255, 1024, text.length() - 2)) {
            server.store.write(text.substring(0, length));
            LightClient client = polled(server.settingsWithoutCheckpoint());

            assertThat(client.warnings()).singleElement().asString().contains("was damaged");
            assertThat(client.origin().isPresent()).isEqualTo(length > text.indexOf('\n'));
        }
    }

    @Test
    void aTransportThatThrowsLeavesTheTurnToTheNextServer() throws Exception {
        StoryServer two = new StoryServer(Vectors.story("a server that hangs at the start"));
        HttpTransport broken = new HttpTransport() {
            @Override
            public Response send(Request request) {
                throw new IllegalStateException("hidden");
            }

            @Override
            public void close() {}
        };
        LightClientSettings settings =
                two.settings().withTransports(url -> url.getPath().equals("/2") ? two : broken, _ -> Waits.TIMEOUT);

        try (LightClient client = LightClient.start(settings)) {
            assertThat(client.heads()).isNotEmpty();
            assertThat(client.warnings())
                    .singleElement()
                    .asString()
                    .contains("Server 1 of 2")
                    .doesNotContain("hidden");
        }
    }

    @Test
    void unusableSettingsAreRefused() {
        BeaconChain chain = BeaconChain.of(1);
        List<URI> nine = IntStream.rangeClosed(1, 9)
                .mapToObj(port -> URI.create("http://127.0.0.1:" + port))
                .toList();
        URI first = nine.getFirst();

        assertThatThrownBy(() -> LightClientSettings.of(List.of(), chain)).hasMessageContaining("from 1 to 8");
        assertThatThrownBy(() -> LightClientSettings.of(nine, chain))
                .hasMessageContaining("--consensus: name from 1 to 8");
        assertThatThrownBy(() -> LightClientSettings.of(List.of(first, first.resolve("/")), chain))
                .hasMessageContainingAll("--consensus: ", "named twice");
        assertThatThrownBy(() -> LightClientSettings.of(List.of(first, URI.create("localhost:1")), chain))
                .hasMessageContaining("--consensus: needs a URL");
        assertThatThrownBy(() -> server.settings().withMaxCheckpointDays(0)).hasMessageContaining("from 1 to 365");
    }

    @Test
    void aBareRootOfAnEarlierReleaseIsAStoredCheckpoint() throws Exception {
        server.store.write(server.checkpoint() + "\n");

        LightClient client = polled(server.settingsWithoutCheckpoint());

        assertThat(client.problem()).isEmpty();
        assertThat(client.warnings()).isEmpty();
        assertThat(polled(server.settingsWithoutCheckpoint()).problem()).isEmpty();
        assertThat(bootstraps()).isOne();
    }

    @Test
    void aServerCannotForceThatRootByWithholdingTheUsers() throws Exception {
        server.store.write(server.checkpoint() + "\n");

        LightClient client = polled(server.settings().withCheckpoint(WITHHELD));

        assertThat(client.problem()).get().asString().contains("does not serve the checkpoint");
        assertThat(client.finalized()).isEmpty();
    }

    @Test
    void thatRootOutlivesAStaleCheckpointInTheCommandButIsNeverTakenForTheUsers() throws Exception {
        JsonNode story = Vectors.story("a stale checkpoint of the user's is fine");
        StoryServer both = new StoryServer(story);
        both.store.write(story.at("/stored/root").asText() + "\n");

        for (int start = 0; start < 2; start++) {
            LightClient client = polled(both.settings());

            assertThat(client.problem()).isEmpty();
            assertThat(client.origin()).isEmpty();
            assertThat(client.warnings())
                    .singleElement()
                    .asString()
                    .contains("stored checkpoint, whose origin is unknown");
        }
    }

    private long bootstraps() {
        return server.requests.stream()
                .filter(path -> path.contains("/bootstrap/"))
                .count();
    }

    private static LightClient polled(LightClientSettings settings) throws InterruptedException {
        try (LightClient client = LightClient.withoutPolling(settings)) {
            client.poll();
            return client;
        }
    }
}
