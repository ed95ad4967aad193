package org.morphogen.coordinator.admin.cli.admin;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code morphogen admin}, which groups the commands with which an operator manages a party. */
@Command(
        name = "admin",
        mixinStandardHelpOptions = true,
        description = "Manage a party: show its state and publish snapshots.",
        subcommands = {
            StatusCommand.class,
            MachinesCommand.class,
            TokenCommand.class,
            SuspendCommand.class,
            RemoveCommand.class,
            NodesCommand.class,
            GenerationsCommand.class,
            PublishCommand.class,
            ServeCommand.class,
            AbandonCommand.class,
            AdoptCommand.class,
            SaveCommand.class,
            RestoreCommand.class,
            PruneCommand.class,
            ApproveCommand.class,
            ReadmitCommand.class,
            DrainCommand.class,
            RenewCommand.class,
            PlanCommand.class,
            ChangesCommand.class,
            DigestsCommand.class
        })
public final class AdminCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Mixin
    private AdminOptions options = new AdminOptions();

    /** Returns the options that all {@code admin} commands share. */
    AdminOptions options() {
        return options;
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Missing command; use one of "
                        + String.join(", ", spec.subcommands().keySet()) + ".");
    }
}
