package org.morphogen.gateway.head;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.gateway.rpc.BlockName;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** Finds the blocks that callers name. A named block is that block or an error. Thread-safe. */
public record NamedBlocks(ChainHead head, HeaderTrust trust, HeaderChain chain, Optional<Upstream> upstream) {
    /** A caller may know so many blocks before the parties do. */
    private static final int MAX_AHEAD = 64;

    /** Returns a block whose state both parties answer for. Waits a while for one that they may get soon. */
    public BlockInfo withState(BlockName name) throws InterruptedException {
        return switch (name) {
            case BlockName.Tag tag when tag == BlockName.Tag.LATEST -> head.latest();
            case BlockName.Tag tag -> {
                long number = number(tag, head.latest());
                yield among(
                        head.window(_ -> true),
                        block -> block.number() == number,
                        "The " + tag + " block, " + number + ",");
            }
            case BlockName.OfNumber(long number) ->
                among(
                        head.window(window -> window.getLast().number() >= number
                                || window.getLast().number() + MAX_AHEAD < number),
                        block -> block.number() == number,
                        "header not found: block " + number);
            case BlockName.OfHash(Bytes32 hash) -> {
                Predicate<BlockInfo> isIt = block -> block.hash().equals(hash);
                yield among(
                        head.window(window -> window.stream().anyMatch(isIt) || isBefore(hash, window.getFirst())),
                        isIt,
                        "header for hash not found: the block");
            }
        };
    }

    private boolean isBefore(Bytes32 hash, BlockInfo oldest) {
        return chain.known(hash)
                .filter(header -> header.block().number() < oldest.number())
                .isPresent();
    }

    private BlockInfo among(List<BlockInfo> window, Predicate<BlockInfo> isIt, String what)
            throws InterruptedException {
        BlockInfo block = window.stream()
                .filter(isIt)
                .findFirst()
                .orElseThrow(() -> RpcError.failed(what + " is outside the parties' window. The state of blocks "
                        + window.getFirst().number() + " to " + window.getLast().number() + " can be read."));
        // The source has vouched for the newest block. Which ones came before it, only headers can prove.
        if (!block.equals(window.getLast())
                && chain.knownFrom(window.getLast().hash())
                        .takeWhile(header -> header.block().number() >= block.number())
                        .noneMatch(header -> header.block().equals(block))) {
            try {
                trust.require(block);
            } catch (HeaderTrust.Conflict e) {
                throw RpcError.failed(String.valueOf(e.getMessage()));
            }
        }
        return block;
    }

    /** Returns the number of the block with a tag. Finality cannot be proved here: it is the source's or the upstream's word. */
    public long number(BlockName.Tag tag, BlockInfo latest) throws InterruptedException {
        if (tag == BlockName.Tag.LATEST) {
            return latest.number();
        }
        return Math.min(
                tagged(tag.toString())
                        .orElseThrow(() -> RpcError.failed(tag + " block not found"))
                        .number(),
                latest.number());
    }

    private Optional<BlockInfo> tagged(String tag) throws InterruptedException {
        if (!trust.sources().isEmpty()) {
            return trust.sources().getFirst().block(tag);
        }
        Upstream node = upstream.orElseThrow(() -> RpcError.failed(
                "The parties do not tell which block is " + tag + ". Start the gateway with --upstream URL."));
        return TrustedSource.read(tag, node.call("eth_getBlockByNumber", tag, false));
    }

    /** Returns a block's header, or fails with the reason why there is none. */
    public BlockHeader header(BlockInfo block) throws InterruptedException {
        return chain.header(block)
                .orElseThrow(() -> RpcError.failed("Calls and blocks need the header of block " + block.number()
                        + ", and the parties do not serve it: they run an earlier release, or have no execution client. "
                        + (upstream.isPresent()
                                ? "--upstream lacks it too."
                                : "Start the gateway with --upstream URL.")));
    }
}
