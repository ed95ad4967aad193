package org.morphogen.client.consensus;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.morphogen.fixture.Waits;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.http.HttpTransport;

/** The consensus clients and the clock of a story, at one of its polls. */
final class StoryServer implements HttpTransport {
    final List<String> requests = new CopyOnWriteArrayList<>();
    final CheckpointStore store = CheckpointStore.inMemory();
    private final JsonNode story;
    private final AtomicLong waitedSeconds = new AtomicLong();
    private volatile JsonNode poll;
    /** Moves the clock beyond the poll's time. */
    volatile long laterSeconds;

    StoryServer(JsonNode story) throws IOException {
        this.story = story;
        this.poll = story.at("/polls/0");
        if (story.has("stored")) {
            ObjectNode firstLine = story.path("stored").deepCopy();
            JsonNode bootstrap = firstLine.remove("bootstrap");
            store.write(firstLine + "\n" + (bootstrap == null ? "" : bootstrap + "\n"));
        }
    }

    /** Returns the stored lines as the one record that stories have. */
    JsonNode stored() throws IOException {
        List<String> lines = store.read().orElse("null").lines().toList();
        JsonNode first = Vectors.JSON.readTree(lines.getFirst());
        return lines.size() == 1 ? first : ((ObjectNode) first).set("bootstrap", Vectors.JSON.readTree(lines.get(1)));
    }

    IntStream numbers() {
        return IntStream.rangeClosed(1, story.path("servers").asInt(1));
    }

    void turnTo(JsonNode next) {
        poll = next;
        requests.clear();
        waitedSeconds.set(0);
    }

    LightClientSettings settingsWithoutCheckpoint() {
        BeaconConfig config =
                BeaconConfig.of(Vectors.STORIES.path("config")).overlaidBy(BeaconConfig.of(story.path("config")));
        List<URI> urls = numbers()
                .mapToObj(number -> URI.create("http://me:hidden@127.0.0.1:1/" + (number == 1 ? "" : number)))
                .toList();
        LightClientSettings usual = LightClientSettings.of(urls, BeaconChain.of(Vectors.CHAIN_ID, config.keys()));
        JsonNode days = story.path("maxCheckpointDays");
        return (days.isInt() ? usual.withMaxCheckpointDays(days.asInt()) : usual)
                .withStore(store)
                .withClock(() -> Instant.ofEpochSecond(poll.path("time").asLong() + waitedSeconds.get() + laterSeconds))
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
        waitedSeconds.addAndGet(poll.path("delays").path(path).asLong());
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
