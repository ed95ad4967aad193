package org.morphogen.deploy.launch;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.PartySettings;
import org.morphogen.client.lookup.Answers;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.lookup.LookupOutcome;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.coordinator.cli.CommandOutput;
import org.morphogen.coordinator.cli.ExitCode;
import org.morphogen.coordinator.cli.OutputFormat;
import org.morphogen.coordinator.cli.TextTable;
import org.morphogen.failure.FailureReason;
import org.morphogen.row.RowSchema;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Endpoint;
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
            "The parties see about how many accounts, slots or keys are looked up, but not which.",
            "The parties also see which block is read; the last line of the output names it.",
            "Exit code 6 means that a party corrupted its answer for some key. Do not repeat the query because of it:",
            "that would reveal to the party what was asked."
        },
        mixinStandardHelpOptions = true)
final class QueryCommand implements Callable<Integer> {
    @ArgGroup(multiplicity = "1")
    private Parties parties = new Parties();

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
    private List<String> keys = new ArrayList<>();

    @Mixin
    private ProxyOptions proxy = new ProxyOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        BlockChoice choice = block == null || block.equals("latest") ? BlockChoice.LATEST : BlockChoice.parse(block);
        List<TypedKey> wanted = KeyList.HEX.of(keys, System.in);
        return table == null ? askForAccounts(choice, wanted) : askTable(table, choice, wanted);
    }

    private int askForAccounts(BlockChoice choice, List<TypedKey> addresses) {
        StateReport report = state.ask(proxy.applyTo(parties.settings()), proxy, choice, addresses);
        new CommandOutput(spec.commandLine().getOut(), output).print(report, found -> found.text(state.showsProofs()));
        return report.hasUnreadable() ? ExitCode.UNREADABLE : ExitCode.OK;
    }

    private int askTable(String name, BlockChoice choice, List<TypedKey> wanted) {
        Answers answers;
        try (MorphogenClient client = MorphogenClient.connect(proxy.applyTo(parties.settings()))) {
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
                lines);
        new CommandOutput(spec.commandLine().getOut(), output).print(report, QueryCommand::text);
        return lines.stream().anyMatch(line -> line.outcome() == LookupLine.Outcome.UNREADABLE)
                ? ExitCode.UNREADABLE
                : ExitCode.OK;
    }

    private static String text(Report report) {
        TextTable lines = new TextTable("key", "found", "value");
        report.lookups().forEach(line -> lines.row(line.key(), line.outcome(), line.text()));
        return lines + System.lineSeparator() + "block " + report.blockNumber() + " " + report.blockHash();
    }

    /** The options that name the parties' coordinators: a settings file, or one endpoint for each party. */
    static final class Parties {
        @Option(
                names = "--config",
                required = true,
                paramLabel = "FILE",
                description = "Settings, YAML; see 'morphogen settings client'.")
        private @Nullable Path config;

        @ArgGroup(exclusive = false)
        private @Nullable Coordinators coordinators;

        ClientSettings settings() {
            if (config != null) {
                return SettingsFile.load(ServerProcess.requireFile(config), ClientSettings.class);
            }
            if (coordinators == null) {
                throw FailureReason.SETTINGS_INVALID.because("Give --config, or --party0 and --party1.");
            }
            try {
                return ClientSettings.of(
                        PartySettings.onLoopback(List.of(Endpoint.parse(coordinators.party0))),
                        PartySettings.onLoopback(List.of(Endpoint.parse(coordinators.party1))));
            } catch (IllegalArgumentException e) {
                throw FailureReason.SETTINGS_INVALID.because("--party0, --party1: " + e.getMessage() + ".");
            }
        }
    }

    /** The options that name one coordinator of each party, on loopback. */
    static final class Coordinators {
        @Option(
                names = "--party0",
                required = true,
                paramLabel = "HOST:PORT",
                description = "A coordinator of party 0, on loopback.")
        private String party0 = "";

        @Option(
                names = "--party1",
                required = true,
                paramLabel = "HOST:PORT",
                description = "A coordinator of party 1, on loopback.")
        private String party1 = "";
    }

    /** The result of a query, as {@code --output json} prints it. */
    record Report(
            String table, String snapshot, long epoch, long blockNumber, String blockHash, List<LookupLine> lookups) {}
}
