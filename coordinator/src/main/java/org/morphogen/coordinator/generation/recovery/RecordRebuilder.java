package org.morphogen.coordinator.generation.recovery;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.cluster.placement.SizedChunk;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.generation.records.EpochRecord;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.coordinator.generation.records.GenerationState;
import org.morphogen.coordinator.generation.records.KeptRows;
import org.morphogen.coordinator.generation.records.RebuiltRecords;
import org.morphogen.coordinator.generation.records.ServingRecord;
import org.morphogen.coordinator.generation.records.WindowRecord;
import org.morphogen.coordinator.generation.view.ViewBuilder;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.InventoryItem;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.server.cluster.ClusterId;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.SnapshotDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds a party's records in ZooKeeper from what its nodes hold, so that ZooKeeper needs no backup.
 *
 * @param library the snapshots on this coordinator's disk, from which the generations were made
 * @param windowEpochs number of epochs that clients can query, head included
 */
public record RecordRebuilder(SnapshotLibrary library, int windowEpochs) {
    private static final Logger LOG = LoggerFactory.getLogger(RecordRebuilder.class);

    /** A generation of which the nodes together hold all chunks, with the epochs that they can answer. */
    private record Whole(GenerationRecord record, HeldShards shards, List<Epoch> window) {
        long block() {
            return window.getLast().block().number();
        }
    }

    /**
     * Returns new records for ZooKeeper that agree with what the nodes hold.
     *
     * @param lastView the party's last cluster view, if it is known
     * @throws MorphogenException UNAVAILABLE when the nodes that answer hold no complete generation; REQUEST_INVALID
     *     when they belong to several clusters
     */
    public RebuiltRecords records(List<NodeHoldings> nodes, Optional<ClusterView> lastView) {
        ClusterId cluster = cluster(nodes, lastView);
        List<NodeHoldings> own = nodes.stream()
                .filter(node -> node.holds().getClusterId().equals(cluster.hex()))
                .toList();
        Optional<ClusterView> view = lastView.filter(last -> last.getClusterId().equals(cluster.hex()));
        SortedMap<Long, Map<NodeHoldings, InventoryItem>> held = byGeneration(own);
        List<Whole> whole = held.entrySet().stream()
                .flatMap(one -> whole(one.getKey(), one.getValue(), view).stream())
                .toList();
        Whole served = whole.stream()
                .max(Comparator.comparingLong(Whole::block)
                        .thenComparingLong(one -> one.record().generation()))
                .orElseThrow(() -> incomplete(own));
        // Generations that clients no longer query get no record. With a record, they would be retired after the grace
        // period and deleted from the nodes; without one, only an administrator can delete them.
        List<Whole> kept = whole.stream()
                .filter(one -> one.equals(served) || isAnswered(one, served, view))
                .toList();
        return new RebuiltRecords(
                cluster,
                kept.stream().map(Whole::record).toList(),
                kept.stream().map(one -> one.shards().assignment()).toList(),
                Optional.of(new ServingRecord(served.record().generation(), epochs(served), "")),
                kept.stream()
                        .filter(one -> !one.equals(served))
                        .map(one -> new WindowRecord(one.record().generation(), epochs(one), ""))
                        .toList(),
                held.lastKey(),
                own.stream().map(NodeHoldings::nodeId).toList());
    }

    /**
     * Returns records in which nothing is served, for nodes that hold no whole generation. What they have is kept, and the
     * party returns to the last view's generation if its missing rows turn up.
     */
    public RebuiltRecords givenUp(ClusterId own, Map<String, NodeStatus> nodes, Optional<ClusterView> lastView) {
        List<NodeStatus> holding = nodes.values().stream()
                .filter(node -> rowsOf(node).findAny().isPresent()
                        && !node.getClusterId().isEmpty())
                .toList();
        ClusterId cluster = Stream.concat(
                        holding.stream().map(NodeStatus::getClusterId),
                        lastView.map(ClusterView::getClusterId).stream())
                .filter(id -> !id.isEmpty())
                .findFirst()
                .map(ClusterId::new)
                .orElse(own);
        NavigableMap<Long, GenerationRecord> records = new TreeMap<>();
        holding.stream()
                .filter(node -> node.getClusterId().equals(cluster.hex()))
                .flatMap(RecordRebuilder::rowsOf)
                .sorted(Comparator.comparingLong(held -> held.getHead().getBlockNumber()))
                .forEach(held -> records.put(
                        held.getGeneration(),
                        retired(held.getGeneration(), DeltaCodec.snapshotDigest(held.getSnapshotDigest()))
                                .keeping(KeptRows.until(held.getHead().getBlockNumber()))));
        lastView.filter(view -> view.hasServing() && view.getClusterId().equals(cluster.hex()))
                .map(ClusterView::getServing)
                .ifPresent(last -> records.compute(last.getGeneration(), (_, held) -> awaited(last, held)));
        return new RebuiltRecords(
                cluster,
                List.copyOf(records.values()),
                List.of(),
                Optional.empty(),
                List.of(),
                records.isEmpty() ? 0 : records.lastKey(),
                List.copyOf(nodes.keySet()));
    }

    /** Of rows that an earlier release has set aside, only the number is known. */
    private static Stream<GenerationStatus> rowsOf(NodeStatus node) {
        return Stream.concat(node.getGenerationsList().stream(), node.getSetAsideList().stream())
                .filter(rows -> !rows.getSnapshotDigest().isEmpty());
    }

    /** The view names the generation's first snapshot, but a party that has joined or restored began with a saved one. */
    private Bytes32 publishedDigest(ServedGeneration last) {
        Bytes32 first = DeltaCodec.snapshotDigest(last.getSnapshotDigest());
        return library.all().stream()
                .filter(snapshot -> snapshot.manifest()
                        .saved()
                        .map(saved -> saved.first())
                        .orElse(snapshot.digest())
                        .equals(first))
                .min(Comparator.comparingLong(
                        snapshot -> snapshot.manifest().block().number()))
                .map(SnapshotDirectory::digest)
                .orElse(first);
    }

    private GenerationRecord awaited(ServedGeneration last, @Nullable GenerationRecord held) {
        GenerationRecord record = held != null ? held : retired(last.getGeneration(), publishedDigest(last));
        long block = last.getHead().getBlockNumber();
        List<EpochRecord> window = last.getWindowList().stream()
                .map(epoch -> EpochRecord.of(DeltaCodec.read(epoch)))
                .toList();
        return record.keeping(
                library.has(record.digest())
                        ? new KeptRows(block, Optional.of(ViewBuilder.assignment(last)), window, true, false)
                        : KeptRows.until(block));
    }

    private GenerationRecord retired(long generation, Bytes32 digest) {
        return library.has(digest)
                ? GenerationRecord.of(generation, GenerationState.RETIRED, library.find(digest), "")
                : GenerationRecord.unknown(generation, GenerationState.RETIRED, digest, "");
    }

    /**
     * Whether clients may still query an earlier generation: its head is less than a window behind that of the served
     * generation, or the last cluster view lists it.
     */
    private boolean isAnswered(Whole one, Whole served, Optional<ClusterView> view) {
        long generation = one.record().generation();
        return generation < served.record().generation()
                && (served.block() - one.block() < windowEpochs
                        || viewed(generation, view).isPresent());
    }

    /**
     * Returns the cluster whose records are rebuilt: that of the last cluster view if some node holds rows of it,
     * otherwise the only cluster whose rows the nodes hold.
     */
    private static ClusterId cluster(List<NodeHoldings> nodes, Optional<ClusterView> lastView) {
        Map<String, List<String>> clusters = nodes.stream()
                .filter(node -> node.holds().getGenerationsCount() > 0
                        && !node.holds().getClusterId().isEmpty())
                .collect(Collectors.groupingBy(
                        node -> node.holds().getClusterId(),
                        TreeMap::new,
                        Collectors.mapping(NodeHoldings::nodeId, Collectors.toList())));
        Optional<String> known = lastView.map(ClusterView::getClusterId).filter(clusters::containsKey);
        if (known.isPresent()) {
            return new ClusterId(known.get());
        }
        if (clusters.isEmpty()) {
            throw incomplete(nodes);
        }
        if (clusters.size() > 1) {
            throw FailureReason.REQUEST_INVALID.because("The nodes that answer hold rows of several clusters: "
                    + clusters + ". Stop those that are not this party's, and try again.");
        }
        return new ClusterId(clusters.keySet().iterator().next());
    }

    private static SortedMap<Long, Map<NodeHoldings, InventoryItem>> byGeneration(List<NodeHoldings> nodes) {
        SortedMap<Long, Map<NodeHoldings, InventoryItem>> all = new TreeMap<>();
        nodes.forEach(node -> node.holds()
                .getGenerationsList()
                .forEach(item -> all.computeIfAbsent(item.getGeneration(), _ -> new LinkedHashMap<>())
                        .put(node, item)));
        return all;
    }

    private Optional<Whole> whole(long generation, Map<NodeHoldings, InventoryItem> items, Optional<ClusterView> view) {
        InventoryItem any = items.values().iterator().next();
        Optional<SnapshotDirectory> known = snapshot(generation, any);
        if (known.isEmpty()) {
            return Optional.empty();
        }
        SnapshotDirectory snapshot = known.get();
        HeldShards shards = new HeldShards(generation, items, viewed(generation, view));
        List<ChunkId> chunks =
                SizedChunk.of(snapshot.manifest()).stream().map(SizedChunk::id).toList();
        List<Epoch> window = shards.window(windowEpochs);
        return shards.hasAll(chunks) && !window.isEmpty()
                ? Optional.of(new Whole(record(generation, snapshot, any), shards, window))
                : Optional.empty();
    }

    private Optional<SnapshotDirectory> snapshot(long generation, InventoryItem item) {
        try {
            return Optional.of(library.find(DeltaCodec.snapshotDigest(item.getSnapshotDigest())));
        } catch (MorphogenException e) {
            LOG.warn("Generation {} cannot be adopted. {}", generation, e.explain());
            return Optional.empty();
        }
    }

    private static GenerationRecord record(long generation, SnapshotDirectory snapshot, InventoryItem item) {
        return new GenerationRecord(
                generation,
                GenerationState.SERVING,
                String.valueOf(snapshot.folder().getFileName()),
                snapshot.digest(),
                EpochRecord.of(DeltaCodec.read(item.getBaseEpoch())),
                EpochRecord.before(snapshot),
                "",
                "",
                Optional.empty(),
                Optional.empty());
    }

    private static Optional<ServedGeneration> viewed(long generation, Optional<ClusterView> view) {
        return view.stream()
                .flatMap(last -> Stream.concat(Stream.of(last.getServing()), last.getEarlierList().stream()))
                .filter(one -> one.getGeneration() == generation)
                .findFirst();
    }

    private static List<EpochRecord> epochs(Whole one) {
        return one.window().stream().map(EpochRecord::of).toList();
    }

    private static MorphogenException incomplete(List<NodeHoldings> nodes) {
        List<String> answered = nodes.stream().map(NodeHoldings::nodeId).toList();
        return FailureReason.UNAVAILABLE.because("The nodes that answer " + answered
                + " do not hold a whole generation. Start the party's other nodes, and try again once all have loaded"
                + " their rows.");
    }
}
