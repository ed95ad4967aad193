package org.morphogen.coordinator.upkeep.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.morphogen.coordinator.store.SnapshotStore.Stored;
import org.morphogen.coordinator.upkeep.backup.BackupRecord.Made;
import org.morphogen.protocol.v1.Problem;

/**
 * Compares this coordinator's store with the party's record of its backups, and so finds a store that is lost or not shared.
 * One thread compares; any may ask for the problem.
 */
public final class MissingBackups {
    /** A network file system may show a new folder to other machines a minute late. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String coordinatorId;
    private final BackupRecord.Shared shared;
    private final Supplier<Set<String>> running;

    private Optional<BackupRecord> compared = Optional.empty();
    private Optional<Instant> missingSince = Optional.empty();

    /** Creates the object for one coordinator; {@code running} returns the ids of all that run. */
    public MissingBackups(String coordinatorId, BackupRecord.Shared shared, Supplier<Set<String>> running) {
        this.coordinatorId = coordinatorId;
        this.shared = shared;
        this.running = running;
    }

    String coordinatorId() {
        return coordinatorId;
    }

    /** Whether the last comparison has found everything, and the record is still as it was to be then. */
    boolean isSettled() {
        return missingSince.isEmpty() && compared.equals(Optional.of(shared.read()));
    }

    /**
     * Notes in the record whether this coordinator lacks something.
     *
     * @param whole the whole backups in its store
     * @param newest the newest good one, if this coordinator leads
     * @param keep how many backups are kept
     */
    void compare(List<Stored> whole, Optional<Stored> newest, int keep, Instant now) {
        BackupRecord before = shared.read();
        BackupRecord next = newest.map(stored -> new Made(stored.name(), coordinatorId, millis(stored)))
                .map(made -> before.withNewest(made, missing(before, whole, keep)))
                .orElse(before);
        missingSince =
                missing(next, whole, keep).isEmpty() ? Optional.empty() : missingSince.or(() -> Optional.of(now));
        boolean lacks = missingSince
                .filter(since ->
                        !now.isBefore(since.plus(TIMEOUT)) || before.lacking().contains(coordinatorId))
                .isPresent();
        BackupRecord after = next.withLacking(coordinatorId, lacks);
        if (!after.equals(before)) {
            shared.change(current -> current.equals(before) ? after : current);
        }
        compared = Optional.of(after);
    }

    /** A backup with enough newer ones was due to be deleted, which a leader need not have recorded. */
    private static List<Made> missing(BackupRecord record, List<Stored> whole, int keep) {
        return record.expected().stream()
                .filter(made -> whole.stream().noneMatch(stored -> stored.name().equals(made.name())))
                .filter(made -> whole.stream()
                                .filter(stored -> millis(stored) > made.millis())
                                .count()
                        < keep)
                .toList();
    }

    private static long millis(Stored stored) {
        return stored.changed().toEpochMilli();
    }

    /** Returns the same problem at every coordinator, whichever of them lacks a backup. */
    Optional<Problem> problem() {
        BackupRecord record = shared.read();
        List<String> lacking =
                record.lacking().stream().filter(running.get()::contains).toList();
        if (lacking.isEmpty()) {
            return Optional.empty();
        }
        String expected = record.expected().stream()
                .map(made -> made.name() + " by " + made.coordinator())
                .collect(Collectors.joining(" and "));
        return Optional.of(Problem.newBuilder()
                .setKind(Problem.Kind.BACKUP_FAILED)
                .setSubject("backups.to")
                .setDescription("Backups are missing from 'backups.to' at " + String.join(", ", lacking)
                        + ". The party has recorded " + expected + ".")
                .setAdvice("Check that its disk is mounted, and that all coordinators have the same object store or"
                        + " shared mount; then move the backups there. If you have deleted them or changed"
                        + " 'backups.to', this ends with the next backup.")
                .build());
    }
}
