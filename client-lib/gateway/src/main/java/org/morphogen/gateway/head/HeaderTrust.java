package org.morphogen.gateway.head;

import java.io.Serial;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.rpc.Hex;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** Asks the sources of headers which of the parties' blocks count. All of them must agree. Thread-safe. */
public record HeaderTrust(List<TrustedSource> sources) implements HeaderChain.Anchors {
    /** The parties are on another chain than a source, or lie. No block counts then. */
    static final class Conflict extends Exception {
        @Serial
        private static final long serialVersionUID = 1;

        Conflict(TrustedSource source, long number) {
            super("Both parties have another block " + number + " than " + source.name()
                    + ". After a reorg this passes;" + " if it lasts, they follow another chain or lie.");
        }
    }

    public HeaderTrust {
        sources = List.copyOf(sources);
    }

    /** Returns whose word answers are, as a part of a sentence. */
    public String whose() {
        return sources.isEmpty()
                ? "both parties, who could lie together"
                : sources.stream().map(TrustedSource::name).collect(Collectors.joining(" and "));
    }

    /** Returns the window up to the newest block that all sources have. Fails with an RpcError if one has none of them. */
    List<BlockInfo> vouched(List<BlockInfo> window) throws Conflict, InterruptedException {
        List<BlockInfo> vouched = window;
        for (TrustedSource source : sources) {
            BlockInfo head = source.block("latest").orElseThrow(() -> lacks(source, "a block"));
            vouched = vouched.stream()
                    .filter(block -> block.number() <= head.number())
                    .toList();
            if (vouched.isEmpty()) {
                throw lacks(source, "the parties' blocks; it is at block " + head.number());
            }
            if (!vouched.getLast().equals(head)) {
                require(source, vouched.getLast());
            }
        }
        return vouched;
    }

    /** Fails unless all sources have this block. */
    void require(BlockInfo block) throws Conflict, InterruptedException {
        for (TrustedSource source : sources) {
            require(source, block);
        }
    }

    private static void require(TrustedSource source, BlockInfo block) throws Conflict, InterruptedException {
        if (!source.block(Hex.of(block.number()))
                .orElseThrow(() -> lacks(source, "block " + block.number() + " of the parties"))
                .equals(block)) {
            throw new Conflict(source, block.number());
        }
    }

    private static RpcError lacks(TrustedSource source, String what) {
        return RpcError.failed("The source of headers, " + source.name() + ", does not have " + what
                + ". Check that it is in sync, and on the parties' chain.");
    }

    @Override
    public Optional<Bytes32> hashOf(long number) throws InterruptedException {
        for (TrustedSource source : sources) {
            Optional<BlockInfo> block = source.block(Hex.of(number));
            if (block.isPresent()) {
                return block.map(BlockInfo::hash);
            }
        }
        return Optional.empty();
    }
}
