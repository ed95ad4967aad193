package org.morphogen.coordinator.admin;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.otherparty.OtherPartyView;
import org.morphogen.coordinator.cluster.placement.SizedChunk;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.coordinator.generation.records.GenerationState;
import org.morphogen.coordinator.health.condition.ObservedParty;
import org.morphogen.coordinator.upkeep.renewal.Renewal;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.GenerationStatus;
import org.morphogen.protocol.v1.PruneRequest;
import org.morphogen.protocol.v1.PruneResponse;
import org.morphogen.protocol.v1.PrunedSnapshot;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.runtime.disk.DurableFile;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.snapshot.SnapshotDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the snapshots on this coordinator's disk that the party does not need, when an administrator says so. Whatever is
 * not a whole snapshot stays, and so does what renewals make, since they delete it themselves. Thread-safe.
 */
final class SnapshotPruning {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotPruning.class);
    private static final Comparator<SnapshotDirectory> NEWEST_FIRST = Comparator.<SnapshotDirectory>comparingLong(
                    snapshot -> snapshot.manifest().block().number())
            .reversed()
            .thenComparing(SnapshotDirectory::folder);

    private final PartyReport report;
    private final PartyStateReader party;
    private final SnapshotLibrary library;
    private final Path work;

    /** @param work folder beside the snapshots for what is being deleted */
    SnapshotPruning(PartyReport report, SnapshotLibrary library, Path work) {
        this.report = report;
        this.party = report.party();
        this.library = library;
        this.work = work;
    }

    /**
     * Deletes what the party does not need, or only tells what that is. Fails with UNAVAILABLE, RECORDS_LOST or
     * NOT_SERVING while nobody can know what the party needs; nothing is deleted then.
     */
    synchronized PruneResponse run(PruneRequest request) {
        List<SnapshotDirectory> all = library.all();
        // Asked last, since somebody may have published a snapshot just now.
        Set<ByteString> needed = needed();
        List<SnapshotDirectory> over = all.stream()
                .filter(snapshot -> !needed.contains(digest(snapshot)))
                .filter(snapshot -> !Renewal.makes(snapshot.folder()))
                // Deleting a symbolic link would free no space.
                .filter(snapshot -> !Files.isSymbolicLink(snapshot.folder()))
                .sorted(NEWEST_FIRST)
                .skip(request.getKeep())
                .toList();
        return PruneResponse.newBuilder()
                .setCoordinatorId(party.coordinatorId())
                .addAllSnapshots((request.getDryRun() ? over : delete(over))
                        .stream().map(SnapshotPruning::message).toList())
                .build();
    }

    /** Returns the digests of all snapshots that somebody needs: those of generations that are held or published. */
    private Set<ByteString> needed() {
        ObservedParty now = report.observe();
        if (!now.zooKeeperConnected()) {
            throw FailureReason.UNAVAILABLE.because("Coordinator " + party.coordinatorId()
                    + " cannot reach ZooKeeper, which records the snapshots that the party needs. Nothing is deleted.");
        }
        now.recordsContradiction().ifPresent(why -> {
            throw FailureReason.RECORDS_LOST.because(why + " Nothing is deleted.");
        });
        List<GenerationRecord> recorded = party.generationsNow().stream()
                .filter(GenerationRecord::needsSnapshot)
                .toList();
        if (recorded.stream().noneMatch(generation -> generation.state() == GenerationState.SERVING)) {
            throw FailureReason.NOT_SERVING.because("This party serves nothing, so nothing is deleted.");
        }
        Stream<ByteString> held = now.nodes().values().stream()
                .flatMap(node -> node.status().stream())
                .flatMap(status -> status.getGenerationsList().stream())
                .map(GenerationStatus::getSnapshotDigest);
        return Stream.of(
                        recorded.stream().map(generation -> DeltaCodec.bytes(generation.digest())),
                        held,
                        answered(now.view()),
                        // This party may be about to follow the other one.
                        party.otherParty().view() instanceof OtherPartyView.Known(ClusterView view)
                                ? answered(view)
                                : Stream.<ByteString>empty())
                .flatMap(digests -> digests)
                .collect(Collectors.toSet());
    }

    private static Stream<ByteString> answered(ClusterView view) {
        return Stream.concat(Stream.of(view.getServing()), view.getEarlierList().stream())
                .map(ServedGeneration::getSnapshotDigest);
    }

    /** Deletes snapshots, and returns those that were still there. */
    private List<SnapshotDirectory> delete(List<SnapshotDirectory> over) {
        List<SnapshotDirectory> deleted = new ArrayList<>();
        try (WorkFolder gone = WorkFolder.in(Files.createDirectories(work), "deleted-")) {
            for (SnapshotDirectory snapshot : over) {
                if (takeAway(snapshot.folder(), gone.path())) {
                    deleted.add(snapshot);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("Cannot delete some unused snapshots: " + e + ".")
                    .causedBy(e);
        }
        return deleted;
    }

    /**
     * Moves a folder away as a whole, so that nobody takes what is half deleted for a snapshot. Returns false if it is
     * gone already: another coordinator may use the same directory.
     */
    private static boolean takeAway(Path folder, Path to) throws IOException {
        try {
            DurableFile.moveUnsynced(folder, to.resolve(folder.getFileName()));
        } catch (NoSuchFileException e) {
            return false;
        }
        LOG.info("Deleting the snapshot {}, which the party does not need", folder);
        return true;
    }

    private static PrunedSnapshot message(SnapshotDirectory snapshot) {
        return PrunedSnapshot.newBuilder()
                .setSnapshot(String.valueOf(snapshot.folder().getFileName()))
                .setSnapshotDigest(digest(snapshot))
                .setBlockNumber(snapshot.manifest().block().number())
                .setBytes(SizedChunk.of(snapshot.manifest()).stream()
                        .mapToLong(SizedChunk::bytes)
                        .sum())
                .build();
    }

    private static ByteString digest(SnapshotDirectory snapshot) {
        return DeltaCodec.bytes(snapshot.digest());
    }
}
