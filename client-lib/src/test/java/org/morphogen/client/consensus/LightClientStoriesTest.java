package org.morphogen.client.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LightClientStoriesTest {
    private static final Pattern FORK = Pattern.compile("since the fork (\\w+) began");

    static Stream<Named<JsonNode>> stories() {
        return Vectors.STORIES
                .path("stories")
                .valueStream()
                .map(story -> Named.of(story.path("name").asText(), story));
    }

    @ParameterizedTest
    @MethodSource("stories")
    void asksAndKnowsWhatTheStorySays(JsonNode story) throws Exception {
        StoryServer server = new StoryServer(story);
        LightClient client = LightClient.withoutPolling(server.settings());
        for (int i = 0; i < story.path("polls").size(); i++) {
            JsonNode poll = story.path("polls").path(i);
            server.turnTo(poll);
            if (poll.has("restart")) {
                client.close();
                client = LightClient.withoutPolling(server.settings());
            }

            client.poll();

            assertThat(outcome(server, client))
                    .as("poll %d of '%s', with %s", i, story.path("name").asText(), client.problem())
                    .isEqualTo(poll.path("expect"));
            assertThat(told(client)).doesNotContain("hidden", "127.0.0.1");
        }
        client.close();
    }

    private static String told(LightClient client) {
        return client.problem().orElse("") + client.warnings();
    }

    private static JsonNode outcome(StoryServer server, LightClient client) throws IOException {
        LightClientSync.State state = client.state();
        ObjectNode outcome = Vectors.JSON.createObjectNode();
        server.requests.forEach(outcome.putArray("requests")::add);
        state.heads().stream()
                .map(head -> head.executionHash().toString())
                .distinct()
                .forEach(outcome.putArray("heads")::add);
        outcome.put(
                "finalized",
                state.finalized().map(one -> one.executionHash().toString()).orElse(null));
        outcome.put("problem", state.problem().map(one -> one.kind().name()).orElse(null));
        state.warnings().stream()
                .map(warning -> warning.kind().name())
                .sorted()
                .forEach(outcome.putArray("warnings")::add);
        Matcher fork = FORK.matcher(told(client));
        outcome.put("fork", fork.find() ? fork.group(1) : null);
        server.numbers()
                .filter(number -> told(client).contains("Server " + number + " of "))
                .forEach(outcome.putArray("blamed")::add);
        return outcome.set("stored", server.stored());
    }
}
