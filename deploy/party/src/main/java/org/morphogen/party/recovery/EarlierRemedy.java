package org.morphogen.party.recovery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.morphogen.coordinator.upkeep.recovery.RecoveryFolders;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WorkFolder;

/** Takes over the files of a remedy that a release up to 0.8.0 has begun in a party's folder. */
public final class EarlierRemedy {
    private EarlierRemedy() {}

    /** Hands its verified snapshot to the leader. That may be the party's only state, and has taken hours to fetch. */
    public static void migrate(PartyFolder folder) throws IOException {
        Path verified = folder.root().resolve("rejoined");
        if (Files.exists(verified)) {
            DurableFile.move(verified, folder.snapshots().resolve(RecoveryFolders.PREFIX + UUID.randomUUID()));
        }
    }

    /** Deletes the rest, once the party serves. */
    static void removeLeftovers(PartyFolder folder) throws IOException {
        for (String name : List.of("unverified", "snapshots/.set-aside", "recovering", "node-stamp")) {
            WorkFolder.remove(folder.root().resolve(name));
        }
    }
}
