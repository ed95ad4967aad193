package org.morphogen.bench.endtoend;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.morphogen.addressing.TableSeeds;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.ChunkDigest;
import org.morphogen.snapshot.ChunkEntry;
import org.morphogen.snapshot.ChunkGeometry;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.ManifestCodec;
import org.morphogen.snapshot.SourceInfo;
import org.morphogen.snapshot.TableManifest;

/**
 * Writes a snapshot of tables with random rows. It is quick to generate, and the time of a scan does not depend on what the
 * rows contain.
 */
public final class RandomSnapshot {
    /** Name of the table in a snapshot of one. */
    static final String TABLE = "noise";

    private static final int WAYS = 3;
    private static final int LEAF_ROWS = 128;

    private RandomSnapshot() {}

    /** Writes a snapshot of one table with about {@code bytes} bytes; returns the size of its ways and chunks. */
    static ChunkGeometry write(Path folder, int rowBytes, long bytes) throws IOException {
        return write(folder, List.of(new RandomTable(TABLE, rowBytes, bytes, 1)))
                .tables()
                .getFirst()
                .geometry();
    }

    /** Writes a snapshot of these tables into a new folder. */
    public static Manifest write(Path folder, List<RandomTable> tables) throws IOException {
        List<TableManifest> written = new ArrayList<>();
        for (RandomTable table : tables) {
            written.add(write(folder, table));
        }
        BlockInfo block = new BlockInfo(0, Bytes32.ZERO, Bytes32.ZERO);
        List<SourceInfo> sources = tables.stream()
                .map(table -> new SourceInfo(table.name(), "jsonl", Bytes32.ZERO))
                .toList();
        Manifest manifest = Manifest.of(block, sources, List.of(), written);
        Files.write(folder.resolve(Manifest.FILE), ManifestCodec.encode(manifest));
        return manifest;
    }

    private static TableManifest write(Path folder, RandomTable table) throws IOException {
        int rowBytes = table.rowBytes();
        long rowsPerWay = Math.max(LEAF_ROWS, table.bytes() / WAYS / rowBytes / LEAF_ROWS * LEAF_ROWS);
        int chunkRows = Math.clamp(
                Long.highestOneBit(table.chunkBytes() / rowBytes), LEAF_ROWS, ChunkGeometry.largestChunkRows(rowBytes));
        ChunkGeometry geometry = new ChunkGeometry(rowBytes, rowsPerWay, chunkRows);
        List<ChunkEntry> entries = new ArrayList<>();
        for (int way = 0; way < WAYS; way++) {
            for (int index = 0; index < geometry.chunksPerWay(); index++) {
                ChunkId id = new ChunkId(table.name(), way, index);
                Bytes32 sha256 = writeChunk(folder.resolve(id.fileName()), geometry, index, way * 100L + index);
                entries.add(new ChunkEntry(
                        way, index, geometry.firstRow(index), geometry.rows(index), id.fileName(), sha256));
            }
        }
        return new TableManifest(
                table.name(),
                "bytes-" + rowBytes,
                rowBytes,
                WAYS,
                geometry.rowsPerWay(),
                geometry.chunkRows(),
                0,
                TableSeeds.derive("bench".getBytes(StandardCharsets.UTF_8), table.name(), WAYS, 0),
                entries);
    }

    private static Bytes32 writeChunk(Path file, ChunkGeometry geometry, int index, long seed) throws IOException {
        Files.createDirectories(file.resolveSibling("x").getParent());
        SplittableRandom random = new SplittableRandom(seed);
        ChunkDigest digest = new ChunkDigest(geometry.rowBytes());
        long bytes = geometry.bytes(index);
        byte[] piece = new byte[1 << 20];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (long done = 0; done < bytes; done += piece.length) {
                int count = (int) Math.min(piece.length, bytes - done);
                random.nextBytes(piece);
                digest.update(ByteBuffer.wrap(piece, 0, count));
                out.write(piece, 0, count);
            }
        }
        return digest.finish();
    }
}
