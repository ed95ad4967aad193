package org.morphogen.deploy.launch;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.coordinator.feed.probe.ExecutionClientProbe;
import org.morphogen.coordinator.feed.probe.ExecutionClientReport;
import org.morphogen.deploy.check.CertificateChecks;
import org.morphogen.deploy.check.Finding;
import org.morphogen.deploy.check.PeerChecks;
import org.morphogen.failure.FailureReason;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.cli.TextTable;
import org.morphogen.settings.SettingsFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code morphogen check}: tells all mistakes of a settings file before a process starts with it. */
@Command(
        name = "check",
        description = {
            "Check a settings file without starting anything.",
            "The file can be for a node, coordinator, client or administrator. The output shows each"
                    + " effective setting and where it comes from.",
            "For a server, it also checks the certificates' names and chains, ZooKeeper, the other party and"
                    + " the execution"
                    + " clients. A service that is not running yet only causes a warning."
        },
        mixinStandardHelpOptions = true)
final class CheckCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The settings file.")
    private Path file = Path.of("");

    @Option(names = "--offline", description = "Skip the checks that need a connection.")
    private boolean offline;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        SettingsCommand.Kind kind = kind(SettingsFile.keys(ServerProcess.requireFile(file)));
        List<String> warnings = new ArrayList<>();
        SettingsFile.Loaded<?> loaded = ServerSettings.explain(file, kind.type(), System.getenv(), warnings::add);
        TextTable table = new TextTable("key", "value", "from");
        loaded.inForce().forEach(value -> table.row(value.key(), value.value(), value.source()));
        PrintWriter out = spec.commandLine().getOut();
        out.println(table);
        List<String> mistakes = new ArrayList<>(StartChecks.mistakes(loaded.settings(), warnings::add));
        warnings.forEach(warning -> out.println("warning: " + warning));
        mistakes.addAll(print(CertificateChecks.of(loaded.settings(), offline), out));
        if (!offline) {
            mistakes.addAll(print(PeerChecks.of(loaded.settings()), out));
        }
        if (!offline && loaded.settings() instanceof CoordinatorSettings coordinator) {
            for (ExecutionClientProbe probe : coordinator.chain().probes()) {
                try (probe) {
                    mistakes.addAll(print(probe.report(), out));
                }
            }
        }
        mistakes.forEach(mistake -> out.println("wrong: " + mistake));
        out.println(mistakes.isEmpty() ? "These settings are valid for " + kind.text() + "." : "");
        out.flush();
        return mistakes.isEmpty() ? ExitCode.OK : ExitCode.USAGE;
    }

    /** Returns the mistakes, which are printed last. */
    private static List<String> print(List<Finding> findings, PrintWriter out) {
        List<String> mistakes = new ArrayList<>();
        for (Finding finding : findings) {
            switch (finding.level()) {
                case OK -> out.println("ok: " + finding.text());
                case WARNING -> out.println("warning: " + finding.text());
                case WRONG -> mistakes.add(finding.text());
            }
        }
        return mistakes;
    }

    /** Returns the mistakes. A client that is down is none: settings are often checked before it runs. */
    private static List<String> print(ExecutionClientReport report, PrintWriter out) {
        if (!report.answered()) {
            report.lacks().forEach(why -> out.println("warning: not checked, because the " + why));
            return List.of();
        }
        TextTable table = new TextTable("execution client", report.client());
        report.facts().forEach(table::row);
        out.println();
        out.println(table);
        report.warnings().forEach(warning -> out.println("warning: " + warning));
        return report.lacks().stream()
                .map(lack -> report.client() + " cannot feed a party: " + lack)
                .toList();
    }

    private static SettingsCommand.Kind kind(Set<String> keys) {
        if (keys.contains("nodeId")) {
            return SettingsCommand.Kind.NODE;
        }
        if (keys.contains("coordinatorId")) {
            return SettingsCommand.Kind.COORDINATOR;
        }
        if (keys.contains("party0") || keys.contains("party1")) {
            return SettingsCommand.Kind.CLIENT;
        }
        if (keys.contains("coordinators")) {
            return SettingsCommand.Kind.ADMIN;
        }
        throw FailureReason.SETTINGS_INVALID.because(
                "Cannot tell what kind of settings file this is. It needs one of these keys:"
                        + " nodeId (a node), coordinatorId (a coordinator), party0 (a client), coordinators (an administrator).");
    }
}
