package org.morphogen.gateway.head;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.StatedChain;
import org.morphogen.gateway.blocks.HeaderChain;
import org.morphogen.gateway.blocks.PartyHistory;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.gateway.rpc.BlockName;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** Finds the blocks that callers name. A named block is that block or an error. Thread-safe. */
public record NamedBlocks(
        ChainHead head, HeaderTrust trust, HeaderChain chain, PartyHistory parties, Optional<Upstream> upstream) {
    /** A caller may know so many blocks before the parties do. */
    private static final int MAX_AHEAD = 64;

    /** Returns a block whose state both parties answer for. Waits a while for one that they may get soon. */
    public ChosenBlock withState(BlockName name) throws InterruptedException {
        return switch (name) {
            case BlockName.Tag tag when tag == BlockName.Tag.LATEST -> head.latestToRead();
            case BlockName.Tag tag -> {
                ChosenBlock latest = head.latestToRead();
                long number = number(tag, latest.block());
                BlockInfo block = among(
                        head.await(_ -> true), one -> one.number() == number, "The " + tag + " block, " + number + ",");
                yield new ChosenBlock(block, latest.staleness());
            }
            case BlockName.OfNumber(long number) -> {
                Head now = head.await(window ->
                        window.getLast().number() >= number || window.getLast().number() + MAX_AHEAD < number);
                yield new ChosenBlock(
                        among(now, one -> one.number() == number, "header not found: block " + number),
                        head.refutation(now));
            }
            case BlockName.OfHash(Bytes32 hash) -> {
                Predicate<BlockInfo> isIt = block -> block.hash().equals(hash);
                Head now = head.await(window -> window.stream().anyMatch(isIt) || isBefore(hash, window.getFirst()));
                yield new ChosenBlock(among(now, isIt, "header for hash not found: the block"), head.refutation(now));
            }
        };
    }

    private boolean isBefore(Bytes32 hash, BlockInfo oldest) {
        return chain.known(hash)
                .filter(header -> header.block().number() < oldest.number())
                .isPresent();
    }

    private BlockInfo among(Head now, Predicate<BlockInfo> isIt, String what) throws InterruptedException {
        BlockInfo block = now.window().stream()
                .filter(isIt)
                .findFirst()
                .orElseThrow(() -> RpcError.failed(what
                        + (chain.isCovered()
                                ? " is not at hand. With --cover, the latest block moves every "
                                        + HeadSettings.COVER_TICKS + " ticks, and is "
                                        + now.latest().number() + " now: ask for \"latest\"."
                                : " is outside the parties' window. The state of blocks "
                                        + now.window().getFirst().number() + " to "
                                        + now.newest().number() + " can be read.")));
        try {
            trust.requireAncestor(block, now.newest(), chain);
            return block;
        } catch (HeaderTrust.Conflict e) {
            throw RpcError.failed(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the number of the block with a tag. Finality cannot be proved here: it is the word of the source of headers,
     * or else of both parties, or else of the upstream. */
    public long number(BlockName.Tag tag, BlockInfo latest) throws InterruptedException {
        if (tag == BlockName.Tag.LATEST) {
            return latest.number();
        }
        return Math.min(tagged(tag).orElseThrow(() -> RpcError.failed(tag + " block not found")), latest.number());
    }

    private Optional<Long> tagged(BlockName.Tag tag) throws InterruptedException {
        if (trust.hasSources()) {
            return trust.tagged(tag).map(BlockInfo::number);
        }
        StatedChain stated = parties.chain();
        OptionalLong number = tag == BlockName.Tag.SAFE ? stated.safeBlock() : stated.finalizedBlock();
        if (number.isPresent()) {
            return Optional.of(number.getAsLong());
        }
        Upstream node = upstream.orElseThrow(() -> RpcError.failed(
                "Not both parties tell which block is " + tag + ". Start the gateway with --upstream URL."));
        return TrustedSource.read(tag.toString(), node.call("eth_getBlockByNumber", tag.toString(), false))
                .map(block -> block.info().number());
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
