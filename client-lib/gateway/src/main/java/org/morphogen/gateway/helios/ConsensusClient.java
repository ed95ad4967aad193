package org.morphogen.gateway.helios;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.morphogen.gateway.rpc.BoundedJson;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.transport.http.EthereumNodeHttp;
import org.morphogen.transport.http.EthereumNodeUrl;

/** A Beacon API client that fetches checkpoints. Its methods throw IOException on a missing or invalid response. */
record ConsensusClient(EthereumNodeUrl url) {
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final long MAX_BYTES = 1 << 20;
    /** The JSON token limit leaves room for a light client bootstrap, with its 512 sync committee keys. */
    private static final ObjectMapper JSON = BoundedJson.mapper(10_000);

    private static final int LEAVES = 8;
    static final String FINALITY_PATH = "/eth/v1/beacon/states/head/finality_checkpoints";

    /** Returns the finalized checkpoint root that the consensus client reports, unverified. */
    Bytes32 finalized() throws IOException, InterruptedException {
        try {
            return Hex.hash(get(FINALITY_PATH).at("/data/finalized/root"));
        } catch (IllegalArgumentException e) {
            throw new IOException("the consensus client names no finalized checkpoint", e);
        }
    }

    /** Returns the slot of the beacon block with this root, after verifying its header against the root. */
    long slotOf(Bytes32 root) throws IOException, InterruptedException {
        JsonNode header = get("/eth/v1/beacon/light_client/bootstrap/" + root).at("/data/header/beacon");
        try {
            if (!rootOf(header).equals(root)) {
                throw new IOException("the header has another root");
            }
            return Long.parseLong(header.path("slot").asText());
        } catch (IllegalArgumentException e) {
            throw new IOException("the consensus client has sent no header", e);
        }
    }

    /** Returns SSZ's hash_tree_root of a BeaconBlockHeader. */
    private static Bytes32 rootOf(JsonNode header) {
        List<Bytes32> level = new ArrayList<>();
        Stream.of("slot", "proposer_index")
                .map(name -> Bytes32.of(ByteBuffer.allocate(Bytes32.LENGTH)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putLong(Long.parseLong(header.path(name).asText()))
                        .array()))
                .forEach(level::add);
        Stream.of("parent_root", "state_root", "body_root").forEach(name -> level.add(Hex.hash(header.path(name))));
        level.addAll(Collections.nCopies(LEAVES - level.size(), Bytes32.ZERO));
        while (level.size() > 1) {
            level.add(Sha256.of(Bytes.concat(
                    level.removeFirst().bytes(), level.removeFirst().bytes())));
        }
        return level.getFirst();
    }

    private JsonNode get(String path) throws IOException, InterruptedException {
        try (EthereumNodeHttp http = new EthereumNodeHttp(url, DEADLINE, EthereumNodeHttp.Encoding.GZIP)) {
            return http.get(path, MAX_BYTES, (_, body) -> JSON.readTree(body));
        }
    }
}
