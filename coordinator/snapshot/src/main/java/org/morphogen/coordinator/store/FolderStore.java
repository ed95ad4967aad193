package org.morphogen.coordinator.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.Manifest;

/** Keeps snapshots in a folder, such as one of another machine that is mounted here. */
record FolderStore(Path folder) implements SnapshotStore {
    @Override
    public Optional<String> absence() {
        return Files.isDirectory(folder)
                ? Optional.empty()
                : Optional.of("The folder " + folder + " does not exist. Check that its disk is mounted; if it is,"
                        + " create the folder.");
    }

    @Override
    public List<Stored> list(String beginning) throws IOException {
        List<Stored> stored = new ArrayList<>();
        try (Stream<Path> all = Files.list(folder)) {
            for (Path snapshot : all.filter(
                            path -> String.valueOf(path.getFileName()).startsWith(beginning))
                    .filter(Files::isDirectory)
                    .toList()) {
                Path manifest = snapshot.resolve(Manifest.FILE);
                boolean whole = Files.exists(manifest);
                stored.add(new Stored(
                        String.valueOf(snapshot.getFileName()),
                        whole,
                        Files.getLastModifiedTime(whole ? manifest : snapshot).toInstant()));
            }
        }
        return stored;
    }

    @Override
    public void put(String snapshot, String file, Path content) throws IOException {
        // The folder itself is not created: where it is missing, the other machine's disk is not mounted.
        Path target = folder.toRealPath().resolve(snapshot).resolve(file);
        DurableFile.createFolders(target.resolveSibling(".").normalize());
        DurableFile.copy(content, target);
    }

    @Override
    public InputStream open(String snapshot, String file, long from) throws IOException {
        InputStream in = Files.newInputStream(folder.resolve(snapshot).resolve(file));
        in.skipNBytes(from);
        return in;
    }

    @Override
    public void delete(String snapshot) throws IOException {
        DurableFile.delete(folder.resolve(snapshot).resolve(Manifest.FILE));
        WorkFolder.remove(folder.resolve(snapshot));
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
