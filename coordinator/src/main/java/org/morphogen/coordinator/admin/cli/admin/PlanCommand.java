package org.morphogen.coordinator.admin.cli.admin;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.morphogen.protocol.v1.PlanRequest;
import org.morphogen.protocol.v1.PlanResponse;
import org.morphogen.protocol.v1.PlannedStep;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.runtime.cli.TextTable;
import org.morphogen.settings.ByteSize;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code morphogen admin plan}: tells which chunks will move. picocli sets the fields. */
@Command(
        name = "plan",
        mixinStandardHelpOptions = true,
        description = "Show which chunks will move to restore replicas and balance the nodes, or would move if"
                + " nodes were drained or lost. Nothing is changed.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {"0:done", "1:failed", "2:usage", "3:some chunks cannot have all their replicas"},
        footer = "JSON: steps[copies[node, chunks, bytes], releasing, fewestReplicas], problem.")
final class PlanCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Mixin
    private AdminCall admin = new AdminCall();

    @Option(names = "--drain", paramLabel = "NODE", description = "Plan as if this node were drained. Repeatable.")
    private List<String> drain = List.of();

    @Option(names = "--lose", paramLabel = "NODE", description = "Plan as if this node were gone. Repeatable.")
    private List<String> lose = List.of();

    /** The JSON document. */
    record Plan(List<Step> steps, String problem) {
        static Plan of(PlanResponse plan) {
            return new Plan(plan.getStepsList().stream().map(Step::of).toList(), plan.getProblem());
        }
    }

    /** One assignment of chunks on the way. */
    record Step(List<Copy> copies, List<String> releasing, int fewestReplicas) {
        static Step of(PlannedStep step) {
            return new Step(
                    step.getCopiesList().stream()
                            .map(copy -> new Copy(copy.getNodeId(), copy.getChunks(), copy.getBytes()))
                            .toList(),
                    step.getReleasingList(),
                    step.getFewestReplicas());
        }
    }

    /** What one node copies from others. */
    record Copy(String node, int chunks, long bytes) {
        String text() {
            return "%s %d chunks (%s)".formatted(node, chunks, new ByteSize(bytes).display());
        }
    }

    @Override
    public Integer call() {
        PlanRequest request =
                PlanRequest.newBuilder().addAllDrain(drain).addAllLose(lose).build();
        Plan plan = Plan.of(admin.client(TIMEOUT).askLeader(stub -> stub.plan(request)));
        admin.output().print(plan, PlanCommand::text);
        return plan.problem().isEmpty() ? ExitCode.OK : ExitCode.DEGRADED;
    }

    private static String text(Plan plan) {
        String problem = plan.problem().isEmpty() ? "" : "\n" + plan.problem();
        if (plan.steps().isEmpty()) {
            return "Nothing moves." + problem;
        }
        TextTable table = new TextTable("STEP", "COPIED BY", "RELEASED BY", "FEWEST REPLICAS");
        int number = 1;
        for (Step step : plan.steps()) {
            table.row(
                    Integer.toString(number++),
                    step.copies().isEmpty()
                            ? "-"
                            : step.copies().stream().map(Copy::text).collect(Collectors.joining(", ")),
                    step.releasing().isEmpty() ? "-" : String.join(", ", step.releasing()),
                    Integer.toString(step.fewestReplicas()));
        }
        long bytes = plan.steps().stream()
                .flatMap(step -> step.copies().stream())
                .mapToLong(Copy::bytes)
                .sum();
        return table + "\nIn all, nodes copy " + new ByteSize(bytes).display() + "." + problem;
    }
}
