package org.morphogen.client.consensus;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Sets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.morphogen.client.consensus.SyncException.Kind;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.http.EthereumNodeHttp;
import org.morphogen.transport.http.HttpFailures;

/** Asks a consensus client for light-client messages, none of which is verified yet. */
record BeaconApi(Supplier<EthereumNodeHttp> http) {
    static final String FINALITY_CHECKPOINTS = "/eth/v1/beacon/states/head/finality_checkpoints";
    static final int MAX_UPDATES = 16;

    private static final String LIGHT_CLIENT = "/eth/v1/beacon/light_client/";
    private static final int OK = 200;
    private static final Set<Integer> NOT_SERVED = Set.of(400, 404, 405, 501);
    /** Lodestar has this status too for a bootstrap or a finality update that it lacks. */
    private static final Set<Integer> LACKING = Sets.union(NOT_SERVED, Set.of(500));

    private static final long MAX_BYTES = 1 << 20;
    private static final long MAX_UPDATES_BYTES = 4 << 20;
    /** A limit on bytes is not enough, since a parsed empty object takes forty times the memory of its text. */
    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxTokenCount(100_000)
                    .maxNestingDepth(16)
                    .maxNameLength(256)
                    .build())
            .build());

    private record Reply(int status, JsonNode json) {}

    /** The roots of the checkpoints that a server calls finalized and justified. */
    record Finality(Bytes32 finalized, List<Bytes32> justified) {}

    /** Returns the bootstrap; empty if the server lacks this checkpoint, or the whole API. */
    Optional<Message> bootstrap(Bytes32 checkpoint) throws SyncException, InterruptedException {
        return dataAt(LIGHT_CLIENT + "bootstrap/" + checkpoint, LACKING);
    }

    void requireLightClientApi() throws SyncException, InterruptedException {
        if (get(LIGHT_CLIENT + "optimistic_update", NOT_SERVED, MAX_BYTES).isEmpty()) {
            throw noApi();
        }
    }

    /** Returns the replies of consecutive periods, for {@link #dataOf}: those before an unknown fork still count. */
    List<Message> updates(long firstPeriod, int count) throws SyncException, InterruptedException {
        return get(
                        LIGHT_CLIENT + "updates?start_period=" + firstPeriod + "&count=" + count,
                        NOT_SERVED,
                        MAX_UPDATES_BYTES)
                .orElseThrow(BeaconApi::noApi)
                .firstElements(count);
    }

    /** Returns the finality update; a server has none before it has seen a block finalized. */
    Optional<Message> finalityUpdate() throws SyncException, InterruptedException {
        return dataAt(LIGHT_CLIENT + "finality_update", LACKING);
    }

    Message optimisticUpdate() throws SyncException, InterruptedException {
        return dataAt(LIGHT_CLIENT + "optimistic_update", NOT_SERVED).orElseThrow(BeaconApi::noApi);
    }

    Finality finality() throws SyncException, InterruptedException {
        Message data = get(FINALITY_CHECKPOINTS, NOT_SERVED, MAX_BYTES)
                .orElseThrow(BeaconApi::noApi)
                .field("data");
        List<Bytes32> justified = new ArrayList<>();
        for (String name : List.of("previous_justified", "current_justified")) {
            if (data.field(name).isPresent()) {
                justified.add(data.field(name).field("root").root());
            }
        }
        return new Finality(data.field("finalized").field("root").root(), justified);
    }

    Optional<BeaconConfig> config() throws SyncException, InterruptedException {
        return get("/eth/v1/config/spec", NOT_SERVED, MAX_BYTES)
                .map(reply -> reply.json().path("data"))
                .filter(JsonNode::isObject)
                .map(BeaconConfig::of);
    }

    /** The version is unauthenticated, so it serves only to name a fork that could not be verified anyway. */
    static Message dataOf(Message reply) throws SyncException {
        JsonNode version = reply.json().path("version");
        if (version.isTextual() && Fork.isUnknown(version.asText())) {
            throw SyncException.unknownFork(version.asText());
        }
        return reply.field("data");
    }

    private Optional<Message> dataAt(String path, Set<Integer> lacking) throws SyncException, InterruptedException {
        Optional<Message> reply = get(path, lacking, MAX_BYTES);
        return reply.isPresent() ? Optional.of(dataOf(reply.get())) : Optional.empty();
    }

    private Optional<Message> get(String path, Set<Integer> lacking, long maxBytes)
            throws SyncException, InterruptedException {
        Reply reply;
        try {
            reply = http.get()
                    .get(
                            path,
                            maxBytes,
                            (status, body) -> new Reply(status, status == OK ? JSON.readTree(body) : JSON.nullNode()));
        } catch (IOException e) {
            throw unreachable(HttpFailures.describe(e));
        } catch (RuntimeException e) {
            // A reply that trips the transport must not keep the next server from its turn. Its message may have the
            // URL.
            throw unreachable(e.getClass().getName());
        }
        if (reply.status() != OK && !lacking.contains(reply.status())) {
            throw unreachable("HTTP status " + reply.status());
        }
        if (reply.json().isMissingNode()) {
            throw unreachable("the reply is empty");
        }
        return reply.status() == OK ? Optional.of(Message.of(reply.json())) : Optional.empty();
    }

    private static SyncException unreachable(String why) {
        return new SyncException(
                Kind.UNREACHABLE,
                SyncException.SERVER + " does not answer: " + why
                        + ". Check that it is running, and that the URL points to its Beacon API.");
    }

    private static SyncException noApi() {
        return new SyncException(
                Kind.NO_LIGHT_CLIENT_API,
                SyncException.SERVER + " does not serve the light client API. Check that the URL points to a"
                        + " Beacon API, "
                        + "not an execution client. Turn on its light client server, or use another.");
    }
}
