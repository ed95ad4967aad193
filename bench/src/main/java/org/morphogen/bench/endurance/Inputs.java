package org.morphogen.bench.endurance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.morphogen.bench.follow.PreparedChain;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.SnapshotDirectory;

/** The snapshot and the blocks of a scenario. */
public record Inputs(SnapshotDirectory snapshot, Path blocks) {
    /** Blocks after the scenario's own, for the time of a backup or a renewal, and for the restarts. */
    static final int SPARE_BLOCKS = 128;

    /** Makes what a folder does not have from an earlier run. The release under test builds the snapshot. */
    public static Inputs prepare(Scenario scenario, Path launcher, Path folder, Consumer<String> progress)
            throws IOException, InterruptedException {
        Files.createDirectories(folder);
        String state = scenario.name() + "-" + scenario.accounts() + "-" + scenario.slots();
        Path built = folder.resolve(
                state + "-by-" + Integer.toHexString(launcher.toString().hashCode()));
        if (!Files.exists(built)) {
            progress.accept("generating the state and building its snapshot");
            build(scenario, launcher, built);
        }
        SnapshotDirectory snapshot = SnapshotDirectory.open(built);
        Path blocks = folder.resolve(state + "-" + scenario.blocks() + ".jsonl");
        if (!Files.exists(blocks)) {
            progress.accept("generating " + scenario.blocks() + " blocks");
            Path unfinished = Path.of(blocks + ".tmp");
            PreparedChain.write(
                    scenario.accounts(),
                    scenario.slots(),
                    snapshot,
                    scenario.writes(),
                    scenario.blocks() + SPARE_BLOCKS,
                    unfinished);
            Files.move(unfinished, blocks);
        }
        // The party needs the memory that the generators took.
        System.gc();
        return new Inputs(snapshot, blocks);
    }

    private static void build(Scenario scenario, Path launcher, Path into) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                launcher.toString(),
                "snapshot",
                "build",
                "--state=-",
                "--out=" + into,
                "--block-number=" + PreparedChain.FIRST_BLOCK,
                "--block-hash=" + Bytes32.ZERO));
        if (scenario.chunkRows() > 0) {
            command.add("--chunk-rows=" + scenario.chunkRows());
        }
        Path log = Path.of(into + ".log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("MORPHOGEN_NO_BUILD", "1");
        Process process = builder.start();
        try {
            PreparedChain.export(scenario.accounts(), scenario.slots(), process.getOutputStream());
            if (process.waitFor() != 0) {
                throw new IOException("exit code " + process.exitValue());
            }
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("The snapshot was not built: " + Files.readString(log))
                    .causedBy(e);
        } finally {
            process.destroy();
        }
    }

    public long rowBytes() {
        return snapshot.manifest().matrixBytes();
    }

    public int chunks() {
        return snapshot.manifest().tables().stream()
                .mapToInt(table -> table.chunks().size())
                .sum();
    }
}
