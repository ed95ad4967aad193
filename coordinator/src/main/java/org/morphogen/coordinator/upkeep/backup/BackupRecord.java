package org.morphogen.coordinator.upkeep.backup;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What ZooKeeper has of the party's backups.
 *
 * @param expected the backups that every coordinator should find in its store, oldest first
 * @param lacking ids of the coordinators that do not
 */
public record BackupRecord(List<Made> expected, List<String> lacking) {
    static final BackupRecord NONE = new BackupRecord(List.of(), List.of());

    /** A backup, the leader that had it in its store, and when it was made, in milliseconds since 1970. */
    public record Made(String name, String coordinator, long millis) {}

    /** Where all coordinators find the record. */
    public interface Shared {
        /** Returns the record as this coordinator knows it, without waiting. */
        BackupRecord read();

        /** Changes the record atomically, or not at all if that is impossible now. */
        void change(UnaryOperator<BackupRecord> change);
    }

    public BackupRecord {
        expected = List.copyOf(expected);
        lacking = List.copyOf(lacking);
    }

    /** The last one stays expected if it is missing, or else a leader would hide the loss by making the next. */
    BackupRecord withNewest(Made newest, List<Made> missing) {
        Optional<Made> last = expected.reversed().stream().findFirst();
        if (last.filter(made -> made.name().equals(newest.name())).isPresent()) {
            return this;
        }
        return new BackupRecord(
                Stream.concat(last.filter(missing::contains).stream(), Stream.of(newest))
                        .toList(),
                lacking);
    }

    BackupRecord withLacking(String coordinator, boolean lacks) {
        Stream<String> others = lacking.stream().filter(other -> !other.equals(coordinator));
        return new BackupRecord(
                expected,
                Stream.concat(others, lacks ? Stream.of(coordinator) : Stream.empty())
                        .sorted()
                        .toList());
    }
}
