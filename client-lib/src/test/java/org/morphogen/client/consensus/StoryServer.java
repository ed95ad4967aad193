package org.morphogen.client.consensus;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.morphogen.fixture.Waits;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.http.HttpTransport;

/** The consensus client and the clock of a story, at one of its polls. */
final class StoryServer implements HttpTransport {
    final List<String> requests = new CopyOnWriteArrayList<>();
    final CheckpointStore store = CheckpointStore.inMemory();
    private final JsonNode story;
    private volatile JsonNode poll;
    /** Moves the clock beyond the poll's time. */
    volatile long laterSeconds;

    StoryServer(JsonNode story) throws IOException {
        this.story = story;
        this.poll = story.at("/polls/0");
        if (story.has("stored")) {
            store.write(story.path("stored").toString());
        }
    }

    void turnTo(JsonNode next) {
        poll = next;
        requests.clear();
    }

    LightClientSettings settingsWithoutCheckpoint() {
        BeaconConfig config =
                BeaconConfig.of(Vectors.STORIES.path("config")).overlaidBy(BeaconConfig.of(story.path("config")));
        return LightClientSettings.of(
                        URI.create("http://me:hidden@127.0.0.1:1"), BeaconChain.of(Vectors.CHAIN_ID, config.keys()))
                .withStore(store)
                .withClock(() -> Instant.ofEpochSecond(poll.path("time").asLong() + laterSeconds))
                .withTransport(() -> this, Waits.TIMEOUT);
    }

    LightClientSettings settings() {
        return story.has("checkpoint")
                ? settingsWithoutCheckpoint().withCheckpoint(checkpoint())
                : settingsWithoutCheckpoint();
    }

    Bytes32 checkpoint() {
        return Bytes32.parse(story.path("checkpoint").asText());
    }

    @Override
    public Response send(Request request) throws IOException {
        String path = request.target().toString().replaceFirst("http://[^/]*", "");
        requests.add(path);
        JsonNode reply = poll.path("replies").path(path);
        int status = reply.isTextual() ? 200 : reply.asInt(404);
        if (status == 0) {
            throw new ConnectException("hidden");
        }
        byte[] body = reply.isTextual()
                ? Vectors.JSON.writeValueAsBytes(
                        Vectors.STORIES.path("messages").path(reply.asText()))
                : new byte[0];
        return new Response(status, _ -> Optional.empty(), new ByteArrayInputStream(body));
    }

    @Override
    public void close() {}
}
