package org.morphogen.coordinator.cli;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.morphogen.coordinator.building.SnapshotVerifier;
import org.morphogen.coordinator.building.readback.StateProof;
import org.morphogen.snapshot.SnapshotDirectory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code morphogen snapshot verify}. */
@Command(
        name = "verify",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Check every file's length and checksum, and every row with its seal.",
            "Recompute the state root from the rows and compare the block with a trusted source, so"
                    + " that the snapshot's origin need not be trusted."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:nothing is wrong", "1:the snapshot is damaged or of another block", "2:usage"})
final class SnapshotVerifyCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DIR", description = "The snapshot's folder.")
    private Path folder = Path.of("");

    @Mixin
    private BlockCheck block = new BlockCheck();

    @Option(
            names = "--work",
            paramLabel = "DIR",
            description = "Scratch folder, for up to half of the snapshot's size. Default: beside the snapshot.")
    private Optional<Path> work = Optional.empty();

    @Option(
            names = "--output",
            defaultValue = "text",
            paramLabel = "FORMAT",
            description = "Output format: text or json. Default: ${DEFAULT-VALUE}.")
    private OutputFormat output = OutputFormat.TEXT;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        SnapshotDirectory snapshot = SnapshotDirectory.open(folder);
        String knownBlock = block.check(snapshot.manifest().block());
        SnapshotVerifier.Result files = SnapshotVerifier.verify(snapshot);
        Optional<StateProof.Proved> state;
        try (BuildProgress progress = BuildProgress.onConsole(spec.commandLine().getErr())) {
            state = SnapshotVerifier.proveState(
                    snapshot, work.orElseGet(() -> folder.toAbsolutePath().resolveSibling(".")), progress);
        }
        new CommandOutput(spec.commandLine().getOut(), output)
                .print(
                        VerifiedSnapshot.of(
                                files, state, snapshot.manifest().block().stateRoot(), knownBlock),
                        VerifiedSnapshot::text);
        return ExitCode.OK;
    }
}
