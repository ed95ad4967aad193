package org.morphogen.coordinator.admin.cli.admin;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyCondition.State;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;

/**
 * Combines the answers of a party's coordinators into one status. A coordinator that reaches ZooKeeper describes the
 * party. Each other coordinator adds the problem that it is cut off or does not answer, because its clients read an old
 * view or none, and what it cannot do for the party.
 */
final class PartyStatusMerger {
    /** Problems of a coordinator, of which the others do not know. */
    private static final List<Kind> OWN =
            List.of(Kind.ZOOKEEPER_AWAY, Kind.RENEWAL_FAILED, Kind.BACKUP_FAILED, Kind.ROWS_DIFFER, Kind.CANNOT_HEAL);

    /** What the others see of a machine whose ZooKeeper hangs. */
    private static final Set<Kind> WITHOUT_ZOOKEEPER =
            Set.of(Kind.NODE_MISSING, Kind.COORDINATOR_UNREACHABLE, Kind.REPLICAS_MISSING);

    private PartyStatusMerger() {}

    /** Returns the party's status. If no coordinator has answered, throws the failure of the last one. */
    static PartyStatus of(List<AdminClient.Answer<PartyStatus>> answers) {
        List<PartyStatus> statuses =
                answers.stream().flatMap(answer -> answer.value().stream()).toList();
        PartyStatus main = statuses.stream()
                .filter(status -> problems(status, Kind.ZOOKEEPER_AWAY).isEmpty())
                .min(Comparator.comparing(PartyStatusMerger::isCutOff))
                .or(() -> statuses.stream().findFirst())
                .orElseThrow(() -> answers.getLast().failure().orElseThrow());
        List<Problem> others = new ArrayList<>();
        statuses.stream()
                .filter(status -> !status.equals(main))
                .forEach(status -> OWN.forEach(kind -> others.addAll(problems(status, kind))));
        // Every coordinator's own lookups find that the parties' rows differ.
        others.removeIf(problem -> problem.getKind() == Kind.ROWS_DIFFER
                && problem.getSubject().isEmpty()
                && !problems(main, Kind.ROWS_DIFFER).isEmpty());
        others.replaceAll(problem -> beside(main, problem));
        answers.forEach(answer -> answer.failure()
                .ifPresent(failure -> others.add(silent(answer.coordinator().toString(), failure))));
        PartyCondition condition = others.isEmpty() ? main.getCondition() : with(others, main);
        // Each coordinator has its own disk, and may have its own execution clients. Their figures for a node differ.
        Set<Map.Entry<PartyWarning.Kind, String>> seen = new HashSet<>();
        condition.getWarningsList().forEach(warning -> seen.add(Map.entry(warning.getKind(), warning.getSubject())));
        List<PartyWarning> warnings = statuses.stream()
                .flatMap(status -> status.getCondition().getWarningsList().stream())
                .filter(warning -> seen.add(Map.entry(warning.getKind(), warning.getSubject())))
                .toList();
        PartyCondition.Builder merged = condition.toBuilder().addAllWarnings(warnings);
        // Only the leader recovers.
        statuses.stream()
                .map(status -> status.getCondition().getRecovery())
                .filter(recovery -> !recovery.getSource().isEmpty())
                .forEach(merged::setRecovery);
        return main.toBuilder().setCondition(merged).build();
    }

    private static boolean isCutOff(PartyStatus status) {
        return problems(status, Kind.LINK_CUT).stream()
                .anyMatch(problem -> problem.getSubject().equals(status.getCoordinatorId()));
    }

    /** A coordinator that is cut off blames the machines of the others. */
    private static Problem beside(PartyStatus main, Problem problem) {
        boolean follows = problem.getKind() == Kind.ZOOKEEPER_AWAY
                && problems(main, Kind.MACHINE_AWAY).stream()
                        .anyMatch(away -> away.getMachine().equals(problem.getMachine())
                                || problems(main, Kind.ZOOKEEPER_AWAY).stream()
                                        .anyMatch(own -> own.getCausedBy() == Kind.MACHINE_AWAY));
        return problem.toBuilder()
                .setCausedBy(follows ? Kind.MACHINE_AWAY : Kind.UNSPECIFIED)
                .build();
    }

    private static PartyCondition with(List<Problem> others, PartyStatus main) {
        PartyCondition.Builder condition = main.getCondition().toBuilder();
        for (Problem.Builder problem : condition.getProblemsBuilderList()) {
            if (WITHOUT_ZOOKEEPER.contains(problem.getKind())
                    && !problem.getMachine().isEmpty()
                    && others.stream()
                            .anyMatch(other -> other.getKind() == Kind.ZOOKEEPER_AWAY
                                    && other.getCausedByValue() == 0
                                    && other.getMachine().equals(problem.getMachine()))) {
                problem.setCausedBy(Kind.ZOOKEEPER_AWAY);
            }
        }
        condition.addAllProblems(others);
        return condition.getState() == State.SERVING
                ? condition.setState(State.DEGRADED).build()
                : condition.build();
    }

    private static List<Problem> problems(PartyStatus status, Kind kind) {
        return status.getCondition().getProblemsList().stream()
                .filter(problem -> problem.getKind() == kind)
                .toList();
    }

    private static Problem silent(String coordinator, MorphogenException failure) {
        return Problem.newBuilder()
                .setKind(Kind.COORDINATOR_UNREACHABLE)
                .setSubject(coordinator)
                .setDescription(String.valueOf(failure.getMessage()))
                .setAdvice("Start it or its machine, or repair the network between it and you.")
                .build();
    }
}
