package org.morphogen.coordinator.following.epoch;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.morphogen.coordinator.feed.BlockFeed;
import org.morphogen.coordinator.feed.BlockSources;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.Manifest;

/**
 * Tries to read the block after a snapshot's. Archives and execution clients drop the oldest blocks first, so that one
 * tells whether the snapshot can catch up.
 */
public record NextBlock(ChainSettings chain, BlockSources sources) {
    /** Returns why the block cannot be read; empty if it can, or if the party follows no chain. May take a minute. */
    public Optional<String> problem(Manifest manifest) {
        if (!chain.isFollowed()) {
            return Optional.empty();
        }
        // In these scopes, a block that is not confirmed goes into no archive.
        ChangeScope scope = manifest.tries().isEmpty() ? ChangeScope.ACCOUNTS : ChangeScope.CHECKED_STATE;
        try (BlockFeed feed = chain.open(sources).orElseThrow()) {
            return feed.next(List.of(manifest.block()), scope, Duration.ZERO) instanceof FeedStep.Append
                    ? Optional.empty()
                    : Optional.of("No known block of the chain follows the snapshot's.");
        } catch (MorphogenException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("Reading the next block was interrupted.");
        }
    }
}
