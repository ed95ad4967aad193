package org.morphogen.deploy.launch;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.morphogen.client.ClientSettings;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.coordinator.admin.cli.admin.AdminSettings;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.NodeSettings;
import org.morphogen.settings.SettingsDocumentation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code morphogen settings}: prints a description of all settings of a program. */
@Command(name = "settings", description = "Print the reference for a settings file.", mixinStandardHelpOptions = true)
final class SettingsCommand implements Callable<Integer> {
    @Parameters(paramLabel = "KIND", description = "Kind of settings file: ${COMPLETION-CANDIDATES}.")
    private Kind kind = Kind.NODE;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        if (kind != Kind.CLIENT && !InstalledCommands.HAS_SERVERS) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "The wallet archive includes only 'settings client'. Install the full release for the others.");
        }
        PrintWriter out = spec.commandLine().getOut();
        out.print(SettingsDocumentation.markdown(kind.type()));
        out.flush();
        return 0;
    }

    /** The program whose settings are printed. */
    enum Kind {
        COORDINATOR,
        NODE,
        CLIENT,
        ADMIN;

        /** Loads only this kind's class, since the archive for wallets lacks the others. */
        Class<? extends Record> type() {
            return switch (this) {
                case COORDINATOR -> CoordinatorSettings.class;
                case NODE -> NodeSettings.class;
                case CLIENT -> ClientSettings.class;
                case ADMIN -> AdminSettings.class;
            };
        }

        /** Returns the name as one types it; help and completion show it. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }

        String text() {
            return this == ADMIN ? "an administrator" : "a " + this;
        }
    }
}
