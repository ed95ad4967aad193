package org.morphogen.client.proof;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * What the parties' views say of the chain, beside its blocks. No header proves it, so whatever one party says alone is left out,
 * unless it only makes a wallet refuse.
 *
 * @param safeBlock the older of the two parties', as is the finalized block
 * @param blobs the current fork's, if both state the same
 * @param servesBlocks whether either party serves blocks and receipts
 * @param fork the current one, if both name the same; {@link Fork#UNKNOWN} if either states that
 */
public record StatedChain(
        OptionalLong safeBlock,
        OptionalLong finalizedBlock,
        Optional<Blobs> blobs,
        boolean servesBlocks,
        Optional<Fork> fork) {
    /** The statement of parties that say nothing of their chain. */
    public static final StatedChain NOTHING =
            new StatedChain(OptionalLong.empty(), OptionalLong.empty(), Optional.empty(), false);

    /** Creates a statement without a fork. */
    public StatedChain(
            OptionalLong safeBlock, OptionalLong finalizedBlock, Optional<Blobs> blobs, boolean servesBlocks) {
        this(safeBlock, finalizedBlock, blobs, servesBlocks, Optional.empty());
    }

    /**
     * The fork whose rules the execution layer follows.
     *
     * @param name such as "osaka"
     * @param since the time of the first blocks for which the statement holds, in seconds since 1970
     * @param until the time of the next fork; {@link Long#MAX_VALUE} if none is scheduled
     */
    public record Fork(String name, long since, long until) {
        /** A fork after Amsterdam, whose headers may look like Amsterdam's. */
        public static final Fork UNKNOWN = new Fork("unknown", 0, Long.MAX_VALUE);
    }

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
                servesBlocks || other.servesBlocks,
                common(fork, other.fork));
    }

    private static Optional<Fork> common(Optional<Fork> one, Optional<Fork> other) {
        Optional<Fork> unknown = Optional.of(Fork.UNKNOWN);
        if (one.equals(unknown) || other.equals(unknown)) {
            return unknown;
        }
        return one.flatMap(first -> other.filter(second -> second.name.equals(first.name))
                .map(second -> new Fork(
                        first.name, Math.max(first.since, second.since), Math.min(first.until, second.until))));
    }

    private static OptionalLong older(OptionalLong one, OptionalLong other) {
        return one.isPresent() && other.isPresent()
                ? OptionalLong.of(Math.min(one.getAsLong(), other.getAsLong()))
                : OptionalLong.empty();
    }
}
