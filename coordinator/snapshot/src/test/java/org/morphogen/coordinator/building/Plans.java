package org.morphogen.coordinator.building;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.table.MasterSeed;
import org.morphogen.hash.Sha256;
import org.morphogen.row.RowSchema;
import org.morphogen.snapshot.BlockInfo;

/** Creates and builds snapshot plans for tests. */
final class Plans {
    static final BlockInfo BLOCK = BlockInfo.parse(7, "0x" + "ab".repeat(32), "0x" + "cd".repeat(32));

    private Plans() {}

    /** Writes a file with this text into the folder and returns the plan of a table with this input. */
    static TablePlan table(Path folder, String name, String schema, String fileName, String text) {
        return TablePlan.of(name, RowSchema.parse(schema), write(folder.resolve(fileName), text));
    }

    static SnapshotPlan plan(TablePlan... tables) {
        return new SnapshotPlan(BLOCK, List.of(tables), MasterSeed.of(BLOCK), LoadFactor.DEFAULT, OptionalInt.empty());
    }

    static SnapshotPlan withChunkRows(SnapshotPlan plan, int chunkRows) {
        return new SnapshotPlan(BLOCK, plan.tables(), MasterSeed.of(BLOCK), plan.load(), OptionalInt.of(chunkRows));
    }

    static SnapshotPlan withLoad(SnapshotPlan plan, double load) {
        return new SnapshotPlan(BLOCK, plan.tables(), MasterSeed.of(BLOCK), new LoadFactor(load), plan.chunkRows());
    }

    static SnapshotPlan withSeed(SnapshotPlan plan, byte... seed) {
        byte[] whole = Arrays.copyOf(seed, 32);
        return new SnapshotPlan(
                BLOCK, plan.tables(), new MasterSeed(HexFormat.of().formatHex(whole)), plan.load(), plan.chunkRows());
    }

    static BuildReport build(SnapshotPlan plan, Path out) {
        return SnapshotBuilder.build(plan, out, BuildListener.SILENT);
    }

    /** Returns the checksum of every file below a folder, by its path in the folder. */
    static Map<String, String> files(Path folder) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> inside = Files.walk(folder)) {
            for (Path file : inside.filter(Files::isRegularFile).toList()) {
                files.put(folder.relativize(file).toString(), Sha256.of(file).hex());
            }
        }
        return files;
    }

    /** Returns the names of the files in a folder. */
    static List<String> names(Path folder) throws IOException {
        try (Stream<Path> inside = Files.list(folder)) {
            return inside.map(path -> String.valueOf(path.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    private static Path write(Path file, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try {
            return Files.write(file, file.toString().endsWith(".gz") ? packed(bytes) : bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] packed(byte[] bytes) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(bytes);
        }
        return packed.toByteArray();
    }
}
