package org.morphogen.gateway.blocks;

import java.util.List;
import java.util.function.BiPredicate;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.StatedChain;

/** What the parties serve of the chain's last blocks, to everybody alike. */
public interface PartyHistory {
    /** Parties keep headers, bodies and receipts of so many blocks. */
    int MAX_BLOCKS = 8192;

    /** Returns what the parties state of the chain; nothing while they are not there. Asks nobody. */
    StatedChain chain();

    /** Fetches up to so many headers before this one, newest first, as far as the parties have them. */
    List<BlockHeader> ancestors(BlockHeader child, int count);

    /** Hands the RLP of blocks with their receipts to a verifier, from one coordinator after another until it accepts. */
    void fetchBlocks(List<BlockHeader> headers, BiPredicate<BlockHeader, byte[]> accepts);
}
