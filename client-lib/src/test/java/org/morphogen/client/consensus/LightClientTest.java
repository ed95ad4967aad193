package org.morphogen.client.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/** What the shared stories leave out: the background thread, files, and checkpoints of release 0.6.0. */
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
                .hasMessageContainingAll("more than two weeks old", "--checkpoint 0xROOT");
    }

    @Test
    void aFileKeepsTheCheckpointForAStartWithoutOne(@TempDir Path folder) throws Exception {
        CheckpointStore file = CheckpointStore.inFile(folder.resolve("new/checkpoint"));
        polled(server.settings().withStore(file));

        LightClient again = polled(server.settingsWithoutCheckpoint().withStore(file));

        assertThat(again.problem()).isEmpty();
        assertThat(again.warnings()).isEmpty();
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
    void aBareRootOfAnEarlierReleaseIsAStoredCheckpoint() throws Exception {
        server.store.write(server.checkpoint() + "\n");

        LightClient client = polled(server.settingsWithoutCheckpoint());

        assertThat(client.problem()).isEmpty();
        assertThat(client.warnings()).isEmpty();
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
            assertThat(client.warnings()).singleElement().asString().contains("release 0.6.0 had stored");
        }
    }

    private static LightClient polled(LightClientSettings settings) throws InterruptedException {
        try (LightClient client = LightClient.withoutPolling(settings)) {
            client.poll();
            return client;
        }
    }
}
