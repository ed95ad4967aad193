package org.morphogen.party.notify;

import com.google.common.collect.Sets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.morphogen.protocol.v1.MachineInfo;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.PartyWarning;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.server.cluster.LookupVerdict;

/**
 * A party's state in codes and public names alone, so that it can leave the machine.
 *
 * @param reasons the names of its problems, warnings and {@link Code}s
 * @param machines the public name of the machine that a reason concerns, by reason
 */
public record PartyHealth(boolean isDown, SortedSet<String> reasons, Map<String, String> machines) {
    /** Each reason is sent once a day, and with these the next machine's is news. */
    private static final Set<Problem.Kind> BY_NODE =
            Set.of(Problem.Kind.MACHINE_AWAY, Problem.Kind.NODE_SHUT_OUT, Problem.Kind.REPAIRS_RECUR);

    /** What the coordinator cannot report. */
    public enum Code {
        STARTING,
        START_FAILED,
        COORDINATOR_UNREACHABLE,
        DISK_FULL,
        REJOINING,
        REPAIRS_RECUR,
        CANNOT_HEAL
    }

    public static PartyHealth of(PartyCondition condition) {
        boolean isDown = !LookupVerdict.isYes(condition);
        SortedSet<String> reasons = new TreeSet<>();
        Map<String, String> machines = new HashMap<>();
        for (Problem problem : condition.getProblemsList()) {
            // An outage is one message anyway, whatever its reasons.
            if (isDown || problem.getCausedByValue() == 0) {
                String reason = reason(problem.getKind(), problem.getSubject());
                reasons.add(reason);
                if (!problem.getMachine().isEmpty() && problem.getCausedByValue() == 0) {
                    machines.putIfAbsent(reason, problem.getMachine());
                }
            }
        }
        if (!condition.getRecovery().getSource().isEmpty()) {
            reasons.add(Code.REJOINING.name());
        }
        // The operators have chosen their engines, so that is no trouble to call them about.
        condition.getWarningsList().stream()
                .filter(warning -> warning.getKind() != PartyWarning.Kind.FOLDS_OFF)
                .forEach(warning -> reasons.add(warning.getKind().name()));
        return new PartyHealth(isDown, reasons, machines);
    }

    private static String reason(Problem.Kind kind, String subject) {
        return BY_NODE.contains(kind) ? kind + ":" + subject : kind.name();
    }

    public static PartyHealth down(Code code) {
        return new PartyHealth(true, new TreeSet<>(Set.of(code.name())), Map.of());
    }

    public PartyHealth with(Code code, boolean holds) {
        return holds ? with(List.of(code.name())) : this;
    }

    public PartyHealth with(Collection<String> codes) {
        SortedSet<String> more = new TreeSet<>(reasons);
        more.addAll(codes);
        return new PartyHealth(isDown, more, machines);
    }

    public PartyHealth withAway(MachineInfo machine) {
        String reason = reason(Problem.Kind.MACHINE_AWAY, machine.getNodeId());
        Map<String, String> more = new HashMap<>(machines);
        more.put(reason, machine.getName());
        return new PartyHealth(isDown, with(List.of(reason)).reasons, more);
    }

    public PartyHealth without(Set<String> codes) {
        return new PartyHealth(isDown, new TreeSet<>(Sets.difference(reasons, codes)), machines);
    }

    /** Lists some of the reasons for people. */
    String text(Collection<String> some) {
        return some.stream()
                .map(reason -> reason + (machines.containsKey(reason) ? " (" + machines.get(reason) + ")" : ""))
                .collect(Collectors.joining(", "));
    }
}
