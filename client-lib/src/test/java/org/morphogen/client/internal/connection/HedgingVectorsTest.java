package org.morphogen.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.morphogen.client.internal.query.ReplicaOrder;
import org.morphogen.client.internal.view.ShardReplica;
import org.morphogen.transport.Endpoint;

/** Replays the vectors that the TypeScript client replays too. */
final class HedgingVectorsTest {
    private static Stream<JsonNode> vectors(String kind) throws IOException {
        return new JsonMapper()
                .readTree(new File("../proto/src/test/resources/vectors/hedging.json"))
                .get(kind)
                .valueStream();
    }

    private static Stream<Named<List<JsonNode>>> cases(String kind) throws IOException {
        return vectors(kind)
                .map(one -> Named.of(
                        one.get("name").asText(),
                        one.get("steps")
                                .valueStream()
                                .flatMap(step ->
                                        Collections.nCopies(step.path("times").asInt(1), step).stream())
                                .toList()));
    }

    static Stream<Named<List<JsonNode>>> hedging() throws IOException {
        return cases("hedging");
    }

    static Stream<Named<List<JsonNode>>> avoiding() throws IOException {
        return cases("avoiding");
    }

    @ParameterizedTest
    @MethodSource
    void hedging(List<JsonNode> steps) {
        Hedging hedging = new Hedging(Duration.ofSeconds(30));
        for (JsonNode step : steps) {
            if (step.has("begin")) {
                assertThat(hedging.begin(shape(step.get("begin"))))
                        .isEqualTo(step.get("hedgeMillis").asLong());
            } else if (step.has("answered")) {
                hedging.answered(shape(step.get("answered")), step.get("millis").asLong());
            } else {
                assertThat(hedging.tryHedge()).isEqualTo(step.get("mayHedge").asBoolean());
            }
        }
    }

    @ParameterizedTest
    @MethodSource
    void avoiding(List<JsonNode> steps) {
        AtomicLong nanos = new AtomicLong();
        AvoidedNodes avoided = new AvoidedNodes(nanos::get);
        for (JsonNode step : steps) {
            if (step.has("failed")) {
                avoided.failed(node(step.get("failed").asText()));
            } else if (step.has("silent")) {
                avoided.wasSilent(node(step.get("silent").asText()));
            } else if (step.has("answered")) {
                avoided.answered(node(step.get("answered").asText()));
            } else {
                nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(step.get("pass").asLong()));
                Predicate<Endpoint> listed = step.has("avoided") ? avoided::contains : avoided::hasJustFailed;
                assertThat(Stream.of("a", "b").filter(name -> listed.test(node(name))))
                        .isEqualTo(step.get(step.has("avoided") ? "avoided" : "justFailed")
                                .valueStream()
                                .map(JsonNode::asText)
                                .toList());
            }
        }
    }

    static Stream<Named<JsonNode>> ordering() throws IOException {
        return vectors("ordering").map(one -> Named.of(one.get("name").asText(), one));
    }

    @ParameterizedTest
    @MethodSource
    void ordering(JsonNode vector) {
        assertThat(ReplicaOrder.from(vector.get("first").asInt()).order(replicas(vector.get("replicas"))))
                .isEqualTo(replicas(vector.get("attempts")));
    }

    private static List<ShardReplica> replicas(JsonNode names) {
        return names.valueStream()
                .map(JsonNode::asText)
                .map(name -> new ShardReplica(name, node(name), true, true))
                .toList();
    }

    private static Hedging.Shape shape(JsonNode pair) {
        return new Hedging.Shape(pair.get(0).asText(), pair.get(1).asLong());
    }

    private static Endpoint node(String name) {
        return new Endpoint(name, 1);
    }
}
