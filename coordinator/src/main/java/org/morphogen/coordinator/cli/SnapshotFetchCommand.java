package org.morphogen.coordinator.cli;

import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.morphogen.coordinator.fetch.SnapshotFetch;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.SnapshotDirectory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code morphogen snapshot fetch}. */
@Command(
        name = "fetch",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Fetch a snapshot from a web server, an S3 bucket or a folder, and check all files"
                    + " against its digest.",
            "A fetch that was stopped goes on where it was when the same command is given again."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:fetched", "1:the source fails or has something else", "2:usage"})
final class SnapshotFetchCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "URL",
            description = "Folder of the snapshot: an https://, http://, s3:// or file: URL, or a path.")
    private String address = "";

    @Option(names = "--out", required = true, paramLabel = "DIR", description = "Folder to create; it must not exist.")
    private Path out = Path.of("");

    @Option(
            names = "--digest",
            required = true,
            paramLabel = "HEX",
            description = "The snapshot's digest, as 'snapshot inspect' shows it to its maker.")
    private String digest = "";

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Files to fetch at a time. Default: ${DEFAULT-VALUE}.")
    private int connections = 4;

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
        Bytes32 known = OptionCheck.of(() -> Bytes32.parse(digest.toLowerCase(Locale.ROOT)));
        SnapshotDirectory fetched;
        try (BuildProgress progress = BuildProgress.onConsole(spec.commandLine().getErr())) {
            fetched = SnapshotFetch.fetch(address, known, out, connections, progress);
        }
        new CommandOutput(spec.commandLine().getOut(), output)
                .print(SnapshotSummary.of(fetched), SnapshotSummary::text);
        return ExitCode.OK;
    }
}
