package org.morphogen.deploy.launch;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Answers;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.lookup.LookupOutcome;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.failure.FailureReason;
import org.morphogen.row.RowSchema;
import org.morphogen.runtime.cli.CommandOutput;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.cli.OutputFormat;
import org.morphogen.runtime.cli.TextTable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code morphogen query}: looks keys up without revealing them to either party. */
@Command(
        name = "query",
        description = {
            "Read accounts privately, and verify their Merkle proofs.",
            "With --table, look keys up in a table without proofs.",
            "The parties see roughly how many accounts, slots or keys are looked up, but not which.",
            "The parties also see which block is read; the last line of the output names it.",
            "Exit code 6 means that a party corrupted its answer for some key. Do not repeat the query because of it:",
            "that would reveal to the party what was asked."
        },
        customSynopsis = {
            "morphogen query PARTY PARTY [OPTION...] KEY...",
            "       morphogen query --config=FILE [OPTION...] KEY..."
        },
        footer = {"", "PARTY: " + ClientOptions.NAMES},
        mixinStandardHelpOptions = true)
final class QueryCommand implements Callable<Integer> {
    /** Has a dot or a colon, as no key does, and does not begin like an address. */
    private static final Pattern NAME = Pattern.compile("(?i)(?!(0x)?[0-9a-f]{40}).*[.:].*");

    @Mixin
    private ClientOptions parties = new ClientOptions();

    @ArgGroup(exclusive = false, heading = "Accounts with proofs:%n")
    private StateQuery state = new StateQuery();

    @Option(names = "--table", paramLabel = "NAME", description = "Look keys up in this table, without proofs.")
    private @Nullable String table;

    @Option(
            names = "--block",
            paramLabel = "N|HASH",
            description = "Block whose state to read. Default: the newest that both parties have.")
    private @Nullable String block;

    @Option(
            names = "--max-age",
            paramLabel = "SECONDS",
            description = "Refuse a newest block that is older than this; 0 sets no limit, for test chains."
                    + " Default: 120, or 'maxAge' in --config.")
    private @Nullable Integer maxAgeSeconds;

    @Option(
            names = "--output",
            defaultValue = "text",
            paramLabel = "FORMAT",
            description = "Output format: text or json. Default: ${DEFAULT-VALUE}.")
    private OutputFormat output = OutputFormat.TEXT;

    @Parameters(
            arity = "1..*",
            paramLabel = "KEY",
            description = {
                "Addresses; with --table, hex bytes for a table of bytes.",
                "- reads them from standard input: one per line, or a CSV table with a column 'address'. Other users of this machine can see arguments."
            })
    private List<String> arguments = new ArrayList<>();

    @Mixin
    private ProxyOptions proxy = new ProxyOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        BlockChoice choice = block == null || block.equals("latest") ? BlockChoice.LATEST : BlockChoice.parse(block);
        List<String> names = names();
        ClientSettings settings = withMaxAge(proxy.applyTo(parties.settings(names)));
        List<TypedKey> wanted = KeyList.HEX.of(arguments.subList(names.size(), arguments.size()), System.in);
        return table == null ? askForAccounts(settings, choice, wanted) : askTable(settings, table, choice, wanted);
    }

    private ClientSettings withMaxAge(ClientSettings settings) {
        if (maxAgeSeconds == null) {
            return settings;
        }
        if (maxAgeSeconds < 0) {
            throw FailureReason.SETTINGS_INVALID.because("--max-age: must be a number of seconds, or 0 for no limit.");
        }
        return settings.withMaxAge(Duration.ofSeconds(maxAgeSeconds));
    }

    /** Returns the parties' names. A key in the place of a forgotten name must reach neither DNS nor a message. */
    private List<String> names() {
        if (!parties.isEmpty()) {
            return List.of();
        }
        if (arguments.size() <= 2 || !arguments.stream().limit(2).allMatch(NAME.asMatchPredicate())) {
            throw FailureReason.SETTINGS_INVALID
                    .because("Two parties and at least one key are needed.")
                    .advising("Example: morphogen query pir.a.example pir.b.example KEY. A name without a dot needs its"
                            + " port. --config, or --party0 and --party1, replace the names.");
        }
        return arguments.subList(0, 2);
    }

    private int askForAccounts(ClientSettings settings, BlockChoice choice, List<TypedKey> addresses) {
        StateReport report = state.ask(parties, settings, proxy, choice, addresses);
        new CommandOutput(spec.commandLine().getOut(), output).print(report, found -> found.text(state.showsProofs()));
        return report.hasUnreadable() ? ExitCode.UNREADABLE : ExitCode.OK;
    }

    private int askTable(ClientSettings settings, String name, BlockChoice choice, List<TypedKey> wanted) {
        Answers answers;
        try (MorphogenClient client = parties.connect(settings)) {
            RowSchema schema = client.schema(name);
            answers = client.atBlock(choice)
                    .ask(name, wanted.stream().map(key -> key.in(schema)).toList());
        }
        // The answers are decoded only now that the connections are closed. Otherwise the parties could learn from the
        // time of closing what was found.
        return print(name, wanted, answers.read());
    }

    private int print(String name, List<TypedKey> wanted, List<LookupOutcome> lookups) {
        List<LookupLine> lines = new ArrayList<>();
        for (int i = 0; i < lookups.size(); i++) {
            lines.add(LookupLine.of(wanted.get(i).text(), lookups.get(i)));
        }
        StateVersion asOf = lookups.getFirst().asOf();
        Report report = new Report(
                name,
                asOf.snapshot().hex(),
                asOf.epoch(),
                asOf.block().number(),
                asOf.block().hash().toString(),
                asOf.time().map(Instant::toString),
                lines);
        new CommandOutput(spec.commandLine().getOut(), output).print(report, QueryCommand::text);
        return lines.stream().anyMatch(line -> line.outcome() == LookupLine.Outcome.UNREADABLE)
                ? ExitCode.UNREADABLE
                : ExitCode.OK;
    }

    private static String text(Report report) {
        TextTable lines = new TextTable("key", "found", "value");
        report.lookups().forEach(line -> lines.row(line.key(), line.outcome(), line.text()));
        return lines
                + System.lineSeparator()
                + StateReport.blockLine(report.blockNumber(), report.blockHash(), report.blockTime());
    }

    /** The result of a query, as {@code --output json} prints it. */
    record Report(
            String table,
            String snapshot,
            long epoch,
            long blockNumber,
            String blockHash,
            Optional<String> blockTime,
            List<LookupLine> lookups) {}
}
