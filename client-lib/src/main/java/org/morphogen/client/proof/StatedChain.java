package org.morphogen.client.proof;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * What the parties' views say of the chain, beside its blocks. No header proves it, so whatever one party says alone is left out.
 *
 * @param safeBlock the older of the two parties', as is the finalized block
 * @param blobs the current fork's, if both state the same
 * @param servesBlocks whether either party serves blocks and receipts
 */
public record StatedChain(
        OptionalLong safeBlock, OptionalLong finalizedBlock, Optional<Blobs> blobs, boolean servesBlocks) {
    /** What parties before release 0.5.0 state. */
    public static final StatedChain NOTHING =
            new StatedChain(OptionalLong.empty(), OptionalLong.empty(), Optional.empty(), false);

    /**
     * A fork's blob schedule.
     *
     * @param since when the fork began, in seconds since 1970
     */
    public record Blobs(long since, BlobSchedule schedule) {}

    /** Returns what counts of one party's statement and the other's. */
    public StatedChain and(StatedChain other) {
        return new StatedChain(
                older(safeBlock, other.safeBlock),
                older(finalizedBlock, other.finalizedBlock),
                blobs.filter(own -> other.blobs.equals(Optional.of(own))),
                servesBlocks || other.servesBlocks);
    }

    private static OptionalLong older(OptionalLong one, OptionalLong other) {
        return one.isPresent() && other.isPresent()
                ? OptionalLong.of(Math.min(one.getAsLong(), other.getAsLong()))
                : OptionalLong.empty();
    }
}
