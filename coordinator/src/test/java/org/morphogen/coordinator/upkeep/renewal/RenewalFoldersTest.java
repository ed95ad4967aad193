package org.morphogen.coordinator.upkeep.renewal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.TestSnapshots;
import org.morphogen.hash.Bytes32;

class RenewalFoldersTest {
    @TempDir
    Path snapshots;

    @Test
    void aRetiredSnapshotStaysWhileItsRenewalIsDueAgain() throws IOException {
        for (int block : List.of(10, 20, 30)) {
            TestSnapshots.write(snapshots, "renewed-" + block, block);
        }
        RenewalFolders folders = new RenewalFolders(snapshots);

        folders.tidy(5, 30, 20, _ -> true);

        assertThat(folders.next(10)).doesNotExist();
        assertThat(folders.next(20)).exists();
        assertThat(folders.next(30)).exists();
    }

    @Test
    void onlyWhatARenewalMadeAndIsOverIsDeleted() throws IOException {
        Bytes32 retired = TestSnapshots.write(snapshots, "renewed-10", 1).digest();
        TestSnapshots.write(snapshots, "renewed-10.fetching", 1);
        TestSnapshots.write(snapshots, "renewed-10-0123abcd", 1);
        TestSnapshots.write(snapshots, "renewed-20", 2);
        TestSnapshots.write(snapshots, "renewed-20.fetching", 2);
        Bytes32 administrators = TestSnapshots.write(snapshots, "monday", 3).digest();
        for (String begun : List.of(
                ".saved-20", ".saved-30", "renewed-20.unfinished", "renewed-30.unfinished", "renewed-x", ".blocks-a")) {
            Files.createDirectories(snapshots.resolve(begun).resolve("inside"));
        }

        new RenewalFolders(snapshots)
                .tidy(20, 30, 30, snapshot -> List.of(retired, administrators).contains(snapshot.digest()));

        try (Stream<Path> left = Files.list(snapshots)) {
            assertThat(left.map(folder -> folder.getFileName().toString()))
                    .containsExactlyInAnyOrder(
                            "renewed-20",
                            "renewed-20.fetching",
                            "monday",
                            ".saved-30",
                            "renewed-30.unfinished",
                            "renewed-x",
                            ".blocks-a");
        }
    }
}
