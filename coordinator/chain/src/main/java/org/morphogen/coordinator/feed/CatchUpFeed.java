package org.morphogen.coordinator.feed;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes each block from the first place that has it: this process, the party's other coordinators, its execution
 * clients, the other party. So a party can catch up with hours of blocks, although most clients trace only the newest.
 * The clients alone decide which blocks are on the chain. Not thread-safe.
 */
public final class CatchUpFeed implements BlockFeed {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUpFeed.class);

    private final BlockSources sources;
    private final NodeFeed nodes;
    /**
     * Whether the execution clients may have blocks that are too old for them to trace; not once they had no newer
     * block.
     */
    private boolean behind = true;
    /** Whether this catch-up has needed the other party, so that this party's archive has a gap. */
    private boolean borrowing;

    /** The place that gave the last block, and what it said; empty if the execution clients gave it. */
    private Optional<Offer> giver = Optional.empty();
    /** The last steps whose state roots are not checked yet, by block number. A caller that reads ahead has several. */
    private final Map<Long, Unconfirmed> unconfirmed = new HashMap<>();

    /** The last block that was rejected, and the changes that each source gave. A source may correct them later. */
    private Optional<BlockInfo> rejected = Optional.empty();

    private final Set<Offer> wrong = new HashSet<>();
    private String problem = "";

    private record Offer(BlockSource place, BlockChanges changes) {}

    private record Unconfirmed(BlockChanges changes, Optional<Offer> giver, boolean borrowed) {}

    /**
     * Creates a feed that asks nobody yet.
     *
     * @param nodes closed with this feed
     */
    public CatchUpFeed(BlockSources sources, NodeFeed nodes) {
        this.sources = sources;
        this.nodes = nodes;
    }

    @Override
    public FeedStep next(List<BlockInfo> applied, ChangeScope scope, Duration wait) throws InterruptedException {
        BlockInfo parent = applied.getLast();
        Optional<BlockChanges> kept = find(sources.near(), parent, true);
        if (kept.isEmpty() && behind) {
            kept = find(sources.party(), parent, true);
        }
        FeedStep step = kept.isPresent()
                ? new FeedStep.Append(scope.select(kept.get()))
                : fromNodes(applied, scope, behind ? Duration.ZERO : wait);
        unconfirmed
                .keySet()
                .removeIf(number -> number > parent.number() || number < parent.number() - ReadAheadFeed.MAX_BLOCKS);
        if (scope == ChangeScope.CHECKED_STATE && step instanceof FeedStep.Append(BlockChanges changes)) {
            unconfirmed.put(changes.block().number(), new Unconfirmed(changes, giver, borrowing));
        }
        return step;
    }

    private FeedStep fromNodes(List<BlockInfo> applied, ChangeScope scope, Duration wait) throws InterruptedException {
        try {
            FeedStep step = nodes.next(applied, scope, wait);
            giver = Optional.empty();
            if (step instanceof FeedStep.Append(BlockChanges changes) && scope == ChangeScope.ACCOUNTS_AND_SLOTS) {
                sources.taken().accept(changes);
            }
            behind &= !(step instanceof FeedStep.Nothing);
            borrowing &= behind;
            return step;
        } catch (MorphogenException e) {
            behind = true;
            BlockInfo parent = applied.getLast();
            Optional<BlockChanges> kept = find(sources.party(), parent, true);
            if (kept.isEmpty()) {
                kept = find(sources.otherParty(), parent, false);
                borrowing |= kept.isPresent();
            }
            return new FeedStep.Append(scope.select(kept.orElseThrow(() -> nowhere(parent.number() + 1, e))));
        }
    }

    private static MorphogenException nowhere(long block, MorphogenException e) {
        return e.reason() == FailureReason.UNAVAILABLE
                ? e.reason()
                        .because(
                                e.getMessage() + " No archive that this party can read has block " + block + " either.")
                        .with(e.facts())
                        .causedBy(e)
                : e;
    }

    /** @param own whether the places are of this party, so that they are believed while no execution client answers */
    private Optional<BlockChanges> find(List<BlockSource> places, BlockInfo parent, boolean own)
            throws InterruptedException {
        for (BlockSource place : places) {
            Optional<BlockChanges> found = ask(place, parent);
            if (found.isPresent()
                    && isUsable(found.get(), place, parent)
                    && isOnChain(found.get().block(), own)) {
                giver = Optional.of(new Offer(place, found.get()));
                return found;
            }
        }
        return Optional.empty();
    }

    private Optional<BlockChanges> ask(BlockSource place, BlockInfo parent) {
        try {
            return place.after(parent);
        } catch (MorphogenException e) {
            if (!problem.equals(e.getMessage())) {
                problem = String.valueOf(e.getMessage());
                LOG.warn("Skipping a block archive: {}", problem);
            }
            return Optional.empty();
        }
    }

    private boolean isUsable(BlockChanges found, BlockSource place, BlockInfo parent) {
        boolean knownWrong =
                rejected.filter(found.block()::equals).isPresent() && wrong.contains(new Offer(place, found));
        return found.isChildOf(parent) && !knownWrong;
    }

    private boolean isOnChain(BlockInfo block, boolean own) throws InterruptedException {
        try {
            return nodes.block(block.number(), Duration.ZERO)
                    .filter(block::equals)
                    .isPresent();
        } catch (MorphogenException e) {
            return own;
        }
    }

    @Override
    public void reject(BlockInfo block) {
        if (!rejected.equals(Optional.of(block))) {
            rejected = Optional.of(block);
            wrong.clear();
        }
        settle(block)
                .map(Unconfirmed::giver)
                .orElse(giver)
                .ifPresentOrElse(
                        offer -> {
                            wrong.removeIf(earlier -> earlier.place().equals(offer.place()));
                            wrong.add(offer);
                        },
                        () -> nodes.reject(block));
    }

    @Override
    public void confirm(BlockInfo block) {
        settle(block).ifPresent(step -> {
            if (rejected.equals(Optional.of(block))
                    && wrong.stream().map(Offer::place).anyMatch(sources.near()::contains)) {
                sources.repaired().accept(step.changes());
            }
            if (step.borrowed()) {
                sources.borrowed().accept(step.changes());
            }
            if (step.giver().isEmpty()) {
                sources.taken().accept(step.changes());
            }
        });
    }

    private Optional<Unconfirmed> settle(BlockInfo block) {
        return Optional.ofNullable(unconfirmed.remove(block.number()))
                .filter(step -> step.changes().block().equals(block));
    }

    @Override
    public OptionalLong newestBlock() throws InterruptedException {
        return nodes.newestBlock();
    }

    @Override
    public void close() {
        nodes.close();
    }
}
