package org.morphogen.coordinator.admin.cli.admin;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.morphogen.protocol.v1.SaveProgress;
import org.morphogen.protocol.v1.SaveRequest;
import org.morphogen.runtime.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code morphogen admin save}: writes what a party serves into a snapshot. picocli sets the fields. */
@Command(
        name = "save",
        mixinStandardHelpOptions = true,
        description = {
            "Write what the party serves at one block into a new snapshot, on the disk of the coordinator that"
                    + " answers. Lookups and block processing continue.",
            "It is a backup, a starting point for another party, and the state from which 'morphogen snapshot build"
                    + " --state' makes a new generation. Both parties get the same digest for the same block."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:done", "1:failed; no snapshot was made", "2:usage"},
        footer = "JSON: snapshot, blockNumber, snapshotDigest.")
final class SaveCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofHours(24);

    @Mixin
    private AdminCall admin = new AdminCall();

    @Parameters(paramLabel = "SNAPSHOT", description = "Folder to create under the coordinator's snapshot directory.")
    private String snapshot = "";

    @Option(
            names = "--block",
            paramLabel = "N",
            description = "One of the blocks that clients can ask for. Default: the newest.")
    private @Nullable Long block;

    /** The JSON document. */
    record Saved(String snapshot, long blockNumber, String snapshotDigest) {}

    @Override
    public Integer call() {
        SaveRequest.Builder request = SaveRequest.newBuilder().setSnapshot(snapshot);
        if (block != null) {
            request.setBlockNumber(block);
        }
        SaveProgress last = admin.client(TIMEOUT)
                .askUntilTimeout(stub -> follow(
                        stub.save(request.build()), admin.spec().commandLine().getErr()));
        Saved saved = new Saved(
                snapshot,
                last.getBlockNumber(),
                HexFormat.of().formatHex(last.getSnapshotDigest().toByteArray()));
        admin.output().print(saved, SaveCommand::text);
        return ExitCode.OK;
    }

    /** Reads the progress, and shows each tenth of it. */
    private static SaveProgress follow(Iterator<SaveProgress> stream, PrintWriter err) {
        SaveProgress last = SaveProgress.getDefaultInstance();
        while (stream.hasNext()) {
            SaveProgress next = stream.next();
            if (next.getChunksDone() * 10 / next.getChunks()
                    > last.getChunksDone() * 10 / Math.max(1, last.getChunks())) {
                err.println("saved " + next.getChunksDone() + " of " + next.getChunks() + " chunks");
                err.flush();
            }
            last = next;
        }
        return last;
    }

    private static String text(Saved saved) {
        return "Snapshot %s of block %d is saved. Its digest is %s."
                .formatted(saved.snapshot(), saved.blockNumber(), saved.snapshotDigest());
    }
}
