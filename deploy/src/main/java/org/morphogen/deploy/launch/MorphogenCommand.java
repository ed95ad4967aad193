package org.morphogen.deploy.launch;

import java.util.List;
import org.morphogen.coordinator.cli.RecordCommand;
import org.morphogen.coordinator.cli.SnapshotCommand;
import org.morphogen.coordinator.cli.admin.AdminCommand;
import org.morphogen.deploy.certificates.CertificatesCommand;
import org.morphogen.deploy.demo.DemoCommand;
import org.morphogen.deploy.launch.HelpGroups.Group;
import org.morphogen.deploy.warmup.WarmUpCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The command {@code morphogen}, which groups all others. */
@Command(
        name = "morphogen",
        description = {
            "A private Ethereum RPC endpoint for wallets.",
            "It reads state from two parties by private information retrieval (PIR). Unless they collude, neither"
                    + " learns which accounts a wallet reads."
        },
        optionListHeading = "%nOptions:%n",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:failed; the reason is on stderr",
            "2:wrong usage, or settings that cannot be used",
            "3:done, but the party is not fully serving",
            "4:lookups fail ('admin status', 'probe')",
            "5:no coordinator could tell the party's state ('admin status')",
            "6:a party corrupted an answer ('query', 'probe'). Do not retry: that could reveal what was read"
        },
        footer = {"", "'morphogen test' runs the tests. Start with 'morphogen demo'."})
final class MorphogenCommand {
    static final List<Class<?>> SUBCOMMANDS = List.of(
            DemoCommand.class,
            QueryCommand.class,
            ProbeCommand.class,
            GatewayCommand.class,
            TokensCommand.class,
            RoundCommand.class,
            SnapshotCommand.class,
            RecordCommand.class,
            CoordinatorCommand.class,
            NodeCommand.class,
            ZooKeeperCommand.class,
            AdminCommand.class,
            SettingsCommand.class,
            CheckCommand.class,
            CertificatesCommand.class,
            WarmUpCommand.class,
            ManualCommand.class,
            HelpCommand.class);

    private static final HelpGroups COMMAND_GROUPS = new HelpGroups(
            Group.of("Try it", "demo"),
            Group.of("Read privately", "gateway", "query", "tokens", "round"),
            Group.of("Set up a party", "snapshot", "record", "certificates", "settings", "check"),
            Group.of("Run a party", "coordinator", "node", "zookeeper", "admin", "probe"));

    @Spec
    void groupCommands(CommandSpec spec) {
        COMMAND_GROUPS.groupCommandsOf(spec);
    }

    /**
     * Returns the subcommands that these arguments need. Picocli studies every command that it is given, which for all of
     * them takes longer than the rest of a server's start.
     */
    static List<Class<?>> subcommandsFor(String[] arguments) {
        List<Class<?>> named = SUBCOMMANDS.stream()
                .filter(command -> arguments.length > 0 && command != HelpCommand.class)
                .filter(command -> command.getAnnotation(Command.class).name().equals(arguments[0]))
                .toList();
        return named.isEmpty() ? SUBCOMMANDS : named;
    }
}
