package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import org.morphogen.runtime.cli.CommandOutput;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** The mixin by which an admin command reaches the coordinators and the output. picocli sets the fields. */
@Command
final class AdminCall {
    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @ParentCommand
    private AdminCommand parent = new AdminCommand();

    CommandSpec spec() {
        return spec;
    }

    AdminOptions options() {
        return parent.options();
    }

    AdminClient client(Duration defaultTimeout) {
        return options().client(spec, defaultTimeout);
    }

    CommandOutput output() {
        return options().output(spec);
    }
}
