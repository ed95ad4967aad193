package org.morphogen.gateway;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.morphogen.gateway.ethereum.EthereumNodeClient;

/**
 * Finds transactions, receipts and logs in whole blocks, which it fetches from an Ethereum node. Transactions are looked for
 * in the newest {@value #SEARCHED} blocks. Thread-safe.
 */
final class BlockSearch {
    private static final int SEARCHED = 64;
    private static final int MOST_LOG_BLOCKS = 100;
    private static final int MOST_LOGS = 10_000;
    private static final int HEX = 16;
    private static final Duration MOST_TIME = Duration.ofMinutes(1);

    private final EthereumNodeClient node;
    /** The newest blocks by their hashes. */
    private final Map<String, Block> known = new LinkedHashMap<>();

    /** A block's parent, and the hashes of its transactions. */
    private record Block(String hash, String parent, Set<String> transactions) {
        static Block of(JsonNode block) {
            Set<String> transactions = new HashSet<>();
            block.path("transactions").forEach(hash -> transactions.add(hash.asText()));
            return new Block(
                    block.path("hash").asText(), block.path("parentHash").asText(), transactions);
        }
    }

    BlockSearch(EthereumNodeClient node) {
        this.node = node;
    }

    /** Returns a transaction; null, as nodes do, if no block that is searched has it. */
    JsonNode transaction(String hash) {
        return find(hash)
                .map(block ->
                        member(node.call("eth_getBlockByHash", block, true).path("transactions"), "hash", hash))
                .orElse(NullNode.getInstance());
    }

    /** Returns a transaction's receipt; null, as nodes do, if no block that is searched has it. */
    JsonNode receipt(String hash) {
        return find(hash)
                .map(block -> member(node.call("eth_getBlockReceipts", block), "transactionHash", hash))
                .orElse(NullNode.getInstance());
    }

    private static JsonNode member(JsonNode list, String name, String value) {
        for (JsonNode member : list) {
            if (member.path(name).asText().equals(value)) {
                return member;
            }
        }
        return NullNode.getInstance();
    }

    /** Returns the hash of the block that has a transaction. */
    private synchronized Optional<String> find(String transaction) {
        long begin = System.nanoTime();
        Block block = fetch("eth_getBlockByNumber", "latest");
        for (int searched = 1; !block.transactions().contains(transaction); searched++) {
            if (searched == SEARCHED || block.parent().isEmpty()) {
                return Optional.empty();
            }
            requireTime(begin);
            Block parent = known.get(block.parent());
            block = parent != null ? parent : fetch("eth_getBlockByHash", block.parent());
        }
        return Optional.of(block.hash());
    }

    private Block fetch(String method, String name) {
        Block block = Block.of(node.call(method, name, false));
        known.put(block.hash(), block);
        if (known.size() > 2 * SEARCHED) {
            known.remove(known.keySet().iterator().next());
        }
        return block;
    }

    /** Returns the logs that match a filter, in at most {@value #MOST_LOG_BLOCKS} blocks. */
    JsonNode logs(JsonNode filter) {
        LogFilter wanted = LogFilter.of(filter);
        ArrayNode found = JsonNodeFactory.instance.arrayNode();
        if (filter.hasNonNull("blockHash")) {
            add(
                    new Parameters(JsonNodeFactory.instance.arrayNode().add(filter.path("blockHash"))).hash(0),
                    wanted,
                    found);
            return bounded(found);
        }
        long newest = Long.parseLong(node.call("eth_blockNumber").asText().substring(2), HEX);
        long from = number(filter.path("fromBlock"), newest);
        long to = Math.min(newest, number(filter.path("toBlock"), newest));
        if (to - from >= MOST_LOG_BLOCKS) {
            throw RpcError.parameters("Logs are searched in whole blocks, at most " + MOST_LOG_BLOCKS
                    + " at a time. Ask for fewer blocks.");
        }
        long begin = System.nanoTime();
        for (long block = from; block <= to; block++) {
            requireTime(begin);
            add("0x" + Long.toHexString(block), wanted, found);
        }
        return bounded(found);
    }

    private static long number(JsonNode block, long newest) {
        String text = block.asText("latest");
        if (text.matches("0x[0-9a-fA-F]{1,15}")) {
            return Long.parseLong(text.substring(2), HEX);
        }
        if (text.equals("latest") || text.equals("pending") || block.isNull()) {
            return newest;
        }
        throw RpcError.parameters("fromBlock and toBlock must be numbers, or 'latest'.");
    }

    private void add(String block, LogFilter wanted, ArrayNode found) {
        JsonNode receipts = node.call("eth_getBlockReceipts", block);
        if (!receipts.isArray()) {
            throw RpcError.failed("The execution client lacks a block of that range. Ask again.");
        }
        for (JsonNode receipt : receipts) {
            for (JsonNode log : receipt.path("logs")) {
                if (found.size() <= MOST_LOGS && wanted.matches(log)) {
                    found.add(log);
                }
            }
        }
    }

    private static void requireTime(long begin) {
        if (System.nanoTime() - begin > MOST_TIME.toNanos()) {
            throw RpcError.failed("The execution client is too slow for so many blocks. Ask again, or for fewer.");
        }
    }

    /** Checks the number of logs after all blocks were fetched, so that the node does not see how many match. */
    private static JsonNode bounded(ArrayNode found) {
        if (found.size() > MOST_LOGS) {
            throw RpcError.failed("More than " + MOST_LOGS + " logs match. Ask for fewer blocks.");
        }
        return found;
    }
}
