package org.morphogen.coordinator.admin.cli;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.morphogen.coordinator.fetch.SnapshotFetch;
import org.morphogen.coordinator.upkeep.join.JoinClient;
import org.morphogen.coordinator.upkeep.join.JoinFetch;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.runtime.cli.CommandOutput;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.cli.OutputFormat;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.transport.PartyName;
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
            "With --token-file, fetch the snapshot that a party offers for a join. Prove it with"
                    + " 'snapshot verify --strict' before you publish it.",
            "To resume an interrupted fetch, rerun the same command."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:fetched", "1:the source failed, or its files do not match", "2:usage"})
final class SnapshotFetchCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "URL",
            description = "Folder of the snapshot: an https://, http://, s3:// or file: URL, or a path. With"
                    + " --token-file, the name of a party.")
    private String address = "";

    @Option(names = "--out", required = true, paramLabel = "DIR", description = "Folder to create; it must not exist.")
    private Path out = Path.of("");

    @Option(
            names = "--digest",
            paramLabel = "HEX",
            description = "The snapshot's digest, as 'snapshot inspect' shows it to its creator.")
    private Optional<String> digest = Optional.empty();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "File with the party's join token, in place of --digest.")
    private Optional<Path> tokenFile = Optional.empty();

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Files to fetch at a time; from a party at most 2. Default: ${DEFAULT-VALUE}.")
    private int connections = 4;

    @Option(
            names = "--max-wait",
            paramLabel = "MINUTES",
            description =
                    "Give up when a party has made no progress for this long, or offers nothing in twelve times that. Default: wait.")
    private Optional<Integer> maxWait = Optional.empty();

    @Option(
            names = "--output",
            defaultValue = "text",
            paramLabel = "FORMAT",
            description = "Output format: text or json. Default: ${DEFAULT-VALUE}.")
    private OutputFormat output = OutputFormat.TEXT;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        if (digest.isPresent() == tokenFile.isPresent()) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "Give either --digest, to fetch from a URL or a path, or --token-file, to fetch from a party.");
        }
        if (maxWait.orElse(1) < 1) {
            throw FailureReason.SETTINGS_INVALID.because("--max-wait: must be at least 1 minute.");
        }
        SnapshotDirectory fetched;
        try (BuildProgress progress = BuildProgress.onConsole(spec.commandLine().getErr())) {
            fetched = tokenFile.isPresent() ? fromParty(tokenFile.get(), progress) : byDigest(progress);
        }
        new CommandOutput(spec.commandLine().getOut(), output)
                .print(SnapshotSummary.of(fetched), SnapshotSummary::text);
        return ExitCode.OK;
    }

    private SnapshotDirectory byDigest(BuildProgress progress) {
        Bytes32 known = OptionCheck.of(() -> Bytes32.parse(digest.orElseThrow().toLowerCase(Locale.ROOT)));
        return SnapshotFetch.fetch(address, known, out, connections, progress);
    }

    private SnapshotDirectory fromParty(Path token, BuildProgress progress) throws InterruptedException {
        PartyName party = OptionCheck.of(() -> PartyName.parse(address));
        try (JoinClient client = new JoinClient(party, token)) {
            JoinFetch fetch = new JoinFetch(client, out, progress, progress::notice);
            return maxWait.map(Duration::ofMinutes)
                    .map(fetch::waitingAtMost)
                    .orElse(fetch)
                    .run(connections);
        }
    }
}
