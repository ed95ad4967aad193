package org.morphogen.party.settings;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.disk.DurableFile;

/**
 * Remembers outside a party's folder on which disk that lies, so that no new party is set up where the disk is only late.
 *
 * @param notes the folder with one note for each party's folder
 * @param mountPoints tells where the disk of a path is mounted
 */
public record KnownDisk(Path folder, Path notes, UnaryOperator<Path> mountPoints) {

    /** Uses the state directory of the service, or else of the user. A temporary folder is not meant to last. */
    public static Optional<KnownDisk> of(PartyFolder party) {
        Map<String, String> environment = System.getenv();
        Path user = Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")), ".local/state");
        String state = environment.getOrDefault(
                "STATE_DIRECTORY", environment.getOrDefault("XDG_STATE_HOME", user.toString()) + "/morphogen");
        Path notes = Path.of(state.replaceFirst(":.*", ""), "party-disks").toAbsolutePath();
        return Optional.of(new KnownDisk(party.root(), notes, KnownDisk::mountPoint))
                .filter(_ -> !party.root().startsWith(System.getProperty("java.io.tmpdir")));
    }

    /** Fails with STORAGE_FAILED if the folder was on a disk that is not mounted now. An empty disk in its place will do. */
    public void requireMounted() {
        String known;
        try {
            known = Files.readString(note());
        } catch (IOException _) {
            return;
        }
        if (!known.equals(mountPoints.apply(folder).toString())) {
            throw FailureReason.STORAGE_FAILED
                    .because(folder + " has had a party, on a disk that is no longer mounted at " + known + ".")
                    .advising("Mount it, and rerun the command. To set up a party there without that disk, delete "
                            + note() + ".");
        }
    }

    /** Needs no note for the root disk or for that of the notes, which are never missing while a note can be read. */
    public void remember() throws IOException {
        Path disk = mountPoints.apply(folder);
        if (disk.getNameCount() > 0 && !disk.equals(mountPoints.apply(notes))) {
            Files.createDirectories(notes);
            DurableFile.write(note(), disk.toString().getBytes(StandardCharsets.UTF_8));
        } else if (Files.exists(note())) {
            Files.delete(note());
        }
    }

    private Path note() {
        return notes.resolve(Hashing.sha256()
                .hashString(folder.toString(), StandardCharsets.UTF_8)
                .toString());
    }

    /** Returns the highest folder on the device of a path, or of its nearest ancestor that exists. */
    static Path mountPoint(Path path) {
        Path parent = path.getParent();
        try {
            Path real = path.toRealPath();
            Path above = real.getParent();
            return above != null && Files.getAttribute(above, "unix:dev").equals(Files.getAttribute(real, "unix:dev"))
                    ? mountPoint(above)
                    : real;
        } catch (IOException _) {
            return parent == null ? path : mountPoint(parent);
        }
    }
}
