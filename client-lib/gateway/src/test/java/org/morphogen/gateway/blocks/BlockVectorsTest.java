package org.morphogen.gateway.blocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;

/** Holds blocks, receipts and fees to the vectors that the provider's are held to. The vectors explain their form. */
class BlockVectorsTest {
    private static final JsonNode VECTORS = read(Path.of("../../proto/src/test/resources/vectors/wallet/blocks.json"));
    /** Jackson tells 0 from 0.0, which JSON does not. */
    private static final Comparator<JsonNode> BY_VALUE = (one, other) -> one.isNumber() && other.isNumber()
            ? Double.compare(one.asDouble(), other.asDouble())
            : Boolean.compare(true, one.equals(other));

    static Stream<String> forks() {
        return VECTORS.path("forks").propertyStream().map(Map.Entry::getKey);
    }

    static Stream<Named<JsonNode>> cases() {
        return Stream.of("forgeries", "embellishments", "blobPrices", "fees").flatMap(BlockVectorsTest::named);
    }

    static Stream<Named<JsonNode>> blobTimes() {
        return named("blobTimes");
    }

    private static Stream<Named<JsonNode>> named(String kind) {
        return VECTORS.required(kind)
                .valueStream()
                .map(one -> Named.of(kind + ": " + one.path("name").asText(), one));
    }

    @ParameterizedTest
    @MethodSource("forks")
    void givesBackWhatGethSent(String fork) throws InterruptedException {
        ObjectNode geth = recording(fork);

        assertSame(given(new RecordedUpstream(geth, 1)), geth);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void believesOnlyWhatHeadersCover(JsonNode vector) throws InterruptedException {
        String fork = vector.path("fork").asText();
        RecordedUpstream node = new RecordedUpstream(
                changed(recording(fork), vector.path("sent")),
                vector.path("chainId").asLong(1));

        if (vector.has("refusal")) {
            assertThatExceptionOfType(RpcError.class)
                    .isThrownBy(() -> given(node))
                    .satisfies(error -> assertThat(error.text())
                            .contains(vector.path("refusal").asText()));
        } else {
            assertSame(given(node), changed(recording(fork), vector.path("given")));
        }
    }

    @ParameterizedTest
    @MethodSource("blobTimes")
    void knowsWhenTestNetworksChangedTheBlobConstant(JsonNode vector) {
        ObjectNode block = recording("osaka")
                .withObjectProperty("block")
                .put("timestamp", Hex.of(vector.path("time").asLong()));
        BlobPrices prices = new BlobPrices(vector.path("chainId").asLong());

        assertThat(prices.of(HeaderJson.parse(block).orElseThrow(), List.of()))
                .contains(Hex.number(vector.path("price")));
    }

    private static ObjectNode given(RecordedUpstream node) throws InterruptedException {
        ObjectNode given = node.verified();
        BlockHeader header = node.header();
        HeaderChain chain = new HeaderChain(Optional.empty(), _ -> Optional.empty());
        chain.add(header);
        chain.add(HeaderJson.parse(node.recording().path("parent")).orElseThrow());
        Fees fees = new Fees(chain, node.upstream());
        List<Double> percentiles = VECTORS.path("percentiles")
                .valueStream()
                .map(JsonNode::asDouble)
                .toList();
        return given.put("eth_maxPriorityFeePerGas", Hex.of(fees.tip(header)))
                .put("eth_gasPrice", Hex.of(fees.gasPrice(header)))
                .put("eth_blobBaseFee", fees.blobPrice(header).map(Hex::of).orElse(null))
                .set("eth_feeHistory", fees.history(header.block(), new BlockRange(0, 1), percentiles));
    }

    private static void assertSame(ObjectNode given, ObjectNode expected) {
        expected.remove("parent");
        expected.properties()
                .forEach(part -> assertThat(part.getValue().equals(BY_VALUE, given.path(part.getKey())))
                        .as("%s is %s, and should be %s", part.getKey(), given.path(part.getKey()), part.getValue())
                        .isTrue());
    }

    private static ObjectNode recording(String fork) {
        return VECTORS.path("forks").required(fork).deepCopy();
    }

    private static ObjectNode changed(ObjectNode recording, JsonNode changes) {
        for (JsonNode change : changes) {
            JsonPointer path = JsonPointer.compile(change.path("path").asText());
            JsonPointer last = path.last();
            JsonNode parent = recording.requiredAt(path.head());
            if (parent instanceof ArrayNode list) {
                list.remove(last.getMatchingIndex());
                if (change.has("value")) {
                    list.insert(last.getMatchingIndex(), change.path("value"));
                }
            } else if (change.has("value")) {
                ((ObjectNode) parent).set(last.getMatchingProperty(), change.path("value"));
            } else {
                ((ObjectNode) parent).remove(last.getMatchingProperty());
            }
        }
        return recording;
    }

    private static JsonNode read(Path file) {
        try {
            return new ObjectMapper().readTree(file.toFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
