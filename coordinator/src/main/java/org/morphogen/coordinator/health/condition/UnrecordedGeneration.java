package org.morphogen.coordinator.health.condition;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.ServedGeneration;

/**
 * A generation of which ZooKeeper has no record, although nodes hold it, or the party served it last.
 *
 * @param snapshot digest of the generation's snapshot
 * @param base epoch of the snapshot; the default message if only nodes know the generation
 * @param nodes ids of the running nodes that hold the generation; none if only the last view lists it
 */
public record UnrecordedGeneration(long generation, ByteString snapshot, EpochBinding base, List<String> nodes) {
    public UnrecordedGeneration {
        nodes = List.copyOf(nodes);
    }

    /**
     * Returns the party's generations without a record, oldest first. While the records are in doubt, these include
     * the generations of the last view, and those that nodes hold under another cluster's id: that cluster may be the
     * party's own.
     */
    public static List<UnrecordedGeneration> of(ObservedParty party) {
        boolean inDoubt = party.recordsContradiction().isPresent();
        Map<Key, UnrecordedGeneration> found = new LinkedHashMap<>();
        Stream.concat(inDoubt ? viewed(party) : Stream.empty(), held(party, inDoubt))
                .forEach(one ->
                        found.merge(new Key(one.generation(), one.snapshot()), one, UnrecordedGeneration::withNodesOf));
        return found.values().stream()
                .sorted(Comparator.comparingLong(UnrecordedGeneration::generation))
                .toList();
    }

    private record Key(long generation, ByteString snapshot) {}

    private static Stream<UnrecordedGeneration> viewed(ObservedParty party) {
        return party.lastView().stream()
                .filter(ClusterView::hasServing)
                .flatMap(view -> Stream.concat(Stream.of(view.getServing()), view.getEarlierList().stream())
                        .filter(served -> !isRecorded(party, view.getClusterId(), served.getGeneration())))
                .map(UnrecordedGeneration::of);
    }

    private static UnrecordedGeneration of(ServedGeneration served) {
        return new UnrecordedGeneration(
                served.getGeneration(), served.getSnapshotDigest(), served.getBaseEpoch(), List.of());
    }

    private static Stream<UnrecordedGeneration> held(ObservedParty party, boolean ofAllClusters) {
        return party.nodes().values().stream()
                .sorted(NodeObservation.BY_ID)
                .filter(node -> ofAllClusters
                        || party.records()
                                .filter(records ->
                                        node.mayServe(records.cluster().clusterId()))
                                .isPresent())
                .flatMap(node -> node.status().stream()
                        .flatMap(status -> status.getGenerationsList().stream()
                                .filter(held -> !isRecorded(party, status.getClusterId(), held.getGeneration()))
                                .map(held -> of(held, status.getNodeId()))));
    }

    private static UnrecordedGeneration of(GenerationStatus held, String node) {
        return new UnrecordedGeneration(
                held.getGeneration(), held.getSnapshotDigest(), EpochBinding.getDefaultInstance(), List.of(node));
    }

    private static boolean isRecorded(ObservedParty party, String cluster, long generation) {
        return party.records()
                .filter(records ->
                        (cluster.isEmpty() || cluster.equals(records.cluster().id()))
                                && records.generations().contains(generation))
                .isPresent();
    }

    private UnrecordedGeneration withNodesOf(UnrecordedGeneration same) {
        return new UnrecordedGeneration(
                generation,
                snapshot,
                base,
                Stream.concat(nodes.stream(), same.nodes().stream()).toList());
    }
}
