package org.morphogen.coordinator.upkeep.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestSnapshots;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.store.SnapshotStore;
import org.morphogen.coordinator.upkeep.backup.BackupFetch;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.SnapshotDirectory;

class OwnCopiesTest {
    private static final long MAINNET = 140_000_000_000L;

    private long stuckAt = -1;

    @TempDir
    private Path root;

    private Optional<String> nextBlockProblem = Optional.empty();
    private List<Bytes32> earlier = List.of();

    @Test
    void onlyWholeSnapshotsOfTheLostGenerationCount() throws IOException {
        SnapshotDirectory own = TestSnapshots.write(root, "own", 1);
        TestSnapshots.write(root, "unrelated", 2);
        assertThat(ways(Optional.empty(), Loss.ROWS, own))
                .extracting(WayBack::name)
                .containsExactly("its snapshot own");
        assertThat(ways(Optional.empty(), Loss.BLOCKS, own))
                .as("older than the rows that are there")
                .isEmpty();

        stuckAt = own.manifest().block().number();
        assertThat(ways(Optional.empty(), Loss.ROWS, own))
                .as("no further than the copy that is stuck")
                .isEmpty();
        stuckAt = -1;

        nextBlockProblem = Optional.of("It is pruned.");
        assertThat(ways(Optional.empty(), Loss.ROWS, own).getFirst().obstacle().orElseThrow())
                .contains("It is pruned.");

        Files.delete(own.path(own.manifest().tables().getFirst().chunk(0, 0).file()));
        assertThat(ways(Optional.empty(), Loss.ROWS, own)).isEmpty();
    }

    @Test
    void aCopyFromBeforeARenewalThatMayNotHaveServedComesAfterARejoin() throws IOException {
        SnapshotDirectory before = TestSnapshots.write(root, "before", 1);
        SnapshotDirectory renewed = TestSnapshots.write(root, "renewed", 2);
        TestSnapshots.write(root, "unrelated", 3);
        earlier = List.of(before.digest(), renewed.digest());
        Duration rejoin = WayBack.Source.OTHER_PARTY.time(MAINNET, 0);

        assertThat(ways(Optional.empty(), Loss.GENERATION, renewed))
                .extracting(WayBack::name, way -> way.time().compareTo(rejoin) >= 0)
                .containsExactlyInAnyOrder(tuple("its snapshot renewed", false), tuple("its snapshot before", true));
    }

    @Test
    void aCopyFromBeforeARenewalWaitsForHoursWhileARejoinFails() {
        WayBack before = new WayBack("before", Duration.ZERO, Optional.empty()).beforeRenewal(0);
        WayBack rejoin = new WayBack("rejoin", WayBack.Source.OTHER_PARTY.time(0, 0), Optional.empty());
        Attempts failed = Attempts.NONE.after("rejoin", Optional.of("It has restarted."), 0, 0);

        assertThat(failed.choose(List.of(before, rejoin), 0, Duration.ofHours(2).toNanos()))
                .contains(rejoin);
        assertThat(failed.choose(List.of(before, rejoin), 0, Duration.ofHours(3).toNanos()))
                .contains(before);
        assertThat(Attempts.NONE.choose(List.of(before, WayBack.closed("rejoin", "It is off.")), 0, 0))
                .contains(before);
    }

    @Test
    void aStoreThatCannotBeListedStillComesBeforeARejoin() throws IOException {
        SnapshotDirectory lost = TestSnapshots.write(Files.createDirectory(root.resolve("elsewhere")), "lost", 1);
        String missing = root.resolve("unmounted").toString();
        BackupFetch backups =
                new BackupFetch(missing, SnapshotStore.at(missing), "party-0-", new SnapshotLibrary(root));

        assertThat(ways(Optional.of(backups), Loss.ROWS, lost)).singleElement().satisfies(way -> {
            assertThat(way.obstacle().orElseThrow()).contains("backups.to");
            assertThat(way.time()).isLessThan(WayBack.Source.OTHER_PARTY.time(MAINNET, 0));
        });
    }

    @Test
    void aVerifiedSnapshotTakesThePlaceOfItsDamagedCopy() throws IOException {
        SnapshotDirectory own = TestSnapshots.write(root, "own", 1);
        Files.delete(own.path(own.manifest().tables().getFirst().chunk(0, 0).file()));

        SnapshotDirectory installed =
                folders().install(TestSnapshots.write(folders().downloadAlone("x"), "new", 1));

        assertThat(installed.folder()).isEqualTo(own.folder());
        installed.verify(SnapshotDirectory.Progress.SILENT);
    }

    @Test
    void tidyingSparesWhatIsNeededAndWhatAnAdministratorHasSaved() throws IOException {
        TestSnapshots.write(root, "mine", 1);
        SnapshotDirectory needed =
                folders().install(TestSnapshots.write(folders().downloadAlone("x"), "a", 2));
        var _ = folders().install(TestSnapshots.write(folders().downloadAlone("x"), "b", 3));

        folders().tidy(Set.of(needed.digest()));

        assertThat(MoreFiles.listFiles(root)).containsExactlyInAnyOrder(root.resolve("mine"), needed.folder());
    }

    private RecoveryFolders folders() {
        return new RecoveryFolders(new SnapshotLibrary(root), root.resolve(".recovery"));
    }

    private List<WayBack> ways(Optional<BackupFetch> backups, Loss loss, SnapshotDirectory first) {
        return new OwnCopies(folders(), backups, _ -> nextBlockProblem)
                        .list(new OwnCopies.Need(
                                loss, Optional.of(first.digest()), earlier, false, 100, stuckAt, 110, MAINNET))
                        .stream()
                        .map(Remedy::way)
                        .toList();
    }
}
