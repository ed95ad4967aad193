package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.morphogen.protocol.v1.PruneRequest;
import org.morphogen.protocol.v1.PruneResponse;
import org.morphogen.protocol.v1.PrunedSnapshot;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.cli.TextTable;
import org.morphogen.settings.ByteSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The command {@code morphogen admin prune}: deletes snapshots that a party does not need. picocli sets the fields. */
@Command(
        name = "prune",
        mixinStandardHelpOptions = true,
        description = {
            "Delete snapshots in the snapshot directories of all coordinators that are named. The snapshots of"
                    + " generations that are published, served or still held are kept, as are the newest of"
                    + " the rest.",
            "Nothing else deletes a snapshot that you have put there or saved."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:done", "1:a coordinator failed; what others did is listed", "2:usage"},
        footer = "JSON: a list of coordinator, snapshot, snapshotDigest, blockNumber, bytes.")
final class PruneCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    @Mixin
    private AdminCall admin = new AdminCall();

    @Option(
            names = "--keep",
            paramLabel = "N",
            defaultValue = "2",
            description =
                    "Number of unused snapshots to keep, those of the newest blocks. Default:" + " ${DEFAULT-VALUE}.")
    private int keep;

    @Option(names = "--dry-run", description = "Delete nothing; list what would be deleted.")
    private boolean dryRun;

    /** One snapshot in the JSON document. */
    record Pruned(String coordinator, String snapshot, String snapshotDigest, long blockNumber, long bytes) {
        static Stream<Pruned> of(PruneResponse response) {
            return response.getSnapshotsList().stream().map(snapshot -> of(response.getCoordinatorId(), snapshot));
        }

        private static Pruned of(String coordinator, PrunedSnapshot snapshot) {
            return new Pruned(
                    coordinator,
                    snapshot.getSnapshot(),
                    HexFormat.of().formatHex(snapshot.getSnapshotDigest().toByteArray()),
                    snapshot.getBlockNumber(),
                    snapshot.getBytes());
        }
    }

    @Override
    public Integer call() {
        if (keep < 0) {
            throw new ParameterException(admin.spec().commandLine(), "--keep: must not be negative");
        }
        PruneRequest request =
                PruneRequest.newBuilder().setKeep(keep).setDryRun(dryRun).build();
        List<AdminClient.Answer<PruneResponse>> answers =
                admin.client(TIMEOUT).askAllUntilTimeout(stub -> stub.prune(request));
        List<Pruned> pruned = answers.stream()
                .flatMap(answer -> answer.value().stream())
                .flatMap(Pruned::of)
                .toList();
        if (answers.stream().anyMatch(answer -> answer.value().isPresent())) {
            admin.output().print(pruned, this::text);
        }
        answers.stream()
                .flatMap(answer -> answer.failure().stream())
                .findFirst()
                .ifPresent(failure -> {
                    throw failure;
                });
        return ExitCode.OK;
    }

    private String text(List<Pruned> pruned) {
        if (pruned.isEmpty()) {
            return "There is nothing to delete.";
        }
        TextTable table = new TextTable("COORDINATOR", "SNAPSHOT", "BLOCK", "SIZE");
        pruned.forEach(
                one -> table.row(one.coordinator(), one.snapshot(), one.blockNumber(), new ByteSize(one.bytes())));
        return table + (dryRun ? "\nThese would be deleted." : "\nThese were deleted.");
    }
}
