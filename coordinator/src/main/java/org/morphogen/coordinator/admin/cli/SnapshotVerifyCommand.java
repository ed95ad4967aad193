package org.morphogen.coordinator.admin.cli;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.morphogen.coordinator.building.ManifestChecks;
import org.morphogen.coordinator.building.SnapshotVerifier;
import org.morphogen.coordinator.building.readback.StateProof;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.runtime.cli.CommandOutput;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.cli.FailureHandler;
import org.morphogen.runtime.cli.OutputFormat;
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
        exitCodeList = {
            "0:nothing is wrong",
            "1:the check could not be made; without --strict also in place of 3",
            "2:usage, or the execution client does not have the block yet",
            "3:with --strict, the snapshot is damaged, falsified or of another block"
        })
final class SnapshotVerifyCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DIR", description = "The snapshot's folder.")
    private Path folder = Path.of("");

    @Mixin
    private BlockCheck block = new BlockCheck();

    @Option(
            names = "--strict",
            description = "For a snapshot from somebody else: refuse tables that the state root does not prove, and"
                    + " tell a wrong snapshot from other failures by the exit code.")
    private boolean strict;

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
        if (strict && !block.knowsStateRoot()) {
            throw FailureReason.SETTINGS_INVALID.because("strict: needs --ethereum-node or --state-root.");
        }
        try {
            verify(SnapshotDirectory.open(folder));
            return ExitCode.OK;
        } catch (MorphogenException e) {
            if (!strict || e.reason() != FailureReason.SNAPSHOT_INVALID) {
                throw e;
            }
            FailureHandler.print(
                    e.advising("Do not publish it. Check that you follow the same chain as its creator; then fetch it"
                            + " again, or build your own."),
                    spec.commandLine());
            return ExitCode.DEGRADED;
        }
    }

    private void verify(SnapshotDirectory snapshot) {
        if (strict) {
            ManifestChecks.requireStateAlone(snapshot);
        }
        String knownBlock = block.check(snapshot.manifest().block());
        SnapshotVerifier.Result files = SnapshotVerifier.verify(snapshot);
        Optional<StateProof.Proved> state;
        try (BuildProgress progress = BuildProgress.onConsole(spec.commandLine().getErr())) {
            state = SnapshotVerifier.proveState(
                    snapshot, work.orElseGet(() -> folder.toAbsolutePath().resolveSibling(".")), progress);
        }
        new CommandOutput(spec.commandLine().getOut(), output)
                .print(VerifiedSnapshot.of(files, state, snapshot.manifest(), knownBlock), VerifiedSnapshot::text);
    }
}
