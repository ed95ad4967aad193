package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.morphogen.gateway.blocks.BlockReceipts;
import org.morphogen.gateway.rpc.BlockName;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;

/**
 * Which logs a wallet wants. Secret.
 *
 * @param addresses those of one of these contracts; of any if there are none
 * @param topics for each place, those that have one of these topics there; any if there are none
 * @param block the one block, if it is named by its hash
 */
public record LogFilter(
        Set<String> addresses, List<Set<String>> topics, BlockName from, BlockName to, Optional<Bytes32> block) {
    private static final int MAX_TOPICS = 4;
    private static final int ADDRESS_DIGITS = 40;
    private static final int HASH_DIGITS = 64;

    /** Reads a filter; fails with an RpcError. */
    public static LogFilter of(JsonNode filter) {
        JsonNode topics = filter.path("topics");
        if (!filter.isObject() || topics.isTextual() || topics.size() > MAX_TOPICS) {
            throw RpcError.parameters("A filter must be an object, with a list of at most " + MAX_TOPICS + " topics.");
        }
        Optional<Bytes32> block = texts(filter.path("blockHash"), HASH_DIGITS).stream()
                .findFirst()
                .map(Bytes32::parse);
        if (block.isPresent() && (filter.hasNonNull("fromBlock") || filter.hasNonNull("toBlock"))) {
            throw RpcError.parameters("cannot specify both BlockHash and FromBlock/ToBlock, choose one or the other");
        }
        BlockName from = BlockName.parse(filter.path("fromBlock"));
        BlockName to = BlockName.parse(filter.path("toBlock"));
        if (from instanceof BlockName.OfHash || to instanceof BlockName.OfHash) {
            throw RpcError.parameters("fromBlock and toBlock must be numbers or tags.");
        }
        return new LogFilter(
                texts(filter.path("address"), ADDRESS_DIGITS),
                topics.valueStream().map(some -> texts(some, HASH_DIGITS)).toList(),
                from,
                to,
                block);
    }

    /** Returns a text, or a list of them, in lower case. A null, also in the list, stands for any. */
    private static Set<String> texts(JsonNode some, int digits) {
        List<JsonNode> all = some.isArray() ? some.valueStream().toList() : List.of(some);
        if (all.stream().anyMatch(one -> one.isNull() || one.isMissingNode())) {
            return Set.of();
        }
        if (!all.stream().allMatch(one -> one.asText().matches("0x[0-9a-fA-F]{" + digits + "}"))) {
            throw RpcError.parameters("In a filter, an address has 0x and 40 hex digits, a topic or a hash 64.");
        }
        return all.stream().map(one -> one.asText().toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the wanted logs of a block. */
    List<JsonNode> select(BlockReceipts receipts) {
        return receipts.logs().filter(this::matches).toList();
    }

    /** Returns whether a new block is within the filter's numbers. */
    boolean covers(long number) {
        return !(from instanceof BlockName.OfNumber(long first) && number < first)
                && !(to instanceof BlockName.OfNumber(long last) && number > last);
    }

    private boolean matches(JsonNode log) {
        return isOneOf(addresses, log.path("address"))
                && log.path("topics").size() >= topics.size()
                && IntStream.range(0, topics.size())
                        .allMatch(i -> isOneOf(topics.get(i), log.path("topics").path(i)));
    }

    private static boolean isOneOf(Set<String> wanted, JsonNode text) {
        return wanted.isEmpty() || wanted.contains(text.asText());
    }

    /** Omits the filter, which is secret. */
    @Override
    public String toString() {
        return "LogFilter[hidden]";
    }
}
