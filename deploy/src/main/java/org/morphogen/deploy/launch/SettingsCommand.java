package org.morphogen.deploy.launch;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.morphogen.client.ClientSettings;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.coordinator.cli.admin.AdminSettings;
import org.morphogen.node.NodeSettings;
import org.morphogen.settings.SettingsDocumentation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code morphogen settings}: prints a description of all settings of a program. */
@Command(name = "settings", description = "Print the reference of a settings file.", mixinStandardHelpOptions = true)
final class SettingsCommand implements Callable<Integer> {
    @Parameters(paramLabel = "KIND", description = "Kind of settings file: ${COMPLETION-CANDIDATES}.")
    private Kind kind = Kind.NODE;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        out.print(SettingsDocumentation.markdown(kind.type));
        out.flush();
        return 0;
    }

    /** The program whose settings are printed. */
    enum Kind {
        COORDINATOR(CoordinatorSettings.class),
        NODE(NodeSettings.class),
        CLIENT(ClientSettings.class),
        ADMIN(AdminSettings.class);

        private final Class<? extends Record> type;

        Kind(Class<? extends Record> type) {
            this.type = type;
        }

        Class<? extends Record> type() {
            return type;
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
