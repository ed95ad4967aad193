package org.morphogen.deploy.launch;

import org.morphogen.deploy.launch.HelpGroups.Group;
import picocli.CommandLine.Command;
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
            "2:invalid usage or settings",
            "3:done, but the party is not fully serving, or the snapshot is wrong ('snapshot verify --strict')",
            "4:lookups fail ('admin status', 'probe')",
            "5:no coordinator could report the party's state ('admin status')",
            "6:a party corrupted an answer ('query', 'probe'). Do not retry: that could reveal what was read"
        })
final class MorphogenCommand {
    private static final HelpGroups COMMAND_GROUPS = new HelpGroups(
            Group.of("Try it", "demo"),
            Group.of("Read privately", "gateway", "query", "tokens", "round", "settings"),
            Group.of("Run a party", "party", "admin", "probe"),
            Group.of(
                    "Run a cluster",
                    "coordinator",
                    "node",
                    "zookeeper",
                    "snapshot",
                    "record",
                    "certificates",
                    "check"));

    @Spec
    void arrangeHelp(CommandSpec spec) {
        COMMAND_GROUPS.groupCommandsOf(spec);
        spec.usageMessage()
                .footer(
                        "",
                        InstalledCommands.HAS_SERVERS
                                ? "Start with 'morphogen demo'. A checkout also has the commands test, lint, bench and package."
                                : "Start with 'morphogen gateway --help'. The full release also has the demo and a party's servers.");
    }
}
