package org.morphogen.coordinator.health.condition;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.morphogen.coordinator.following.epoch.StallReason;
import org.morphogen.protocol.v1.PartyCondition;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.protocol.v1.Problem.Kind;

/**
 * Turns advice for clusters into advice for {@code morphogen party}, which starts and repairs its servers itself.
 *
 * @param adminSettings the file that the operator's commands must name
 * @param hasMembers whether the party has several machines
 */
public record SupervisedAdvice(Path adminSettings, BooleanSupplier hasMembers) {
    private static final String RESTARTS =
            "The party restarts a server that exits or hangs. If this persists, its output says why.";

    private static final String MACHINE_AWAY =
            "'morphogen admin machines' shows whether its machine is away. Start that, or remove it if it is lost for good. On a machine that is up, the party restarts its servers itself.";
    private static final String QUORUM_LOST =
            "That passes by itself while most of the voting machines are up. If it lasts for minutes, start those that 'morphogen admin machines' shows as away. Only if they are lost for good, run 'morphogen admin remove --refound' with their names.";
    private static final Map<Kind, String> FOR_MEMBERS = Map.of(
            Kind.NODE_MISSING, MACHINE_AWAY,
            Kind.NODE_UNREACHABLE, MACHINE_AWAY,
            Kind.ZOOKEEPER_AWAY, QUORUM_LOST,
            Kind.NO_LEADER, QUORUM_LOST,
            Kind.LINK_CUT, "Check the network and the firewalls between these machines.",
            Kind.NODE_OF_OTHER_CLUSTER, "Remove its machine, and add it again with an empty folder.");

    /** "Its" introduces a command of the other party's operator. */
    private static final Pattern OWN_COMMAND = Pattern.compile("(?<!its )'morphogen admin ");

    public SupervisedAdvice(Path adminSettings) {
        this(adminSettings, () -> false);
    }

    public PartyCondition applyTo(PartyCondition condition) {
        boolean rowsLost = isStalledBy(condition, StallReason.ROWS_LOST);
        boolean lacksBlocks = isStalledBy(condition, StallReason.NO_BLOCKS);
        PartyCondition.Builder result = condition.toBuilder();
        for (Problem.Builder problem : result.getProblemsBuilderList()) {
            if (rowsLost && problem.getKind() == Kind.HEAD_STALLED) {
                problem.setDescription("No blocks are being applied, because the node has lost rows.");
            }
            if (lacksBlocks && problem.getKind() == Kind.HEAD_STALLED) {
                problem.setAdvice("Check that the execution client is running. If the blocks are gone for good, the"
                        + " party rejoins the other one automatically.");
            }
            problem.setDescription(withSettings(problem.getDescription()))
                    .setAdvice(withSettings(advice(problem.getKind(), rowsLost).orElse(problem.getAdvice())));
        }
        result.getWarningsBuilderList().forEach(warning -> warning.setAdvice(withSettings(warning.getAdvice())));
        return result.build();
    }

    private static boolean isStalledBy(PartyCondition condition, StallReason reason) {
        return condition.getProblemsList().stream()
                .anyMatch(problem -> problem.getCode().equals(reason.code()));
    }

    private Optional<String> advice(Kind kind, boolean rowsLost) {
        if (hasMembers.getAsBoolean() && FOR_MEMBERS.containsKey(kind)) {
            return Optional.of(FOR_MEMBERS.get(kind));
        }
        if (rowsLost
                && Set.of(Kind.SHARD_DOWN, Kind.HEAD_STALLED, Kind.NODE_DEGRADED)
                        .contains(kind)) {
            return Optional.of(
                    "The party loads its snapshot again, restores a backup or joins the other party, whichever is quickest."
                            + " If you need to act, its output says so.");
        }
        return Optional.ofNullable(Map.of(
                        Kind.ZOOKEEPER_AWAY,
                        RESTARTS,
                        Kind.NODE_MISSING,
                        RESTARTS,
                        Kind.NODE_UNREACHABLE,
                        RESTARTS,
                        Kind.REPLICAS_MISSING,
                        "The party restores its replicas by itself, once enough machines are up and have room. It waits 'healAfter', by default 15 minutes, for a machine that is away.",
                        Kind.NO_LEADER,
                        "The coordinator leads again within a minute of reaching ZooKeeper.",
                        Kind.SHARD_DOWN,
                        "If the node is starting, loading or catching up, wait for it. Any other cause is"
                                + " listed below.",
                        Kind.RECORDS_LOST,
                        "The party rebuilds the records once its node has loaded its rows.",
                        Kind.NO_GENERATION,
                        "The party publishes its snapshot by itself. If you need to act, its output says so.")
                .get(kind));
    }

    private String withSettings(String text) {
        String file = adminSettings.toString();
        String word = file.matches("[\\w./-]+") ? file : '"' + file + '"';
        return OWN_COMMAND.matcher(text).replaceAll("$0--config " + Matcher.quoteReplacement(word) + " ");
    }
}
