package org.morphogen.party.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownDiskTest {

    private static final Path ROOT = Path.of("/");
    private static final Path DISK = Path.of("/mnt/big");

    @TempDir
    private Path notes;

    private boolean isMounted = true;

    @Test
    void aDiskThatIsLateIsRefusedUntilItOrAnotherIsMounted() throws IOException {
        disk().remember();
        isMounted = false;
        assertThatThrownBy(disk()::requireMounted).hasMessageContaining("no longer mounted at /mnt/big");
        isMounted = true;
        disk().requireMounted();
    }

    @Test
    void deletingTheNoteLetsAPartyBeSetUpWithoutTheDisk() throws IOException {
        disk().remember();
        isMounted = false;
        Files.delete(PartyFolder.list(notes).getFirst());
        disk().requireMounted();
    }

    @Test
    void aPartyThatHasMovedToTheRootDiskLeavesNoNote() throws IOException {
        disk().remember();
        isMounted = false;
        disk().remember();
        assertThat(notes).isEmptyDirectory();
    }

    @Test
    void aMissingFolderIsOnTheDiskOfItsNearestAncestor() throws IOException {
        Path mountPoint = KnownDisk.mountPoint(notes);
        assertThat(notes.toRealPath()).startsWith(mountPoint);
        assertThat(KnownDisk.mountPoint(notes.resolve("a/b"))).isEqualTo(mountPoint);
    }

    @Test
    void aTemporaryFolderIsNotRemembered() {
        assertThat(KnownDisk.of(new PartyFolder(Path.of(System.getProperty("java.io.tmpdir"), "party"))))
                .isEmpty();
    }

    private KnownDisk disk() {
        return new KnownDisk(DISK.resolve("party"), notes, path -> isMounted && path.startsWith(DISK) ? DISK : ROOT);
    }
}
