package org.morphogen.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.gateway.blocks.UpstreamFailure;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;

/** The upstream of a story, with the limits and faults that the story gives it. Thread-safe. */
final class StoryUpstream implements Upstream.Node {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final StoryChain chain;
    private final LongSupplier millis;
    private final List<String> answered = new ArrayList<>();
    private final List<String> pages = new ArrayList<>();
    private JsonNode behaviour = JSON.createObjectNode();
    private int calls;
    private int refused;
    private long second = -1;
    private int inSecond;

    StoryUpstream(StoryChain chain, LongSupplier millis) {
        this.chain = chain;
        this.millis = millis;
    }

    synchronized void behave(JsonNode given) {
        behaviour = given;
    }

    @Override
    public synchronized JsonNode call(String method, Object... parameters) {
        calls++;
        inSecond = second == millis.getAsLong() / 1000 ? inSecond + 1 : 1;
        second = millis.getAsLong() / 1000;
        if (inSecond > behaviour.path("perSecond").asInt(Integer.MAX_VALUE)) {
            throw refusal(behaviour.path("error"));
        }
        JsonNode fault = behaviour.path(method);
        JsonNode filter = JSON.valueToTree(parameters.length == 0 ? "" : parameters[0]);
        if (fault.isObject() && (method.equals("eth_getLogs") ? exceeds(filter, fault) : concerns(filter, fault))) {
            if (fault.has("error")) {
                throw refusal(fault.path("error"));
            }
            return fault.path("result");
        }
        answered.add(method + List.of(parameters));
        if (method.equals("eth_getLogs")) {
            assertThat(filter.fieldNames()).toIterable().containsExactlyInAnyOrder("address", "fromBlock", "toBlock");
            pages.add(Hex.smallNumber(filter.path("fromBlock")) + "-" + Hex.smallNumber(filter.path("toBlock")));
            return logs(filter);
        }
        return method.equals("eth_gasPrice")
                ? JSON.getNodeFactory().textNode("0x1")
                : chain.answer(chain.tip(), method, parameters);
    }

    private boolean exceeds(JsonNode filter, JsonNode fault) {
        long blocks = Hex.smallNumber(filter.path("toBlock")) - Hex.smallNumber(filter.path("fromBlock")) + 1;
        return blocks > fault.path("maxBlocks").asLong()
                && logs(filter).size() > fault.path("maxLogs").asInt(-1);
    }

    private boolean concerns(JsonNode name, JsonNode fault) {
        long number = name.asText().length() == 66
                ? chain.find(Hex.hash(name)).orElseThrow().header.block().number()
                : name.asText().startsWith("0x") ? Hex.smallNumber(name) : 0;
        return fault.path("from").asLong() <= number
                && number <= fault.path("to").asLong(Long.MAX_VALUE);
    }

    /** A block with a body has one log of {@code @a1} here, whose topic is the block's number. */
    private ArrayNode logs(JsonNode filter) {
        ArrayNode logs = JSON.createArrayNode();
        for (StoryChain.Block block : chain.tip().andAncestors().toList().reversed()) {
            long number = block.header.block().number();
            if (block.plan.has("body")
                    && filter.path("address").asText().equals("0x" + "a1".repeat(20))
                    && Hex.smallNumber(filter.path("fromBlock")) <= number
                    && number <= Hex.smallNumber(filter.path("toBlock"))) {
                ObjectNode log = logs.addObject()
                        .put("address", filter.path("address").asText())
                        .put("data", "0x")
                        .put("blockNumber", Hex.of(number))
                        .put("blockHash", block.header.block().hash().toString())
                        .put("blockTimestamp", Hex.of(block.header.time().getEpochSecond()))
                        .put("transactionHash", Bytes32.ZERO.toString())
                        .put("transactionIndex", "0x0")
                        .put("logIndex", "0x0")
                        .put("extra", 1);
                log.putArray("topics").add(Story.word(number).toString());
            }
        }
        return logs;
    }

    private MorphogenException refusal(JsonNode error) {
        refused++;
        String words = error.path("message").asText();
        MorphogenException failure = FailureReason.UNAVAILABLE.because(words + ".");
        if (error.has("status") || error.has("code")) {
            failure.with(UpstreamFailure.STATUS, error.path("status").asText("200"))
                    .with(UpstreamFailure.CODE, error.path("code").asText())
                    .with(UpstreamFailure.MESSAGE, words);
        }
        return Optional.ofNullable(error.get("retryAfter"))
                .map(seconds -> failure.with(UpstreamFailure.RETRY_AFTER, Long.toString(1000 * seconds.asLong())))
                .orElse(failure);
    }

    /** Checks what has come since the last check. */
    synchronized void requireSeen(JsonNode expected) {
        assertThat(calls)
                .as("calls, for %s", expected)
                .isBetween(
                        expected.path("minCalls").asInt(),
                        expected.path("maxCalls").asInt(Integer.MAX_VALUE));
        assertThat(refused).isLessThanOrEqualTo(expected.path("maxRefused").asInt(Integer.MAX_VALUE));
        if (expected.has("nothingTwice")) {
            assertThat(answered).doesNotHaveDuplicates();
        }
        if (expected.has("pages")) {
            assertThat(JSON.<JsonNode>valueToTree(pages)).isEqualTo(expected.path("pages"));
        }
        calls = 0;
        refused = 0;
        answered.clear();
        pages.clear();
    }
}
