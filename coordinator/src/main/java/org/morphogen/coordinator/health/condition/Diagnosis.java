package org.morphogen.coordinator.health.condition;

import com.google.common.collect.Maps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.protocol.v1.MachineInfo;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;

/** Turns all that the checks have found into what an operator needs: each cause with its machine, and its effects marked as such. */
final class Diagnosis {
    private static final Set<Kind> OF_SUSPENSION = Set.of(
            Kind.NODE_MISSING,
            Kind.NODE_UNREACHABLE,
            Kind.NODE_DEGRADED,
            Kind.NODE_SHUT_OUT,
            Kind.REPAIRS_RECUR,
            Kind.CLIENT_PORT_UNREACHABLE,
            Kind.LINK_CUT);

    private final ObservedParty party;
    private final Members members;
    private final List<Problem> found;
    private final Map<Problem, Problem> roots;

    Diagnosis(ObservedParty party, Members members) {
        this.party = party;
        this.members = members;
        this.found = ProblemChecks.problems(party, members)
                .filter(problem -> !isOfSuspension(problem))
                .toList();
        this.roots = Maps.toMap(found, new Causes(party, members, found)::rootOf);
    }

    /** Returns the subjects of LINK_CUT. */
    List<String> cuts() {
        return found.stream()
                .filter(problem -> problem.getKind() == Kind.LINK_CUT)
                .map(Problem::getSubject)
                .toList();
    }

    /** @param lastingCuts those of {@link #cuts} that no load explains */
    List<Problem> problems(Set<String> lastingCuts) {
        return found.stream()
                .filter(problem -> !isOfGrowth(problem))
                .filter(problem -> {
                    Problem root = rootOf(problem);
                    return root.getKind() != Kind.LINK_CUT
                            || !fatalEffects(root).isEmpty()
                            || effects(root).anyMatch(cut -> lastingCuts.contains(cut.getSubject()));
                })
                .map(this::described)
                .toList();
    }

    private boolean isOfSuspension(Problem problem) {
        if (problem.getKind() == Kind.REPLICAS_MISSING) {
            return !members.suspended().isEmpty()
                    && ShardCheck.silentNodes(party, problem).stream().allMatch(this::isSuspended);
        }
        return OF_SUSPENSION.contains(problem.getKind()) && isSuspended(problem.getSubject());
    }

    private boolean isSuspended(String id) {
        return members.of(id).filter(Members::isSuspended).isPresent();
    }

    private boolean isOfGrowth(Problem problem) {
        return members.growsFrom() > 0
                && rootOf(problem).getKind() == Kind.REPLICAS_MISSING
                && ShardCheck.fewestReady(party) >= members.growsFrom();
    }

    private Problem described(Problem problem) {
        Problem root = rootOf(problem);
        Problem.Builder described = problem.toBuilder();
        machineOf(problem).ifPresent(described::setMachine);
        if (!root.equals(problem)) {
            return described.setCausedBy(root.getKind()).build();
        }
        String where = problem.getDescription().contains(described.getMachine())
                ? ""
                : " It concerns the machine " + described.getMachine() + ".";
        String fatal = fatalEffects(problem);
        return described
                .setDescription(problem.getDescription()
                        + where
                        + (fatal.isEmpty() ? "" : " Lookups fail because of it: " + fatal + "."))
                .build();
    }

    private Optional<String> machineOf(Problem problem) {
        List<String> silent = ShardCheck.silentNodes(party, problem);
        return members.of(silent.size() == 1 ? silent.getFirst() : problem.getSubject())
                .map(MachineInfo::getName);
    }

    private String fatalEffects(Problem root) {
        return effects(root)
                .map(Problem::getKind)
                .filter(kind -> kind != root.getKind() && ProblemChecks.FATAL.contains(kind))
                .distinct()
                .map(Kind::name)
                .collect(Collectors.joining(", "));
    }

    private Problem rootOf(Problem problem) {
        return roots.getOrDefault(problem, problem);
    }

    /** Includes the cause itself. */
    private Stream<Problem> effects(Problem root) {
        return found.stream().filter(problem -> rootOf(problem).equals(root));
    }
}
