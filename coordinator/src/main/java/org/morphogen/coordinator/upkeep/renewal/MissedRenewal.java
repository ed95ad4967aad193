package org.morphogen.coordinator.upkeep.renewal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.morphogen.coordinator.building.SnapshotVerifier;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.progress.BuildListener.Stage;
import org.morphogen.coordinator.building.sizing.LoadLimit;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.snapshot.TableManifest;

/**
 * Takes a renewal's snapshot from the other party, when this one cannot build it any more. It is proved like that of a join, within
 * the budget of a build, while the party goes on serving.
 *
 * @param ownChain returns a block as this party's execution client has it
 */
public record MissedRenewal(Source otherParty, LongFunction<Optional<BlockInfo>> ownChain) {
    public static final MissedRenewal NO_SOURCE =
            new MissedRenewal((_, _, _, _) -> Optional.empty(), _ -> Optional.empty());
    /** With the proof's files, that fits the disk that a renewal has. */
    private static final int MAX_GROWTH = 2;
    /** No other renewal runs during an attempt. The next attempt resumes. */
    private static final Duration LONGEST_FETCH = Duration.ofHours(6);

    /** The other party's renewed snapshots. */
    public interface Source {
        /** Fetches one into a new folder; empty while there is none. */
        Optional<SnapshotDirectory> fetch(long block, long maxBytes, Path out, BuildListener progress);
    }

    /** Creates the block's folder if the other party has the snapshot. Fails with SNAPSHOT_INVALID for a false one. */
    void take(
            Manifest served,
            long block,
            RenewalFolders folders,
            int threads,
            BuildListener progress,
            MonotonicClock clock)
            throws IOException {
        Path work = folders.fetched(block);
        Path out = work.resolve("snapshot");
        try {
            Optional<SnapshotDirectory> fetched = Files.exists(out)
                    ? Optional.of(SnapshotDirectory.open(out))
                    : otherParty.fetch(
                            block,
                            MAX_GROWTH * served.matrixBytes(),
                            out,
                            new TimedFetch(progress, clock, clock.nanos()));
            if (fetched.isPresent()) {
                requireSuccessor(fetched.get().manifest(), served, block);
                SnapshotVerifier.proveForeign(fetched.get(), work.resolve("proof"), threads, progress);
                DurableFile.move(out, folders.next(block));
                WorkFolder.remove(work);
            }
        } catch (MorphogenException e) {
            // After any other failure, the next attempt resumes.
            if (RenewalFolders.isDamage(e)) {
                WorkFolder.remove(work);
            }
            throw e;
        }
    }

    /** The state root proves the rows, but neither the schedule nor which tables there are. */
    private void requireSuccessor(Manifest next, Manifest served, long block) {
        BlockInfo own = ownChain.apply(block)
                .orElseThrow(() -> FailureReason.UNAVAILABLE
                        .because("The execution client lacks block " + block
                                + ", so the other party's renewed snapshot cannot be verified yet.")
                        .advising("Let it catch up. The download is kept."));
        if (!own.equals(next.block())
                || next.saved().isPresent()
                || next.renewBlocks() != served.renewBlocks()
                || next.renewAt() != block + served.renewBlocks()
                || !LoadLimit.checkBlocksOf(next).equals(LoadLimit.checkBlocksOf(served))
                || !tables(next).equals(tables(served))) {
            throw FailureReason.SNAPSHOT_INVALID
                    .because(
                            "The other party's renewed snapshot has another block, schedule or tables than this party would build.")
                    .advising("Ask its operator why.");
        }
    }

    private static List<String> tables(Manifest manifest) {
        return manifest.tables().stream().map(TableManifest::name).toList();
    }

    /** Ends a fetch that only trickles. One that stands still ends by itself. */
    private record TimedFetch(BuildListener listener, MonotonicClock clock, long startNanos) implements BuildListener {
        @Override
        public void progress(String table, Stage stage, long done, long total) {
            if (clock.nanos() - startNanos > LONGEST_FETCH.toNanos()) {
                throw FailureReason.UNAVAILABLE
                        .because("The other party has not sent its renewed snapshot within " + LONGEST_FETCH.toHours()
                                + " hours.")
                        .advising(
                                "The fetch resumes by itself. If it stays slow, run 'morphogen admin renew' at both parties.");
            }
            listener.progress(table, stage, done, total);
        }

        @Override
        public void placementFailed(String table, int attempt) {}

        @Override
        public void blockKnown(BlockInfo block) {}
    }
}
