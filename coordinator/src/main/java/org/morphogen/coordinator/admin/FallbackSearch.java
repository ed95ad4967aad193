package org.morphogen.coordinator.admin;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.following.epoch.NextBlock;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.coordinator.upkeep.backup.BackupFetch;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.FallbackList;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.snapshot.Manifest;

/** Finds the copies of the state from which this party could catch up by itself. Their rows are verified only when they are used. */
public record FallbackSearch(
        PartyStateReader party, SnapshotLibrary library, Optional<BackupFetch> backups, NextBlock nextBlock) {
    private static final long BLOCKS_A_DAY = 7_200;

    FallbackList list() {
        ServedGeneration served = party.currentView().getServing();
        long head = served.getHead().getBlockNumber();
        long newest = Math.max(head, party.newestBlock().get().orElse(0));
        FallbackList.Builder list = FallbackList.newBuilder();
        // A party that has paused and then failed to load serves nothing.
        Optional<GenerationRecord> last = party.generations().stream()
                .filter(record -> served.getGeneration() == 0 || record.generation() == served.getGeneration())
                .max(Comparator.comparingLong(GenerationRecord::generation));
        ByteString first =
                last.map(record -> DeltaCodec.bytes(record.first().digest())).orElse(served.getSnapshotDigest());
        Stream.concat(snapshot(last), storedBackups(list).filter(backup -> isOf(first, backup.manifest())))
                .filter(copy -> copy.manifest().block().number() >= newest
                        || nextBlock.problem(copy.manifest()).isEmpty())
                .forEach(copy -> list.addFallbacksBuilder()
                        .setName(copy.name())
                        .setAddress(copy.address())
                        .setSnapshotDigest(DeltaCodec.bytes(copy.digest()))
                        .setMatrixBytes(copy.manifest().matrixBytes())
                        .setBlocksBehind(
                                Math.max(0, newest - copy.manifest().block().number())));
        return list.build();
    }

    private Stream<BackupFetch.Described> snapshot(Optional<GenerationRecord> generation) {
        return generation.stream()
                .filter(record -> library.has(record.digest()))
                .map(record -> library.find(record.digest()))
                .map(own -> new BackupFetch.Described(
                        String.valueOf(own.folder().getFileName()), "", own.digest(), own.manifest()));
    }

    private Stream<BackupFetch.Described> storedBackups(FallbackList.Builder list) {
        try {
            return backups.isPresent() ? backups.get().describeAll().stream() : Stream.empty();
        } catch (IOException | MorphogenException e) {
            list.addFallbacksBuilder()
                    .setName("store")
                    .setAddress(backups.orElseThrow().place())
                    .setBlocksBehind(BLOCKS_A_DAY)
                    .setProblem("It cannot be listed: " + e + ".");
            return Stream.empty();
        }
    }

    /** A backup from before the last renewal would have nothing in common with the other party. */
    private static boolean isOf(ByteString first, Manifest backup) {
        return first.isEmpty()
                || backup.saved().map(saved -> DeltaCodec.bytes(saved.first())).equals(Optional.of(first));
    }
}
