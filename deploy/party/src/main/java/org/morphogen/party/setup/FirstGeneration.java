package org.morphogen.party.setup;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.morphogen.coordinator.admin.cli.admin.AdminClient;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.PruneRequest;
import org.morphogen.protocol.v1.PrunedSnapshot;
import org.morphogen.protocol.v1.PublishRequest;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WorkFolder;

/** Does for the first snapshot what an administrator would: publishes it, and deletes it after a renewal. For one thread. */
public final class FirstGeneration {
    /** The snapshots that the party has made for itself: the first, and those that members of 0.8.0 have recovered from. */
    private static final Pattern OWN = Pattern.compile(PartyFolder.FIRST_SNAPSHOT + "(-[0-9a-f-]{36})?");

    private final PartyFolder folder;
    private final Predicate<Set<String>> mayPublish;

    /** The leader starts one publication for an attempt, however often it is asked, and repeats its failure. */
    private final PublishRequest request = PublishRequest.newBuilder()
            .setSnapshot(PartyFolder.FIRST_SNAPSHOT)
            .setAttempt(UUID.randomUUID().toString())
            .build();

    /** @param mayPublish is given the ids of the nodes that are ready */
    public FirstGeneration(PartyFolder folder, Predicate<Set<String>> mayPublish) {
        this.mayPublish = mayPublish;
        this.folder = folder;
    }

    /** Takes the next step towards serving, without waiting for its end. Fails if the publication has. */
    public void publish(PartyStatus status, List<NodeInfo> nodes, AdminClient admin) throws IOException {
        if (status.getView().hasServing()) {
            folder.write(folder.read().afterPublishing());
        } else if (!status.hasStaged() && mayPublish.test(ready(nodes))) {
            var _ = admin.askLeader(leader -> leader.publish(request).hasNext());
        }
    }

    private static Set<String> ready(List<NodeInfo> nodes) {
        return nodes.stream()
                .filter(node -> node.getAlive() && !node.getEngine().isEmpty())
                .map(NodeInfo::getNodeId)
                .collect(Collectors.toSet());
    }

    /** A real prune would also delete the snapshots that the operator has saved. */
    public void deleteIfUnused(AdminClient admin) throws IOException {
        List<String> own = PartyFolder.list(folder.snapshots()).stream()
                .map(snapshot -> String.valueOf(snapshot.getFileName()))
                .filter(OWN.asMatchPredicate())
                .toList();
        if (own.isEmpty()) {
            return;
        }
        PruneRequest dryRun = PruneRequest.newBuilder().setDryRun(true).build();
        for (PrunedSnapshot unused : admin.ask(party -> party.prune(dryRun)).getSnapshotsList()) {
            if (own.contains(unused.getSnapshot())) {
                WorkFolder.remove(folder.scratch());
                DurableFile.move(folder.snapshots().resolve(unused.getSnapshot()), folder.scratch());
                WorkFolder.remove(folder.scratch());
            }
        }
    }
}
