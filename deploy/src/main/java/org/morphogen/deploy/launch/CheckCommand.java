package org.morphogen.deploy.launch;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.morphogen.client.ClientSettings;
import org.morphogen.coordinator.CoordinatorSettings;
import org.morphogen.coordinator.cli.ExitCode;
import org.morphogen.coordinator.cli.TextTable;
import org.morphogen.coordinator.cli.admin.AdminSettings;
import org.morphogen.coordinator.feed.ExecutionClientProbe;
import org.morphogen.coordinator.feed.ExecutionClientReport;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.node.EngineChoice;
import org.morphogen.node.NodeSettings;
import org.morphogen.node.engine.EngineAvailability;
import org.morphogen.node.memory.MachineMemory;
import org.morphogen.protocol.v1.Role;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.server.web.WebSocketServer;
import org.morphogen.server.zookeeper.ZooKeeperConnection;
import org.morphogen.settings.SettingsFile;
import org.morphogen.transport.Expiry;
import org.morphogen.transport.GrpcChannels;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code morphogen check}: tells all mistakes of a settings file before a process starts with it. */
@Command(
        name = "check",
        description = {
            "Check a settings file of a node, coordinator, client or administrator, with the certificates that it names.",
            "Prints what is in force and where it comes from. Starts nothing.",
            "Tries the execution clients of a coordinator, and connects to nobody else."
        },
        mixinStandardHelpOptions = true)
final class CheckCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The settings file.")
    private Path file = Path.of("");

    @Option(names = "--offline", description = "Do not try the execution clients.")
    private boolean offline;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws InterruptedException {
        SettingsCommand.Kind kind = kind(SettingsFile.keys(ServerProcess.requireFile(file)));
        SettingsFile.Loaded<?> loaded = SettingsFile.explain(file, kind.type(), System.getenv());
        TextTable table = new TextTable("key", "value", "from");
        loaded.inForce().forEach(value -> table.row(value.key(), value.value(), value.source()));
        PrintWriter out = spec.commandLine().getOut();
        out.println(table);
        List<String> mistakes = new ArrayList<>(mistakes(loaded.settings()));
        mistakes.addAll(endedCertificates());
        if (!offline && loaded.settings() instanceof CoordinatorSettings coordinator) {
            for (ExecutionClientProbe probe : coordinator.chain().probes()) {
                try (probe) {
                    mistakes.addAll(print(probe.report(), out));
                }
            }
        }
        mistakes.forEach(mistake -> out.println("wrong: " + mistake));
        out.println(mistakes.isEmpty() ? "These settings, of " + kind.text() + ", can be used." : "");
        out.flush();
        return mistakes.isEmpty() ? ExitCode.OK : ExitCode.USAGE;
    }

    /** Returns the mistakes. A client that is down is none: settings are often checked before it runs. */
    private static List<String> print(ExecutionClientReport report, PrintWriter out) {
        if (!report.answered()) {
            report.lacks().forEach(why -> out.println("warning: not tried, because the " + why));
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
                "The file has none of the keys that tell whose settings it has:"
                        + " nodeId (a node), coordinatorId (a coordinator), party0 (a client), coordinators (an administrator).");
    }

    private static List<String> mistakes(Record settings) {
        return switch (settings) {
            case NodeSettings node ->
                found(
                        () -> GrpcServers.check(Role.NODE, node.listen(), node.tls(), node.clients()),
                        () -> node.web().ifPresent(web -> WebSocketServer.check(web, node.clients())),
                        () -> ZooKeeperConnection.check(node.zookeeper()),
                        () -> checkMemory(node));
            case CoordinatorSettings coordinator ->
                found(
                        () -> GrpcServers.check(
                                Role.COORDINATOR, coordinator.listen(), coordinator.tls(), coordinator.clients()),
                        () -> coordinator.web().ifPresent(web -> WebSocketServer.check(web, coordinator.clients())),
                        () -> ZooKeeperConnection.check(coordinator.zookeeper()),
                        () -> coordinator.otherParty().ifPresent(other -> GrpcChannels.checkClient(other.tls())));
            case ClientSettings client ->
                found(
                        () -> GrpcChannels.checkClient(client.party0().tls()),
                        () -> GrpcChannels.checkClient(client.party1().tls()));
            case AdminSettings admin -> found(() -> GrpcChannels.checkClient(admin.tls()));
            default -> throw new IllegalArgumentException(settings.getClass().getName());
        };
    }

    /** Returns which of the files that the checks have read are of no use any more. */
    private static List<String> endedCertificates() {
        Instant now = Instant.now();
        return Expiry.ends().entrySet().stream()
                .filter(end -> end.getValue().isBefore(now))
                .map(end -> end.getKey() + ": its certificate has ended at " + end.getValue() + ".")
                .toList();
    }

    /** A GPU's memory is not the machine's. */
    private static void checkMemory(NodeSettings node) {
        boolean mayUseGpu = node.engine() == EngineChoice.CUDA || node.engine() == EngineChoice.AUTO;
        if (!mayUseGpu || !hasGpu(node.memory().bytes())) {
            MachineMemory.requireAtLeast(node.memory().bytes());
        }
    }

    private static boolean hasGpu(long bytes) {
        return switch (EngineChoice.CUDA.find(bytes)) {
            case EngineAvailability.Available found -> {
                found.engine().close();
                yield true;
            }
            case EngineAvailability.Unavailable _ -> false;
        };
    }

    private static List<String> found(Runnable... checks) {
        List<String> mistakes = new ArrayList<>();
        for (Runnable check : checks) {
            try {
                check.run();
            } catch (MorphogenException e) {
                mistakes.add(String.valueOf(e.getMessage()));
            }
        }
        return mistakes;
    }
}
