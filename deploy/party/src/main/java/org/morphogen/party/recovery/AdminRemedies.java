package org.morphogen.party.recovery;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.coordinator.admin.cli.admin.AdminClient;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.machines.Machines;
import org.morphogen.party.status.PartyProgress;
import org.morphogen.protocol.v1.AbandonRequest;
import org.morphogen.protocol.v1.AdoptRequest;
import org.morphogen.protocol.v1.Fallback;
import org.morphogen.protocol.v1.GenerationInfo;
import org.morphogen.protocol.v1.GenerationsRequest;
import org.morphogen.protocol.v1.ListFallbacksRequest;
import org.morphogen.protocol.v1.NodeInfo;
import org.morphogen.protocol.v1.NodesRequest;
import org.morphogen.protocol.v1.PublishRequest;

/** Gives the commands that an administrator would. */
record AdminRemedies(Machines machines, ManifestRepair manifests, PartyProgress progress)
        implements Healing.LocalRemedies {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SEARCH_TIMEOUT = Duration.ofMinutes(10);
    private static final Set<NodeInfo.State> LOADED = Set.of(
            NodeInfo.State.EMPTY,
            NodeInfo.State.READY,
            NodeInfo.State.DEGRADED,
            NodeInfo.State.DRAINING,
            NodeInfo.State.DRAINED);

    @Override
    public boolean hasNodeLoaded() {
        return isNodeIn(LOADED);
    }

    boolean isNodeReady() {
        return isNodeIn(Set.of(NodeInfo.State.READY));
    }

    List<Fallback> fallbacks() {
        return machines.client(SEARCH_TIMEOUT)
                .ask(party -> party.listFallbacks(ListFallbacksRequest.getDefaultInstance()))
                .getFallbacksList();
    }

    /** Returns false if the coordinator could not say which snapshots it serves, or a file could not be written. */
    boolean repairManifests() {
        try {
            for (GenerationInfo generation : admin().ask(
                            party -> party.generations(GenerationsRequest.getDefaultInstance()))
                    .getGenerationsList()) {
                if (generation.getState() == GenerationInfo.State.SERVING) {
                    manifests.repair(
                            generation.getSnapshot(), DeltaCodec.snapshotDigest(generation.getSnapshotDigest()));
                }
            }
            return true;
        } catch (IOException e) {
            warnOfManifest(e);
            return false;
        } catch (MorphogenException _) {
            return false;
        }
    }

    Optional<String> nodeFault() {
        return nodes().filter(node ->
                        node.getNodeId().equals(machines.nodeId()) && node.getState() == NodeInfo.State.DEGRADED)
                .map(NodeInfo::getFault)
                .filter(fault -> !fault.isEmpty())
                .findFirst();
    }

    /** No remedy may begin while a member's node is merely away. */
    private boolean isNodeIn(Set<NodeInfo.State> states) {
        return machines.areAllNodes(nodes().filter(node ->
                        states.contains(node.getState()) && node.getFault().isEmpty())
                .map(NodeInfo::getNodeId)
                .collect(Collectors.toSet()));
    }

    private Stream<NodeInfo> nodes() {
        try {
            return admin().ask(party -> party.nodes(NodesRequest.getDefaultInstance())).getNodesList().stream();
        } catch (MorphogenException _) {
            return Stream.empty();
        }
    }

    @Override
    public void adopt() {
        try {
            manifests.repairWithoutRecords();
        } catch (IOException e) {
            warnOfManifest(e);
        }
        var _ = admin().askLeader(leader -> leader.adopt(AdoptRequest.getDefaultInstance()));
        progress.say("ZooKeeper's records have been rebuilt from the node.");
    }

    @Override
    public void reload(String snapshot) {
        PublishRequest request = PublishRequest.newBuilder()
                .setSnapshot(snapshot)
                .setAgain(true)
                .setPause(true)
                .build();
        var _ = admin().askLeader(leader -> leader.publish(request).hasNext());
        progress.say("Loading the party's snapshot '" + snapshot + "'.");
    }

    /** Publishes a verified snapshot, also if the nodes hold generations that could not be adopted. */
    void recover(String snapshot) {
        for (GenerationInfo generation : admin().ask(
                        party -> party.generations(GenerationsRequest.getDefaultInstance()))
                .getGenerationsList()) {
            if (generation.getState() == GenerationInfo.State.UNRECORDED) {
                var _ = admin().askLeader(leader -> leader.abandon(AbandonRequest.newBuilder()
                        .setGeneration(generation.getGeneration())
                        .build()));
            }
        }
        reload(snapshot);
    }

    /** Another remedy may still succeed, so healing goes on. */
    private void warnOfManifest(IOException failure) {
        progress.warnOnce("A manifest cannot be restored: " + failure + ".");
    }

    private AdminClient admin() {
        return machines.client(CALL_TIMEOUT);
    }
}
