package org.morphogen.coordinator.admin.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import org.morphogen.coordinator.building.BuildReport;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.sizing.LoadLimit;
import org.morphogen.coordinator.building.sizing.TableSizing;
import org.morphogen.coordinator.building.table.MasterSeed;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.runtime.cli.CommandOutput;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.cli.OutputFormat;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code morphogen snapshot}: builds, fetches, shows and checks snapshots. */
@Command(
        name = "snapshot",
        description = "Build, fetch, inspect and verify snapshots.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {SnapshotVerifyCommand.class, SnapshotFetchCommand.class})
public final class SnapshotCommand {
    private CommandSpec spec = CommandSpec.create();

    public SnapshotCommand() {}

    /** Receives the specification of this command from picocli, which calls this before the command runs. */
    @Spec
    public void setSpec(CommandSpec given) {
        spec = given;
    }

    @Command(
            name = "build",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Build a snapshot of the whole state of a chain, with proofs, or of tables of your own.",
                "The same input gives the same bytes on any machine. To resume an interrupted build, rerun the same"
                        + " command."
            },
            exitCodeListHeading = "Exit codes:%n",
            exitCodeList = {"0:built", "1:the input is invalid or the disk failed", "2:usage"})
    int build(
            @Option(
                            names = "--out",
                            required = true,
                            paramLabel = "DIR",
                            description = "Folder to create; it must not exist.")
                    Path out,
            @Mixin StateOptions state,
            @Option(
                            names = "--seed",
                            paramLabel = "HEX",
                            description = "Master seed, 64 hex digits. Default: derived from the block hash.")
                    Optional<String> seed,
            @Option(
                            names = "--load",
                            paramLabel = "FACTOR",
                            defaultValue = "0.90",
                            description =
                                    "Keys per row in tables of your own, from 0.50 to 0.915. Default: ${DEFAULT-VALUE}.")
                    double load,
            @Option(
                            names = "--chunk-rows",
                            paramLabel = "N",
                            description = "Maximum rows per chunk, a power of two from 128. Default: as many as fit"
                                    + " in 1 GiB.")
                    Optional<Integer> chunkRows,
            @Option(
                            names = "--threads",
                            paramLabel = "N",
                            description = "Number of threads. Default: one for each CPU.")
                    Optional<Integer> threads,
            @Option(
                            names = "--renew-blocks",
                            paramLabel = "N",
                            defaultValue = "" + Manifest.DEFAULT_RENEW_BLOCKS,
                            description = "Blocks after which the next snapshot is due. Default: ${DEFAULT-VALUE}.")
                    long renewBlocks,
            @Option(
                            names = "--renew-by-load",
                            arity = "0..1",
                            paramLabel = "N",
                            fallbackValue = "" + Manifest.DEFAULT_LOAD_CHECK_BLOCKS,
                            description = "Blocks between two checks of whether a table needs a renewal. Default: "
                                    + LoadLimit.DEFAULT_CHECK_BLOCKS
                                    + ", or off with --sizing fixed; without N, ${FALLBACK-VALUE}.")
                    Optional<Long> loadCheckBlocks,
            @Option(
                            names = "--sizing",
                            defaultValue = "forecast",
                            paramLabel = "RULE",
                            description =
                                    "How a state's tables are sized: forecast, for the grown tries, or fixed, by a"
                                            + " load factor alone. Default: ${DEFAULT-VALUE}.")
                    TableSizing sizing,
            @Option(
                            names = "--output",
                            defaultValue = "text",
                            paramLabel = "FORMAT",
                            description = "Output format: text or json. Default: ${DEFAULT-VALUE}.")
                    OutputFormat output,
            @ArgGroup(exclusive = false, multiplicity = "0..*", heading = "For each table of your own:%n")
                    List<TableOptions> tables) {
        SnapshotPlan plan = new SnapshotPlan(
                state.block(),
                state.plan().map(all -> all.with(sizing)),
                Optional.ofNullable(tables).orElse(List.of()).stream()
                        .map(TableOptions::plan)
                        .toList(),
                seed.map(hex -> new MasterSeed(hex.toLowerCase(Locale.ROOT))),
                new LoadFactor(load),
                chunkRows.map(OptionalInt::of).orElseGet(OptionalInt::empty),
                renewBlocks,
                loadCheckBlocks);
        state.sourceManifest()
                .ifPresent(source -> RebuildWarnings.of(source, plan)
                        .forEach(spec.commandLine().getErr()::println));
        BuildReport report;
        try (BuildProgress progress = BuildProgress.onConsole(spec.commandLine().getErr())) {
            report = SnapshotBuilder.build(plan, out, threads.orElseGet(BuildWorkers::allProcessors), progress);
        }
        show(report.snapshot(), output);
        return ExitCode.OK;
    }

    @Command(name = "inspect", mixinStandardHelpOptions = true, description = "Show what a snapshot holds.")
    int inspect(
            @Parameters(paramLabel = "DIR", description = "The snapshot's folder.") Path folder,
            @Option(
                            names = "--output",
                            defaultValue = "text",
                            paramLabel = "FORMAT",
                            description = "Output format: text or json. Default: ${DEFAULT-VALUE}.")
                    OutputFormat output) {
        show(SnapshotDirectory.open(folder), output);
        return ExitCode.OK;
    }

    private void show(SnapshotDirectory snapshot, OutputFormat output) {
        new CommandOutput(spec.commandLine().getOut(), output)
                .print(SnapshotSummary.of(snapshot), SnapshotSummary::text);
    }
}
