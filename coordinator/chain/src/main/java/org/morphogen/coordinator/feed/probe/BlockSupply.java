package org.morphogen.coordinator.feed.probe;

import java.util.Optional;
import java.util.function.Function;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.block.BlockHeaderReader;
import org.morphogen.coordinator.feed.live.RawBlockReader;
import org.morphogen.coordinator.feed.rpc.EthereumNodeConnection;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.morphogen.failure.MorphogenException;

/**
 * Whether an execution client supplies the blocks and receipts that coordinators serve to wallets.
 *
 * @param description whole sentences about the client; empty, like the advice, if it supplies all
 */
public record BlockSupply(Level level, String description, String advice) {
    /** How many blocks up to the head coordinators serve. */
    public static final int SERVED_BLOCKS = 8_192;

    /** Maximum number of blocks searched for one with transactions, which alone shows whether receipts are kept. */
    private static final int MAX_SEARCHED_BLOCKS = 8;

    private static final String NO_BLOCKS = ", so this party serves wallets no blocks or receipts.";

    private static final String METHOD_ADVICE =
            "Start geth or reth with --http.api eth,debug,web3, and let it sync; upgrade any other client. Until"
                    + " then, wallets get blocks from the other party, or need --upstream.";

    /** How much the client supplies. */
    public enum Level {
        ALL,
        /** The newest block, but not the oldest that is served. */
        PRUNED,
        /** Not even the newest block; this may be temporary. */
        NOT_NOW,
        /** It lacks a method. */
        NEVER
    }

    /** Tries the newest block, and one of the oldest. Fails with UNAVAILABLE if the client does not answer. */
    static BlockSupply of(EthereumNodeConnection node, BlockHeader head) throws InterruptedException {
        if (fetch(node, newestWithTransactions(node, head))
                instanceof RawBlockReader.Outcome.Missing(String what, boolean isMethodUnknown)) {
            return new BlockSupply(
                    isMethodUnknown ? Level.NEVER : Level.NOT_NOW, "It " + what + NO_BLOCKS, METHOD_ADVICE);
        }
        long oldest = Math.max(1, head.block().number() - SERVED_BLOCKS + 1);
        for (long number = oldest; number < Math.min(head.block().number(), oldest + MAX_SEARCHED_BLOCKS); number++) {
            Optional<BlockHeader> header = header(node, number);
            if (header.isEmpty()) {
                return pruned(number);
            }
            if (!header.get().transactions().isEmpty()) {
                if (fetch(node, header.get()) instanceof RawBlockReader.Outcome.Missing) {
                    return pruned(number);
                }
                break;
            }
        }
        return new BlockSupply(Level.ALL, "", "");
    }

    /** Returns the head if none of the last blocks has a transaction. */
    private static BlockHeader newestWithTransactions(EthereumNodeConnection node, BlockHeader head)
            throws InterruptedException {
        long newest = head.block().number();
        for (long number = newest; number > Math.max(0, newest - MAX_SEARCHED_BLOCKS); number--) {
            Optional<BlockHeader> header = number == newest ? Optional.of(head) : header(node, number);
            if (header.isPresent() && !header.get().transactions().isEmpty()) {
                return header.get();
            }
        }
        return head;
    }

    private static Optional<BlockHeader> header(EthereumNodeConnection node, long number) throws InterruptedException {
        return node.ask(RpcCall.header(number), BlockHeaderReader::ofNode)
                .result()
                .flatMap(Function.identity());
    }

    private static RawBlockReader.Outcome fetch(EthereumNodeConnection node, BlockHeader header)
            throws InterruptedException {
        try {
            return new RawBlockReader(node)
                    .fetch(header.block().number(), header.block().hash());
        } catch (MorphogenException e) {
            // A proxy may refuse the methods with an HTTP error.
            return new RawBlockReader.Outcome.Missing(
                    "does not complete debug_getRawBlock and debug_getRawReceipts", false);
        }
    }

    private static BlockSupply pruned(long number) {
        return new BlockSupply(
                Level.PRUNED,
                "It lacks the body or the receipts of block " + number + ", and wallets may ask for the last "
                        + SERVED_BLOCKS + " blocks.",
                "Configure it to keep the bodies and receipts of that many blocks; if it has just synced, wait a day.");
    }

    /** Whether the client supplies the newest blocks. */
    public boolean hasNewest() {
        return level == Level.ALL || level == Level.PRUNED;
    }
}
