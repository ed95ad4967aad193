package org.morphogen.coordinator.building;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

class OutputFolderTest {
    @TempDir
    Path folder;

    @Test
    void appearsWholeAtTheEnd() throws IOException {
        Path target = folder.resolve("deep/er/snapshot");
        try (OutputFolder output = OutputFolder.begin(target, "plan")) {
            Files.writeString(output.snapshot().resolve("file"), "x");
            assertThat(target).doesNotExist();
            output.publish();
        }
        assertThat(target.resolve("file")).hasContent("x");
        assertThat(Plans.names(folder.resolve("deep/er"))).containsExactly("snapshot");
    }

    /** A snapshot gets the default permissions, so that other users can read it. */
    @Test
    void hasThePermissionsOfAnyNewFolder() throws IOException {
        Path target = folder.resolve("snapshot");
        try (OutputFolder output = OutputFolder.begin(target, "plan")) {
            output.publish();
        }
        Path plain = Files.createDirectory(folder.resolve("plain"));
        assertThat(Files.getPosixFilePermissions(target)).isEqualTo(Files.getPosixFilePermissions(plain));
    }

    @Test
    void leavesNothingWithoutPublishing() throws IOException {
        try (OutputFolder output = OutputFolder.begin(folder.resolve("snapshot"), "plan")) {
            Files.createDirectories(output.snapshot().resolve("a/b"));
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void goesOnFromAFinishedStepOfTheSamePlan() throws IOException {
        Path target = folder.resolve("snapshot");
        try (OutputFolder output = OutputFolder.begin(target, "plan")) {
            Files.writeString(output.work().resolve("file"), "x");
            output.journal().done("step", 5);
        }
        assertThat(Plans.names(folder)).containsExactly("snapshot.unfinished");
        try (OutputFolder output = OutputFolder.begin(target, "plan")) {
            assertThat(output.journal().find("step", Integer.class)).contains(5);
            assertThat(output.work().resolve("file")).hasContent("x");
        }
        try (OutputFolder output = OutputFolder.begin(target, "other plan")) {
            assertThat(output.journal().find("step", Integer.class)).isEmpty();
            assertThat(output.work()).isEmptyDirectory();
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void beginsAgainAfterAKillDuringItsRemoval() throws IOException {
        Path unfinished = Files.createDirectory(folder.resolve("snapshot.unfinished"));
        Files.writeString(unfinished.resolve("plan"), "plan");

        try (OutputFolder output = OutputFolder.begin(folder.resolve("snapshot"), "plan")) {
            assertThat(output.work()).isEmptyDirectory();
            assertThat(output.snapshot()).isEmptyDirectory();
        }
    }

    @Test
    void uselessStepsAreRemoved() throws IOException {
        try (OutputFolder output = OutputFolder.begin(folder.resolve("snapshot"), "plan")) {
            output.journal().done("step", 5);
            output.discard();
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aLinkToNowhereIsRefusedBeforeTheWork() throws IOException {
        Path target = folder.resolve("snapshot");
        Files.createSymbolicLink(target, folder.resolve("nowhere"));

        assertThatThrownBy(() -> OutputFolder.begin(target, "plan"))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(FailureReason.SETTINGS_INVALID));
    }

    @Test
    void secondBuildOfTheSameFolderIsRefusedWhileTheFirstRuns() throws IOException {
        Path target = folder.resolve("snapshot");
        try (OutputFolder first = OutputFolder.begin(target, "plan")) {
            assertThatThrownBy(() -> OutputFolder.begin(target, "plan"))
                    .isInstanceOfSatisfying(
                            MorphogenException.class,
                            failure -> assertThat(failure.reason()).isEqualTo(FailureReason.CHANGE_IN_PROGRESS));
            assertThat(first.snapshot()).exists();
            first.publish();
        }
        assertThat(target).exists();
    }
}
