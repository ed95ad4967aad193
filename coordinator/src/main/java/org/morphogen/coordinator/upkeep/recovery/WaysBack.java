package org.morphogen.coordinator.upkeep.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.morphogen.coordinator.cluster.membership.NodeFaults;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.following.stall.StallReason;
import org.morphogen.coordinator.generation.records.WindowRecord;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;

/**
 * Lists what can replace lost rows.
 *
 * @param lastView returns the last view that a leader has written, which outlasts ZooKeeper's records
 * @param staged returns the window of the generation that is being published
 * @param newestBlock returns the newest block of the execution client, if that is known
 */
public record WaysBack(
        OwnCopies own,
        Rejoin rejoin,
        Supplier<Optional<ClusterView>> lastView,
        Supplier<Optional<WindowRecord>> staged,
        Supplier<OptionalLong> newestBlock,
        IntSupplier replicas) {

    /** Returns nothing if nothing is lost after all. May take minutes. */
    List<Remedy> list(Loss loss, Situation now) throws InterruptedException {
        if (loss == Loss.BLOCKS && !rejoin.chain().isBeyondHistory(now.head())) {
            return List.of();
        }
        if (loss == Loss.RECORDS && now.members().isEmpty()) {
            return List.of(
                    Remedy.blocked(
                            WayBack.closed(
                                    "its nodes",
                                    "Those that answer hold no whole generation, and nothing tells whether others are away. Start all nodes, and run 'admin restore' if the rows are lost.")));
        }
        ClusterView view = lastView.get().orElse(ClusterView.getDefaultInstance());
        Optional<Bytes32> first = loss == Loss.RECORDS
                ? Optional.of(view)
                        .filter(ClusterView::hasServing)
                        .map(last -> DeltaCodec.snapshotDigest(last.getServing().getSnapshotDigest()))
                : now.last().map(record -> record.first().digest());
        long head = loss == Loss.RECORDS ? view.getServing().getHead().getBlockNumber() : now.head();
        long newest = Math.max(head, newestBlock.get().orElse(0));
        List<Manifest> manifests = manifests(first);
        long bytes = manifests.stream().mapToLong(Manifest::matrixBytes).max().orElse(0);

        List<Remedy> ways = new ArrayList<>();
        now.wholeKept()
                .filter(_ -> loss == Loss.GENERATION)
                .map(kept -> WayBack.Source.KEPT_ROWS.time(0, newest - kept.block()))
                .ifPresent(time -> ways.add(new Remedy(
                        new WayBack("the rows that its nodes have kept", time, Optional.empty()),
                        _ -> Optional.empty())));
        List<Bytes32> earlier = now.perhapsLast().stream()
                .filter(_ -> loss != Loss.RECORDS)
                .map(record -> record.first().digest())
                .toList();
        ways.addAll(own.list(
                new OwnCopies.Need(loss, first, earlier, now.hasPublished(), head, impassableBlock(), newest, bytes)));
        ways.add(rejoin.plan(
                new Rejoin.Terms(loss, head, new RejoinRules(manifests), memoryBytes(now), view.getChainId()), bytes));
        return ways;
    }

    /** Returns the block at which a publication is stuck for a cause that every copy would meet; -1 without one. */
    private long impassableBlock() {
        return staged.get()
                .filter(window -> Set.of(StallReason.NO_BLOCKS, StallReason.TOO_FULL, StallReason.TOO_LARGE)
                        .contains(StallReason.withCode(window.stallCode())))
                .map(window -> window.head().block().number())
                .orElse(-1L);
    }

    /** An administrator's other snapshots count only if the lost generation's manifest is unknown. */
    private List<Manifest> manifests(Optional<Bytes32> first) {
        SnapshotLibrary library = own.folders().library();
        return first.filter(library::hasManifest)
                .map(digest -> List.of(library.manifest(digest).manifest()))
                .orElseGet(() ->
                        library.all().stream().map(SnapshotDirectory::manifest).toList());
    }

    private long memoryBytes(Situation now) {
        return now.nodes().values().stream()
                        .filter(node -> !now.drained().contains(node.getNodeId()))
                        .mapToLong(NodeStatus::getMemoryLimitBytes)
                        .sum()
                / NodeFaults.fewestReplicas(now.shutOut(), now.drained(), replicas.getAsInt());
    }
}
