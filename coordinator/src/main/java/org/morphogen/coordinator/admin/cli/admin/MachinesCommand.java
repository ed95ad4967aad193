package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.morphogen.protocol.v1.MachineInfo;
import org.morphogen.protocol.v1.MachineList;
import org.morphogen.protocol.v1.MachinesRequest;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.cli.TextTable;
import org.morphogen.settings.ByteSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code morphogen admin machines}. picocli sets the fields. */
@Command(
        name = "machines",
        mixinStandardHelpOptions = true,
        description = "List the party's machines, and say what it survives.",
        footer = "JSON: name, replicas, survives, machines[name, state (UP, AWAY, JOINING, LEAVING, SUSPENDED), roles,"
                + " sharePercent, memoryBytes, version, node, address].")
final class MachinesCommand implements Callable<Integer> {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Mixin
    private AdminCall admin = new AdminCall();

    /** The JSON document. */
    record Report(String name, int replicas, String survives, List<Line> machines) {}

    record Line(
            String name,
            MachineInfo.State state,
            List<String> roles,
            int sharePercent,
            long memoryBytes,
            String version,
            String node,
            String address) {

        static Line of(MachineInfo machine) {
            return new Line(
                    machine.getName(),
                    machine.getState(),
                    machine.getRolesList(),
                    machine.getSharePercent(),
                    machine.getRoomBytes(),
                    machine.getRelease(),
                    machine.getNodeId(),
                    machine.getHost());
        }
    }

    @Override
    public Integer call() {
        MachineList list =
                admin.options().supervisor(TIMEOUT).ask(stub -> stub.machines(MachinesRequest.getDefaultInstance()));
        List<Line> lines = list.getMachinesList().stream().map(Line::of).toList();
        admin.output()
                .print(
                        new Report(list.getName(), list.getReplicas(), list.getSurvives(), lines),
                        MachinesCommand::text);
        return ExitCode.OK;
    }

    private static String text(Report report) {
        TextTable table = new TextTable("machine", "state", "roles", "share", "memory", "version", "node", "address");
        for (Line one : report.machines()) {
            table.row(
                    one.name(),
                    one.state(),
                    String.join(", ", one.roles()),
                    one.sharePercent() + "%",
                    new ByteSize(one.memoryBytes()),
                    one.version(),
                    one.node(),
                    one.address());
        }
        return "%s%n%n%s%nWallets and the other party name it %s".formatted(table, report.survives(), report.name());
    }
}
