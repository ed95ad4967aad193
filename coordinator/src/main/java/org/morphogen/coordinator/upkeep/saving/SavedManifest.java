package org.morphogen.coordinator.upkeep.saving;

import java.util.Map;
import java.util.Optional;
import org.morphogen.epoch.Epoch;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.ManifestFile;
import org.morphogen.snapshot.SavedEpoch;
import org.morphogen.snapshot.TableManifest;

/**
 * The manifest of a saved snapshot: that of the generation's first snapshot, with the rows as they are now.
 *
 * @param before manifest of the snapshot that the generation began with
 * @param saved what came of each chunk
 * @param overflow SHA-256 of the keys that have no row; empty if all have one
 */
record SavedManifest(ManifestFile before, Map<ChunkId, SavedChunk.Whole> saved, Optional<Bytes32> overflow) {
    /** Returns the manifest for an epoch. Both parties get the same. */
    Manifest at(Epoch epoch) {
        Manifest first = before.manifest();
        long block = epoch.block().number();
        return new Manifest(
                Manifest.FORMAT,
                epoch.block(),
                first.renewBlocks(),
                first.renewAt() > block ? first.renewAt() : block + first.renewBlocks(),
                first.sources(),
                first.tries(),
                first.tables().stream().map(this::table).toList(),
                overflow,
                epoch.number() == 0
                        ? Optional.empty()
                        : Optional.of(new SavedEpoch(before.digest(), epoch.number(), epoch.digest())),
                first.loadCheckBlocks());
    }

    private TableManifest table(TableManifest table) {
        return new TableManifest(
                table.name(),
                table.schema(),
                table.rowBytes(),
                table.ways(),
                table.rowsPerWay(),
                table.chunkRows(),
                table.chunks().stream()
                        .mapToLong(chunk -> rows(table, chunk).keys())
                        .sum(),
                table.seeds(),
                table.chunks().stream().map(chunk -> entry(table, chunk)).toList());
    }

    private ChunkEntry entry(TableManifest table, ChunkEntry chunk) {
        return new ChunkEntry(
                chunk.way(),
                chunk.index(),
                chunk.firstRow(),
                chunk.rows(),
                chunk.file(),
                rows(table, chunk).digest());
    }

    private SavedChunk.Whole rows(TableManifest table, ChunkEntry chunk) {
        return Optional.ofNullable(saved.get(new ChunkId(table.name(), chunk.way(), chunk.index())))
                .orElseThrow();
    }
}
