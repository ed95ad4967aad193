package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.morphogen.gateway.blocks.BlockReceipts;
import org.morphogen.gateway.rpc.BlockName;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.Parameters;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;

/**
 * Which logs a wallet wants. Secret.
 *
 * @param addresses those of one of these contracts; of any if there are none
 * @param topics for each place, those that have one of these topics there; any if there are none
 * @param block the one block, if it is named by its hash (EIP-234)
 */
public record LogFilter(
        Set<String> addresses, List<Set<String>> topics, BlockName from, BlockName to, Optional<Bytes32> block) {
    private static final int MAX_TOPICS = 4;

    /** Reads a filter; fails with an RpcError. */
    public static LogFilter of(JsonNode given) {
        JsonNode filter = Parameters.fields("filter", given);
        Optional<Bytes32> block = Optional.of(filter.path("blockHash"))
                .filter(hash -> !Parameters.isAbsent(hash))
                .map(hash -> Parameters.hash("blockHash", hash));
        if (block.isPresent() && (filter.hasNonNull("fromBlock") || filter.hasNonNull("toBlock"))) {
            throw RpcError.parameters("cannot specify both BlockHash and FromBlock/ToBlock, choose one or the other");
        }
        BlockName from = BlockName.parse(filter.path("fromBlock"));
        BlockName to = BlockName.parse(filter.path("toBlock"));
        if (from instanceof BlockName.OfHash || to instanceof BlockName.OfHash) {
            throw RpcError.parameters("fromBlock and toBlock must be numbers or tags.");
        }
        return new LogFilter(
                anyOf(filter.path("address"), one -> Hex.of(Parameters.address(one))),
                Parameters.list("topics", filter.path("topics"), MAX_TOPICS).stream()
                        .map(some ->
                                anyOf(some, one -> Parameters.hash("topic", one).toString()))
                        .toList(),
                from,
                to,
                block);
    }

    /** Reads a value or a list of them. A null, also in the list, stands for any. */
    private static Set<String> anyOf(JsonNode some, Function<JsonNode, String> read) {
        List<JsonNode> all = some.isArray() ? some.valueStream().toList() : List.of(some);
        return all.stream().anyMatch(Parameters::isAbsent)
                ? Set.of()
                : all.stream().map(read).collect(Collectors.toUnmodifiableSet());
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

    boolean matches(JsonNode log) {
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
