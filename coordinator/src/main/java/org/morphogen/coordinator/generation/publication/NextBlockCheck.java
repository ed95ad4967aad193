package org.morphogen.coordinator.generation.publication;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.following.epoch.NextBlock;
import org.morphogen.coordinator.generation.LeaderContext;
import org.morphogen.failure.FailureReason;
import org.morphogen.snapshot.Manifest;

/**
 * Checks that the block after a snapshot's can still be read. For the leader's thread only, which it never blocks.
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
            running = CompletableFuture.supplyAsync(
                    () -> new NextBlock(context.chain(), context.blocks()).problem(manifest),
                    Thread::startVirtualThread);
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
}
