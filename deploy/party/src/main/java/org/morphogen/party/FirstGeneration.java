package org.morphogen.party;

import java.io.IOException;
import java.nio.file.Files;
import java.util.UUID;
import org.morphogen.coordinator.admin.cli.admin.AdminClient;
import org.morphogen.protocol.v1.NodesRequest;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.PruneRequest;
import org.morphogen.protocol.v1.PublishRequest;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WorkFolder;

/** Does for the first snapshot what an administrator would: publishes it, and deletes it after a renewal. For one thread. */
final class FirstGeneration {
    private final PartyFolder folder;

    /** The leader starts one publication for an attempt, however often it is asked, and repeats its failure. */
    private final PublishRequest request = PublishRequest.newBuilder()
            .setSnapshot(PartyFolder.FIRST_SNAPSHOT)
            .setAttempt(UUID.randomUUID().toString())
            .build();

    FirstGeneration(PartyFolder folder) {
        this.folder = folder;
    }

    /** Takes the next step towards serving, without waiting for its end. Fails if the publication has. */
    void publish(PartyStatus status, AdminClient admin) throws IOException {
        if (status.getView().hasServing()) {
            folder.write(folder.read().afterPublishing());
        } else if (!status.hasStaged() && hasNode(admin)) {
            var _ = admin.askLeader(leader -> leader.publish(request).hasNext());
        }
    }

    private static boolean hasNode(AdminClient admin) {
        return admin.ask(party -> party.nodes(NodesRequest.getDefaultInstance())).getNodesList().stream()
                .anyMatch(node -> node.getAlive() && !node.getEngine().isEmpty());
    }

    /** A real prune would also delete the snapshots that the operator has saved. */
    void deleteIfUnused(AdminClient admin) throws IOException {
        if (Files.exists(folder.firstSnapshot())
                && admin
                        .ask(party -> party.prune(
                                PruneRequest.newBuilder().setDryRun(true).build()))
                        .getSnapshotsList()
                        .stream()
                        .anyMatch(unused -> unused.getSnapshot().equals(PartyFolder.FIRST_SNAPSHOT))) {
            WorkFolder.remove(folder.scratch());
            DurableFile.move(folder.firstSnapshot(), folder.scratch());
            WorkFolder.remove(folder.scratch());
        }
    }
}
