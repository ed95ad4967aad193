package org.morphogen.party;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.SpareCopy;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.ManifestCodec;

/** Mends a flipped bit in a snapshot's manifest from the node's copy. Without the manifest, the party would have to rejoin. */
final class ManifestRepair {
    private ManifestRepair() {}

    /** Returns the files that it has rewritten. Call it while no server runs. */
    static List<Path> run(PartyFolder folder) throws IOException {
        List<Path> manifests = PartyFolder.list(folder.snapshots()).stream()
                .map(snapshot -> snapshot.resolve(Manifest.FILE))
                .toList();
        List<Path> repaired = new ArrayList<>();
        for (Path generation : PartyFolder.list(folder.node().resolve("generations"))) {
            byte[] copy = read(generation.resolve(Manifest.FILE));
            String assignment = new String(read(generation.resolve("held.json")), StandardCharsets.ISO_8859_1);
            boolean isSound = assignment.contains(
                    HexFormat.of().formatHex(ManifestCodec.digest(copy).bytes()));
            if (isSound && manifests.stream().noneMatch(file -> Arrays.equals(read(file), copy))) {
                for (Path file : manifests) {
                    if (SpareCopy.differInOneByte(read(file), copy)) {
                        DurableFile.write(file, copy);
                        repaired.add(file);
                    }
                }
            }
        }
        return repaired;
    }

    private static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException _) {
            return new byte[0];
        }
    }
}
