package org.morphogen.gateway.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Function;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.blocks.BlockRange;
import org.morphogen.gateway.blocks.BlockStore;
import org.morphogen.gateway.blocks.HeaderJson;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.snapshot.BlockInfo;

/** Opens feeds that begin after the latest block. Thread-safe. */
public record Filters(NamedBlocks names) {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int ID_BITS = 127;

    /** Returns an id for a filter or a subscription that no other caller can guess. */
    public static String newId() {
        return Hex.of(new BigInteger(ID_BITS, RANDOM).setBit(ID_BITS));
    }

    public Filter ofBlockHashes() throws InterruptedException {
        return ofHeaders(header -> TextNode.valueOf(header.block().hash().toString()));
    }

    public Filter ofHeaders() throws InterruptedException {
        return ofHeaders(HeaderJson::of);
    }

    private Filter ofHeaders(Function<BlockHeader, JsonNode> item) throws InterruptedException {
        return new Filter(
                names.chain(),
                names.head().latest(),
                (_, headers) -> headers.stream()
                        .<Filter.Items>map(header -> () -> List.of(item.apply(header)))
                        .toList());
    }

    public Filter ofLogs(LogFilter filter, BlockStore store, BlockFollower follower) throws InterruptedException {
        if (filter.block().isPresent()) {
            throw RpcError.parameters("A filter of new logs cannot name a block's hash.");
        }
        BlockInfo start = names.head().latest();
        follower.keepGoing(start);
        return new Filter(names.chain(), start, (latest, headers) -> {
            follower.keepGoing(latest);
            BlockRange range = new BlockRange(
                    headers.getFirst().block().number(),
                    headers.getLast().block().number());
            return store.withReceipts(latest, range).stream()
                    .<Filter.Items>map(
                            block -> () -> filter.covers(block.block().number()) ? filter.select(block) : List.of())
                    .toList();
        });
    }
}
