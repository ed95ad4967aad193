package org.morphogen.coordinator.health.comparison;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides from self-tests which nodes answer wrongly. A coordinator with bad memory sees wrong answers from sound nodes, but from
 * all of them alike. So a node is faulty only if another one has passed the same rounds of tests. It has no clock and makes no
 * calls. Not thread-safe.
 */
final class Evidence {
    /** A node is faulty with this many wrong answers, and as many more for each one of the node that it is compared with. */
    static final int ENOUGH = 20;

    /** Wrong answers from which on it is reported that they prove nothing. */
    static final int PUZZLING = 5 * ENOUGH;

    static final Duration MEMORY = Duration.ofHours(1);

    /** For this long after a wrong answer, every node gets {@link #ALERT_TESTS} times as many tests. */
    static final Duration ALERT = Duration.ofMinutes(10);

    static final int ALERT_TESTS = 10;

    /** The rounds that had a wrong answer, oldest first. */
    private final Deque<Round> rounds = new ArrayDeque<>();

    private Set<String> lastTested = Set.of();

    /** A node's answers in one round. A test that gets no answer says nothing. */
    record Tally(int answers, int wrong) {
        static final Tally NONE = new Tally(0, 0);

        Tally plus(Tally other) {
            return new Tally(answers + other.answers, wrong + other.wrong);
        }
    }

    private record Round(long nanos, Map<String, Tally> byNode) {
        Tally of(String node) {
            return byNode.getOrDefault(node, Tally.NONE);
        }

        boolean isClean() {
            return byNode.values().stream().allMatch(tally -> tally.wrong() == 0);
        }
    }

    /** Returns how many tests each node gets in the next round, on each of the paths by which it answers. */
    int testsAt(long nanos) {
        return !rounds.isEmpty() && nanos - rounds.getLast().nanos() < ALERT.toNanos() ? ALERT_TESTS : 1;
    }

    void add(long nanos, Map<String, Tally> byNode) {
        lastTested = Set.copyOf(byNode.keySet());
        Round round = new Round(nanos, new HashMap<>(byNode));
        if (!round.isClean()) {
            rounds.add(round);
        }
        while (!rounds.isEmpty() && nanos - rounds.getFirst().nanos() > MEMORY.toNanos()) {
            rounds.removeFirst();
        }
    }

    /** @param isAlone whether the party has a single node, so that no other could ever be compared with it */
    Set<String> faulty(boolean isAlone) {
        return tested(node ->
                wrong(node) >= ENOUGH && (isAlone || lastTested.stream().anyMatch(other -> standsOut(node, other))));
    }

    /** Returns the nodes with many wrong answers. Those that are not {@link #faulty} cast doubt on the coordinator. */
    Set<String> puzzling() {
        return tested(node -> wrong(node) >= PUZZLING);
    }

    private Set<String> tested(Predicate<String> wanted) {
        return lastTested.stream().filter(wanted).collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean standsOut(String node, String other) {
        int besideOther = rounds.stream()
                .filter(round -> round.of(other).answers() >= round.of(node).answers())
                .mapToInt(round -> round.of(node).wrong())
                .sum();
        return besideOther >= ENOUGH * (1 + wrong(other));
    }

    private int wrong(String node) {
        return rounds.stream().mapToInt(round -> round.of(node).wrong()).sum();
    }

    /** Forgets a node's answers, so that it begins anew when it is readmitted. */
    void forget(String node) {
        rounds.forEach(round -> round.byNode().remove(node));
        rounds.removeIf(Round::isClean);
    }
}
