package org.morphogen.coordinator.admin;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.transfer.SnapshotLibrary;
import org.morphogen.coordinator.following.epoch.NextBlock;
import org.morphogen.coordinator.upkeep.backup.BackupFetch;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.FallbackList;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.snapshot.Manifest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the copies of the state from which this party could catch up by itself. Their rows are verified only when they are used. */
public record FallbackSearch(
        PartyStateReader party, SnapshotLibrary library, Optional<BackupFetch> backups, NextBlock nextBlock) {
    private static final Logger LOG = LoggerFactory.getLogger(FallbackSearch.class);

    FallbackList list() {
        ServedGeneration served = party.currentView().getServing();
        long head = served.getHead().getBlockNumber();
        long newest = Math.max(head, party.newestBlock().get().orElse(0));
        FallbackList.Builder list = FallbackList.newBuilder();
        Stream.concat(snapshot(served), storedBackups().filter(backup -> isOf(served, backup.manifest())))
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

    private Stream<BackupFetch.Described> snapshot(ServedGeneration served) {
        return party.wanted().stream()
                .filter(record -> record.generation() == served.getGeneration() && library.has(record.digest()))
                .map(record -> library.find(record.digest()))
                .map(own -> new BackupFetch.Described(
                        String.valueOf(own.folder().getFileName()), "", own.digest(), own.manifest()));
    }

    private Stream<BackupFetch.Described> storedBackups() {
        try {
            return backups.isPresent() ? backups.get().describeAll().stream() : Stream.empty();
        } catch (IOException | MorphogenException e) {
            LOG.warn("The backups cannot be listed: {}", e.toString());
            return Stream.empty();
        }
    }

    /** A backup from before the last renewal would have nothing in common with the other party. */
    private static boolean isOf(ServedGeneration served, Manifest backup) {
        return served.getSnapshotDigest().isEmpty()
                || backup.saved()
                        .map(saved -> DeltaCodec.bytes(saved.first()))
                        .equals(Optional.of(served.getSnapshotDigest()));
    }
}
