package org.morphogen.gateway.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.client.consensus.BeaconChain;
import org.morphogen.client.consensus.LightClient;
import org.morphogen.client.consensus.LightClientSettings;
import org.morphogen.fixture.Waits;
import org.morphogen.gateway.disk.PrivateFolder;
import org.morphogen.transport.http.HttpTransport;

/** The checkpoints that releases really stored. The light client's stories show what follows their bootstrap. */
class ReleasedCheckpointTest {
    private static final Path RELEASES = Path.of("../../proto/src/test/resources/releases");
    /** The day after release 0.7.0 was recorded. */
    private static final Instant SOON_AFTER = Instant.parse("2027-01-03T00:00:00Z");

    private static final List<URI> SERVERS =
            List.of(URI.create("http://127.0.0.1:1"), URI.create("http://127.0.0.1:2"));

    private record Unavailable(List<String> asked) implements HttpTransport {
        @Override
        public Response send(Request request) {
            asked.add(request.target().toString());
            return new Response(503, _ -> Optional.empty(), InputStream.nullInputStream());
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.6.0", "0.7.0"})
    void everyServerIsAskedForItsBootstrap(String release, @TempDir Path folder) throws Exception {
        Map.Entry<String, JsonNode> file = new ObjectMapper()
                .readTree(RELEASES.resolve(release + "-wallets.json").toFile())
                .at("/gateway/files")
                .propertyStream()
                .filter(one -> one.getKey().contains("checkpoint"))
                .findFirst()
                .orElseThrow();
        String text = file.getValue().asText();
        PrivateFolder.write(folder.resolve(file.getKey()), text.getBytes(StandardCharsets.ISO_8859_1));
        String root = text.substring(text.indexOf("0x")).substring(0, 66);
        Unavailable servers = new Unavailable(new CopyOnWriteArrayList<>());
        BeaconChain mainnet = BeaconChain.of(1);

        try (LightClient client = LightClient.withoutPolling(LightClientSettings.of(SERVERS, mainnet)
                .withStore(CheckpointFile.in(folder, mainnet))
                .withClock(() -> SOON_AFTER)
                .withTransport(() -> servers, Waits.TIMEOUT))) {
            client.poll();

            assertThat(client.warnings()).isEmpty();
            assertThat(servers.asked())
                    .filteredOn(url -> !url.endsWith("/config/spec"))
                    .isEqualTo(SERVERS.stream()
                            .map(url -> url + "/eth/v1/beacon/light_client/bootstrap/" + root)
                            .toList());
        }
    }
}
