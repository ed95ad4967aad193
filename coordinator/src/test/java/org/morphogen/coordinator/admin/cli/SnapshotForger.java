package org.morphogen.coordinator.admin.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.morphogen.coordinator.building.readback.SavedOverflow;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.hash.Sha256;
import org.morphogen.row.BytesN;
import org.morphogen.snapshot.ChunkDigest;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.snapshot.TableManifest;

/** Makes a built snapshot into a saved one, and changes it as its maker could: all seals and checksums stay right. */
final class SnapshotForger {
    private static final ObjectMapper JSON = new ObjectMapper();

    final ObjectNode manifest;
    final ObjectNode first;
    final List<OverflowEntry> overflow = new ArrayList<>();

    private final SnapshotDirectory built;

    SnapshotForger(SnapshotDirectory built) throws IOException {
        this.built = built;
        this.manifest = (ObjectNode) JSON.readTree(built.path(Manifest.FILE).toFile());
        this.first = manifest.deepCopy();
        first.withObject("/block").put("number", built.manifest().block().number() - 1);
        manifest.putObject("saved").put("epoch", 1).put("digest", "12".repeat(32));
    }

    TableManifest table(String name) {
        return built.manifest().table(name).orElseThrow();
    }

    /** Moves the first key of a table from its row into the overflow. */
    void evict(String name) throws IOException {
        TableManifest table = table(name);
        byte[] rows = Files.readAllBytes(built.path(table.chunk(0, 0).file()));
        int row = 0;
        while (table.rowSchema().isEmpty(rows, row * table.rowBytes())) {
            row++;
        }
        int at = row * table.rowBytes();
        overflow.add(
                OverflowEntry.of(name, row, table.rowSchema(), Arrays.copyOfRange(rows, at, at + table.rowBytes())));
        Arrays.fill(rows, at, at + table.rowBytes(), (byte) 0);
        write(table, rows, row, -1);
    }

    /** Fills the first empty row of a table with a value that the state does not have. */
    void addRow(String name) throws IOException {
        TableManifest table = table(name);
        byte[] rows = Files.readAllBytes(built.path(table.chunk(0, 0).file()));
        int row = 0;
        while (!table.rowSchema().isEmpty(rows, row * table.rowBytes())) {
            row++;
        }
        ((BytesN) table.rowSchema()).encode(77, new byte[] {1, 2, 3}, rows, row * table.rowBytes());
        write(table, rows, row, 1);
    }

    private void write(TableManifest table, byte[] rows, int changed, int moreKeys) throws IOException {
        table.rowSchema().seal().write(0, changed, rows, changed * table.rowBytes(), table.rowBytes());
        Path file = Files.write(built.path(table.chunk(0, 0).file()), rows);
        ObjectNode entry =
                manifest.withObject("/tables/" + built.manifest().tables().indexOf(table));
        entry.put("keys", entry.get("keys").asLong() + moreKeys);
        entry.withObject("/chunks/0")
                .put("sha256", ChunkDigest.of(file, table.rowBytes()).hex());
    }

    /** Writes the small files, and returns the folder. */
    Path finish() throws IOException {
        Path folder = built.folder();
        SavedOverflow.write(folder, Overflow.of(overflow).orElseThrow())
                .ifPresent(digest -> manifest.put("overflow", digest.hex()));
        Path firstFile = Files.write(folder.resolve(Manifest.FIRST_FILE), JSON.writeValueAsBytes(first));
        manifest.withObject("/saved").put("first", Sha256.of(firstFile).hex());
        Files.write(folder.resolve(Manifest.FILE), JSON.writeValueAsBytes(manifest));
        return folder;
    }
}
