package org.morphogen.client.internal.state;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.HeadSource;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** Tells state roots from the parties' headers, as far as parent hashes link them to a trusted head. Thread-safe. */
public final class LinkedHeaders implements HeaderSource {
    private final HeadSource source;
    private final Supplier<List<BlockInfo>> window;
    private final Function<List<BlockInfo>, List<BlockHeader>> fetch;
    private final Map<Bytes32, BlockHeader> headers = new ConcurrentHashMap<>();

    /**
     * @param window supplies the blocks that both parties serve, oldest first
     * @param fetch fetches those headers of these blocks that the parties have
     */
    public LinkedHeaders(
            HeadSource source, Supplier<List<BlockInfo>> window, Function<List<BlockInfo>, List<BlockHeader>> fetch) {
        this.source = source;
        this.window = window;
        this.fetch = fetch;
    }

    /** Replaces the parties' newest block, which the source usually lacks for a slot or two, by a head. */
    public BlockChoice resolve(BlockChoice choice) {
        if (!choice.equals(BlockChoice.LATEST)) {
            return choice;
        }
        List<Bytes32> heads = source.heads();
        return new BlockChoice.OfHash(newestHead(heads, window.get()).hash());
    }

    @Override
    public Optional<Bytes32> stateRoot(long number, Bytes32 hash) {
        List<Bytes32> heads = source.heads();
        List<BlockInfo> served = window.get();
        BlockInfo head = newestHead(heads, served);
        List<BlockInfo> path = served.stream()
                .filter(block -> block.number() >= number && block.number() <= head.number())
                .toList();
        Map<Bytes32, BlockHeader> known = headersOf(path);
        headers.keySet().retainAll(served.stream().map(BlockInfo::hash).toList());

        BlockHeader header = known.get(head.hash());
        while (header != null && header.block().number() > number) {
            header = known.get(header.parentHash());
        }
        return Optional.ofNullable(header)
                .map(BlockHeader::block)
                .filter(block -> block.number() == number && block.hash().equals(hash))
                .map(BlockInfo::stateRoot);
    }

    /** Returns a copy, from which no other thread evicts. */
    private Map<Bytes32, BlockHeader> headersOf(List<BlockInfo> blocks) {
        Map<Bytes32, BlockHeader> known = new HashMap<>(headers);
        fetch.apply(blocks.stream()
                        .filter(block -> !known.containsKey(block.hash()))
                        .toList())
                .forEach(header -> {
                    known.put(header.block().hash(), header);
                    headers.put(header.block().hash(), header);
                });
        return known;
    }

    private static BlockInfo newestHead(List<Bytes32> heads, List<BlockInfo> served) {
        return heads.stream()
                .flatMap(hash -> served.stream().filter(block -> block.hash().equals(hash)))
                .findFirst()
                .orElseThrow(() -> FailureReason.UNAVAILABLE
                        .because("The parties serve none of the blocks that the source of headers has verified.")
                        .advising("If it persists, they lag, follow another chain or lie. Inform both operators."));
    }
}
