package org.morphogen.coordinator.upkeep.recovery;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.UncheckedExecutionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Stream;
import org.morphogen.coordinator.fetch.SnapshotFetch;
import org.morphogen.coordinator.upkeep.backup.BackupFetch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;

/**
 * Finds the party's own snapshots and backups from which it could catch up. Their rows are verified only when they are used.
 *
 * @param nextBlockProblem returns why the block after a snapshot's cannot be read
 */
public record OwnCopies(
        RecoveryFolders folders, Optional<BackupFetch> backups, Function<Manifest, Optional<String>> nextBlockProblem) {
    private static final long BLOCKS_A_DAY = 7_200;
    private static final int CONNECTIONS = 4;
    private static final Duration MAX_LISTING = Duration.ofMinutes(10);

    /** Trying the block after each can take a minute. */
    private static final int MAX_SNAPSHOTS = 3;

    /**
     * What a copy must be to help.
     *
     * @param first the snapshot that the lost generation began with. A copy from before that has nothing in common with the other party
     * @param earlier the first snapshots of the generations that were served instead, if the lost one was still loading
     * @param ownsLibrary whether every snapshot in the library is the party's own, so that any will do if that is unknown
     * @param head the block that the party had reached
     * @param stuckAt the block to which a copy has already been brought, and where it is stuck; -1 without one
     * @param newest the newest block that is known
     * @param matrixBytes the size of the party's state, which a store that cannot be listed does not tell
     */
    record Need(
            Loss loss,
            Optional<Bytes32> first,
            List<Bytes32> earlier,
            boolean ownsLibrary,
            long head,
            long stuckAt,
            long newest,
            long matrixBytes) {
        boolean isOfGeneration(Bytes32 digest, Manifest copy) {
            return first.equals(Optional.of(firstOf(digest, copy))) || isBeforeRenewal(digest, copy);
        }

        boolean isBeforeRenewal(Bytes32 digest, Manifest copy) {
            Bytes32 own = firstOf(digest, copy);
            return earlier.contains(own) && !first.equals(Optional.of(own));
        }

        private static Bytes32 firstOf(Bytes32 digest, Manifest copy) {
            return copy.saved().map(saved -> saved.first()).orElse(digest);
        }
    }

    List<Remedy> list(Need need) {
        return Stream.concat(snapshots(need), need.loss().leavesRows() ? Stream.empty() : backups(need))
                .toList();
    }

    private Stream<Remedy> snapshots(Need need) {
        return folders.library().all().stream()
                .filter(own -> need.isOfGeneration(own.digest(), own.manifest())
                        || RecoveryFolders.isOwn(own)
                        || (need.first().isEmpty() && need.ownsLibrary()))
                .filter(own -> block(own.manifest()) > need.stuckAt())
                .filter(own -> !need.loss().leavesRows() || block(own.manifest()) > need.head())
                .filter(own -> own.manifest().files().stream().allMatch(file -> Files.exists(own.path(file))))
                .sorted(Comparator.comparing(
                                (SnapshotDirectory own) -> need.isBeforeRenewal(own.digest(), own.manifest()))
                        .thenComparingLong(own -> -block(own.manifest())))
                .limit(MAX_SNAPSHOTS)
                .map(own -> remedy(
                        "its snapshot " + own.folder().getFileName(),
                        WayBack.Source.SNAPSHOT,
                        own.digest(),
                        own.manifest(),
                        need,
                        _ -> Optional.of(own)));
    }

    private Stream<Remedy> backups(Need need) {
        try {
            List<BackupFetch.Described> all = backups.isPresent() ? describe(backups.get()) : List.of();
            return all.stream()
                    .filter(backup -> need.first().isEmpty() || need.isOfGeneration(backup.digest(), backup.manifest()))
                    .filter(backup -> block(backup.manifest()) > need.stuckAt())
                    .map(backup -> restore(backup, need));
        } catch (IOException e) {
            // It is taken for one that is a day old, since the other ways may be a long detour.
            return Stream.of(Remedy.blocked(
                    "its backups",
                    WayBack.Source.BACKUP.time(need.matrixBytes(), BLOCKS_A_DAY),
                    FailureReason.UNAVAILABLE
                            .because("They cannot be listed: " + Throwables.getRootCause(e) + ".")
                            .advising("Check 'backups.to'.")));
        }
    }

    /** A mount that hangs must not keep the other ways from being tried. */
    private static List<BackupFetch.Described> describe(BackupFetch backups) throws IOException {
        FutureTask<List<BackupFetch.Described>> listing = new FutureTask<>(backups::describeAll);
        Thread.ofPlatform().daemon().name("recovery-listing").start(listing);
        try {
            return Futures.getChecked(listing, IOException.class, MAX_LISTING);
        } catch (UncheckedExecutionException e) {
            throw new IOException(e.getCause());
        } finally {
            listing.cancel(true);
        }
    }

    /** The fetch checks every file against the manifest, and resumes after a restart. */
    private Remedy restore(BackupFetch.Described backup, Need need) {
        String name = "the backup " + backup.name();
        long bytes = backup.manifest().matrixBytes();
        Remedy remedy = remedy(name, WayBack.Source.BACKUP, backup.digest(), backup.manifest(), need, progress -> {
            progress.notice(need.loss().clause() + ", so the party is restoring its backup " + backup.name() + ".");
            progress.step(name, RecoveryProgress.FETCHING);
            Path out = folders.download(backup.digest().hex(), bytes).resolve("snapshot");
            return Optional.of(folders.install(
                    Files.exists(out)
                            ? SnapshotDirectory.open(out)
                            : SnapshotFetch.fetch(backup.address(), backup.digest(), out, CONNECTIONS, progress)));
        });
        try {
            if (remedy.way().obstacle().isEmpty()) {
                folders.requireDisk(bytes);
            }
            return remedy;
        } catch (MorphogenException e) {
            return Remedy.blocked(name, remedy.way().time(), e);
        }
    }

    private Remedy remedy(
            String name, WayBack.Source source, Bytes32 digest, Manifest copy, Need need, Remedy.Work work) {
        WayBack way = new WayBack(name, source.time(copy.matrixBytes(), need.newest() - block(copy)), Optional.empty());
        Optional<String> problem = block(copy) >= need.newest() ? Optional.empty() : nextBlockProblem.apply(copy);
        return problem.map(why -> Remedy.blocked(WayBack.closed(name, "The block after it cannot be read. " + why)))
                .orElse(new Remedy(
                        need.isBeforeRenewal(digest, copy)
                                ? way.beforeRenewal(Math.max(copy.matrixBytes(), need.matrixBytes()))
                                : way,
                        work));
    }

    private static long block(Manifest copy) {
        return copy.block().number();
    }
}
