package org.morphogen.deploy.launch;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.curator.framework.state.ConnectionStateManager;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.launch.HelpGroups.Group;
import org.morphogen.party.Party;
import org.morphogen.party.settings.PartyOptions;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.transport.ReloadingFiles;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
        name = "party",
        description = {
            "Run a whole party on this machine, with one folder and one public port.",
            "The first start builds or fetches the snapshot. The same command resumes after an interruption, and later"
                    + " simply starts the party. @FILE reads options from a file."
        },
        preprocessor = ArgumentFiles.class,
        abbreviateSynopsis = true,
        footerHeading = "%nExamples for the first and the second operator:%n",
        footer = {
            "  morphogen party --domain pir.a.example --ethereum-node URL --accept-terms \\",
            "      --state state.rlp.gz --other pir.b.example",
            "  morphogen party --domain pir.b.example --ethereum-node URL --accept-terms \\",
            "      --join pir.a.example --token-file join-token"
        },
        mixinStandardHelpOptions = true)
final class PartyCommand implements Callable<Integer> {
    private static final HelpGroups OPTION_GROUPS = new HelpGroups(
            Group.of("Chain and snapshot", "--ethereum-node", "--state", "--other", "--join", "--token-file"),
            Group.of("Public port", "--domain", "--listen", "--trusted-proxy"),
            Group.of(
                    "Certificate",
                    "--accept-terms",
                    "--email",
                    "--acme-directory",
                    "--acme-trusted",
                    "--certificate",
                    "--private-key"),
            Group.of("This machine", "--folder", "--memory", "--private-ports", "--set"),
            Group.of("Several machines", "--member-address", "--member-nat", "--member-of", "--member-token-file"),
            Group.of("Accidents", "--notify", "--notify-file", "--http-listen", "--no-rejoin"),
            Group.of("Growing into a cluster", "--write-settings", "--ingress-only"));

    @Mixin
    private PartyOptions options = new PartyOptions();

    private CommandSpec spec = CommandSpec.create();

    @Spec
    void arrangeHelp(CommandSpec given) {
        spec = given;
        OPTION_GROUPS.groupOptionsOf(given);
    }

    @Override
    public Integer call() {
        // The party's output is for its operator, and tells of a missing quorum or a new member itself.
        for (Class<?> chatty : List.of(ConnectionStateManager.class, ReloadingFiles.class)) {
            ((Logger) LoggerFactory.getLogger(chatty)).setLevel(Level.ERROR);
        }
        Party party =
                new Party(options, ClusterPlan.ownLauncher(), spec.commandLine().getOut());
        ServerProcess.run(party::run, party::close);
        return ExitCode.OK;
    }
}
