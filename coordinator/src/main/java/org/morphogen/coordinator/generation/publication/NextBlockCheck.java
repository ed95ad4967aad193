package org.morphogen.coordinator.generation.publication;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.BlockFeed;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.generation.LeaderContext;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.Manifest;

/**
 * Checks that the block after a snapshot's can still be read. Archives and execution clients drop the oldest blocks
 * first, so that one tells whether the snapshot can catch up. For the leader's thread only, which it never blocks.
 */
final class NextBlockCheck {
    private final LeaderContext context;
    private final String snapshot;
    private @Nullable CompletableFuture<Optional<String>> problem;
    private boolean waived;

    NextBlockCheck(LeaderContext context, String snapshot) {
        this.context = context;
        this.snapshot = snapshot;
    }

    void waive() {
        waived = true;
    }

    /** Returns false while the check runs; fails with REQUEST_INVALID if the block cannot be read. */
    boolean hasPassed(long servedBlock) {
        if (waived || !context.chain().isFollowed()) {
            return true;
        }
        CompletableFuture<Optional<String>> running = problem;
        if (running == null) {
            Manifest manifest = context.library().named(snapshot).manifest();
            if (manifest.block().number() >= servedBlock) {
                return true;
            }
            running = CompletableFuture.supplyAsync(() -> findProblem(manifest), Thread::startVirtualThread);
            problem = running;
        }
        if (!running.isDone()) {
            return false;
        }
        running.join().ifPresent(why -> {
            throw FailureReason.REQUEST_INVALID.because("pause: snapshot " + snapshot
                    + " cannot catch up, so the served generation stays. If the blocks after it are gone, run"
                    + " 'morphogen admin renew' at both parties and publish the new snapshot. To drop the served rows"
                    + " anyway, add --older. " + why);
        });
        return true;
    }

    private Optional<String> findProblem(Manifest manifest) {
        // In these scopes, a block that is not confirmed goes into no archive.
        ChangeScope scope = manifest.tries().isEmpty() ? ChangeScope.ACCOUNTS : ChangeScope.CHECKED_STATE;
        try (BlockFeed feed = context.chain().open(context.blocks()).orElseThrow()) {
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
