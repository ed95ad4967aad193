package org.morphogen.coordinator.upkeep.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestSnapshots;
import org.morphogen.coordinator.store.SnapshotStore;
import org.morphogen.coordinator.upkeep.saving.SnapshotTarget;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;

class BackupsTest {
    private static final long SEED = 20261224;
    private static final Instant START = Instant.parse("2026-12-01T00:00:00Z");

    @TempDir
    Path folder;

    private final SharedInMemory shared = new SharedInMemory();
    private Set<String> running = Set.of("c1", "c2");
    private Path stored;
    private Backups backups;
    private Instant now = START;
    private long block = 100;
    private boolean leads = true;
    private boolean quiet = true;
    private boolean breaksOff;
    private boolean losesFiles;
    private String chain = "one";

    @BeforeEach
    void start() throws IOException {
        System.out.println("seed " + SEED);
        stored = Files.createDirectory(folder.resolve("stored"));
        backups = coordinator("c1", stored, () -> leads);
    }

    private Backups coordinator(String id, Path to, BooleanSupplier isLeader) {
        return new Backups(
                new BackupSettings(to.toString(), Duration.ofDays(1), 2),
                SnapshotStore.at(to.toString()),
                new Backups.Source(1, () -> Optional.of(view()), isLeader, () -> quiet, this::save),
                new MissingBackups(id, shared, () -> running),
                () -> now,
                new Random(SEED));
    }

    private static final class SharedInMemory implements BackupRecord.Shared {
        private BackupRecord record = BackupRecord.NONE;

        @Override
        public BackupRecord read() {
            return record;
        }

        @Override
        public void change(UnaryOperator<BackupRecord> change) {
            record = change.apply(record);
        }
    }

    /** Lets each coordinator look several times, over some minutes. */
    private void settle(Backups... coordinators) throws IOException {
        for (int minute = 0; minute < 5; minute++) {
            now = now.plus(Duration.ofMinutes(1));
            for (Backups coordinator : coordinators) {
                coordinator.step();
            }
        }
    }

    @Test
    void aStoreThatIsNotSharedIsReportedByAllCoordinators() throws IOException {
        Backups other = coordinator("c2", Files.createDirectory(folder.resolve("own")), () -> !leads);
        after(Duration.ZERO);
        other.step();
        assertThat(other.problems()).as("a shared mount may be late").isEmpty();

        settle(backups, other);
        assertThat(backups.problems())
                .isEqualTo(other.problems())
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.getKind()).isEqualTo(Problem.Kind.BACKUP_FAILED);
                    assertThat(problem.getDescription()).contains("at c2", "party-1-block-101 by c1");
                    assertThat(problem.getAdvice()).contains("same object store or shared mount");
                });

        leads = false;
        block++;
        settle(backups, other);
        assertThat(other.problems().getFirst().getDescription()).contains("at c1, c2", "party-1-block-102 by c2");
    }

    @Test
    void theReportEndsOnceTheStoreIsSharedOrTheCoordinatorIsGone() throws IOException {
        Backups other = coordinator("c2", Files.createDirectory(folder.resolve("own")), () -> false);
        after(Duration.ZERO);
        settle(backups, other);

        running = Set.of("c1");
        assertThat(backups.problems()).isEmpty();
        running = Set.of("c1", "c2");
        assertThat(backups.problems()).hasSize(1);

        coordinator("c2", stored, () -> false).step();
        assertThat(backups.problems()).isEmpty();
    }

    @Test
    void aStoreThatHasLostItsBackupsIsReportedThoughANewOneIsMade() throws IOException {
        after(Duration.ZERO);
        WorkFolder.remove(stored.resolve("party-1-block-101"));

        after(Duration.ofHours(2));
        settle(backups);
        assertThat(names()).containsExactly("party-1-block-102");
        assertThat(backups.problems().getFirst().getDescription()).contains("at c1", "party-1-block-101");

        after(Duration.ofDays(1));
        assertThat(backups.problems()).isEmpty();
    }

    /** A leader of an earlier release records nothing. */
    @Test
    void backupsThatNewerOnesHaveDisplacedAreNotMissed() throws IOException {
        Backups other = coordinator("c2", stored, () -> false);
        after(Duration.ZERO);
        BackupRecord first = shared.read();
        after(Duration.ofDays(1));
        after(Duration.ofDays(1));
        shared.change(_ -> first);

        settle(other);

        assertThat(names()).doesNotContain(first.expected().getFirst().name());
        assertThat(other.problems()).isEmpty();
    }

    private ClusterView view() {
        EpochBinding head = EpochBinding.newBuilder()
                .setEpoch(block)
                .setBlockNumber(block)
                .setDigest(ByteString.copyFromUtf8(chain + block))
                .build();
        return ClusterView.newBuilder()
                .setServing(ServedGeneration.newBuilder().addWindow(head).setHead(head))
                .build();
    }

    /** Stands for a party's nodes: sends a small snapshot of the block to the target. */
    private void save(ServedGeneration serving, SnapshotTarget target, BooleanSupplier cancelled) {
        SnapshotDirectory made =
                TestSnapshots.write(folder, "made", serving.getHead().getBlockNumber());
        try {
            for (String file : made.manifest().files()) {
                if (!losesFiles) {
                    target.take(made.folder(), file);
                }
            }
            if (breaksOff) {
                throw new IOException("No space left on device");
            }
            target.take(made.folder(), Manifest.FILE);
            target.finish(made.folder());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A party that takes in no blocks makes the backup anew under the same name, which then counts again. */
    @Test
    void aDamagedOneOfTheNewestBlockIsMadeAnew() throws IOException {
        after(Duration.ZERO);
        String name = names().getFirst();
        SnapshotDirectory first = SnapshotDirectory.open(stored.resolve(name));
        for (String file : first.manifest().files()) {
            Files.write(first.path(file), new byte[1]);
        }
        after(Duration.ofDays(1));
        assertThat(backups.damage()).contains(name);
        Files.delete(stored.resolve(names().getLast()).resolve(Manifest.FILE));

        block = 101;
        now = now.plus(Duration.ofDays(1));
        backups.step();

        assertThat(backups.damage()).isEmpty();
        SnapshotDirectory.open(stored.resolve(name)).verify(SnapshotDirectory.Progress.SILENT);
    }

    /** Lets time pass, has the coordinator look, and gives what is new in the store the time that it is now. */
    private void after(Duration time) throws IOException {
        now = now.plus(time);
        block++;
        List<String> before = names();
        backups.step();
        for (String name : names()) {
            if (!before.contains(name)) {
                date(name, now);
            }
        }
    }

    private void date(String name, Instant time) throws IOException {
        Files.setLastModifiedTime(stored.resolve(name).resolve(Manifest.FILE), FileTime.from(time));
    }

    private List<String> names() throws IOException {
        try (Stream<Path> all = Files.list(stored)) {
            return all.map(one -> String.valueOf(one.getFileName())).sorted().toList();
        }
    }

    @Test
    void oneThatIsDueWaitsForTheQuietHours() throws IOException {
        quiet = false;
        after(Duration.ZERO);
        assertThat(names()).isEmpty();
        quiet = true;
        after(Duration.ofHours(3));
        assertThat(names()).hasSize(1);
    }

    @Test
    void eachDayOneIsMadeAndTheOldestGoes() throws IOException {
        after(Duration.ZERO);
        after(Duration.ofHours(23));
        assertThat(names()).containsExactly("party-1-block-101");
        assertThat(backups.newest()).contains(START);
        SnapshotDirectory.open(stored.resolve("party-1-block-101")).verify(SnapshotDirectory.Progress.SILENT);

        after(Duration.ofHours(1));
        after(Duration.ofDays(1));
        assertThat(names()).containsExactly("party-1-block-103", "party-1-block-104");
    }

    @Test
    void oneThatIsDatedInTheFutureNeitherStopsNorOutlivesLaterOnes() throws IOException {
        after(Duration.ZERO);
        date("party-1-block-101", START.plus(Duration.ofDays(40)));
        after(Duration.ofHours(2));
        after(Duration.ofDays(1));
        after(Duration.ofHours(2));
        after(Duration.ofDays(1));
        assertThat(names()).containsExactly("party-1-block-103", "party-1-block-105");
    }

    @Test
    void onlyTheLeaderMakesOne() throws IOException {
        leads = false;
        after(Duration.ZERO);
        assertThat(names()).isEmpty();

        leads = true;
        after(Duration.ZERO);
        leads = false;
        after(Duration.ofDays(5));
        assertThat(names()).containsExactly("party-1-block-102");
        assertThat(backups.newest()).contains(START);
    }

    @Test
    void whatIsNotOursOrStillBeingMadeStays() throws IOException {
        for (String name : List.of("party-0-block-7", "photos", "party-1-block-8", "party-1-block-9")) {
            Files.createDirectories(stored.resolve(name).resolve("inside"));
        }
        Files.setLastModifiedTime(stored.resolve("party-1-block-8"), FileTime.from(START.minus(Duration.ofHours(25))));
        Files.setLastModifiedTime(stored.resolve("party-1-block-9"), FileTime.from(START.minus(Duration.ofHours(23))));

        after(Duration.ZERO);

        assertThat(names()).containsExactly("party-0-block-7", "party-1-block-101", "party-1-block-9", "photos");
    }

    @Test
    void aDamagedOneIsReportedAndDoesNotCount() throws IOException {
        after(Duration.ZERO);
        SnapshotDirectory first = SnapshotDirectory.open(stored.resolve("party-1-block-101"));
        for (String file : first.manifest().files()) {
            byte[] rows = Files.readAllBytes(first.path(file));
            rows[17] ^= 1;
            Files.write(first.path(file), rows);
        }

        after(Duration.ofDays(1));
        after(Duration.ofDays(1));
        after(Duration.ofDays(1));

        // It stays until somebody has looked at it, and two right ones are kept beside it.
        assertThat(names()).containsExactly("party-1-block-101", "party-1-block-103", "party-1-block-104");
        assertThat(backups.damage()).contains("party-1-block-101").contains("is damaged");
    }

    @Test
    void failingAttemptsLeaveNothingAndClearWhatACrashLeft() throws IOException {
        Path crashed = Files.createDirectory(stored.resolve("party-1-block-8"));
        Files.setLastModifiedTime(crashed, FileTime.from(START.minus(Duration.ofHours(25))));
        breaksOff = true;

        for (; block < 103; block++) {
            assertThatThrownBy(backups::step).hasMessageContaining("No space");
        }

        assertThat(names()).isEmpty();
    }

    @Test
    void aDamagedNewOneDisplacesNoGoodOne() throws IOException {
        after(Duration.ZERO);
        after(Duration.ofDays(1));
        losesFiles = true;

        after(Duration.ofDays(1));

        assertThat(backups.damage()).contains("party-1-block-103");
        assertThat(names()).contains("party-1-block-101", "party-1-block-102");
    }

    @Test
    void damagedOnesDoNotPileUp() throws IOException {
        for (int day = 0; day < 6; day++) {
            after(Duration.ofDays(1));
            SnapshotDirectory made = SnapshotDirectory.open(stored.resolve(names().getLast()));
            for (String file : made.manifest().files()) {
                Files.delete(made.path(file));
            }
        }

        assertThat(names()).containsExactly("party-1-block-104", "party-1-block-105", "party-1-block-106");
    }

    @Test
    void missingFilesAreDamageToo() throws IOException {
        after(Duration.ZERO);
        SnapshotDirectory first = SnapshotDirectory.open(stored.resolve("party-1-block-101"));
        for (String file : first.manifest().files()) {
            Files.delete(first.path(file));
        }

        after(Duration.ofDays(1));

        assertThat(backups.damage()).contains("party-1-block-101").contains("is missing");
    }

    /** Nobody could follow the chain from a block that is no longer on it. */
    @Test
    void aBlockThatIsReplacedMeanwhileIsSavedNoFurther() throws IOException {
        List<Boolean> cancelled = new ArrayList<>();
        Backups watched = new Backups(
                new BackupSettings(stored.toString(), Duration.ofDays(1), 2),
                SnapshotStore.at(stored.toString()),
                new Backups.Source(1, () -> Optional.of(view()), () -> leads, () -> true, (serving, target, stop) -> {
                    cancelled.add(stop.getAsBoolean());
                    chain = "other";
                    cancelled.add(stop.getAsBoolean());
                }),
                new MissingBackups("c1", shared, () -> running),
                () -> now,
                new Random(SEED));

        watched.step();

        assertThat(cancelled).containsExactly(false, true);
    }
}
