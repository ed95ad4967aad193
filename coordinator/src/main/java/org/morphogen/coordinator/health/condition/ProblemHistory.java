package org.morphogen.coordinator.health.condition;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.morphogen.protocol.v1.Problem;

/**
 * Remembers when each problem began. A problem is forgotten {@link #REMEMBERED} after it was last seen; if it returns
 * earlier, it keeps its start time. Not thread-safe.
 */
final class ProblemHistory {
    static final Duration REMEMBERED = Duration.ofMinutes(1);

    private final Map<Subject, Seen> seen = new HashMap<>();

    private record Subject(Problem.Kind kind, String subject) {}

    private record Seen(Instant first, Instant last) {}

    /** Returns the problems with their start times. A problem that has a start time already keeps it. */
    List<Problem> date(List<Problem> problems, Instant now) {
        seen.values().removeIf(problem -> problem.last().plus(REMEMBERED).isBefore(now));
        return problems.stream().map(problem -> date(problem, now)).toList();
    }

    private Problem date(Problem problem, Instant now) {
        Seen since = seen.merge(
                new Subject(problem.getKind(), problem.getSubject()),
                new Seen(now, now),
                (before, _) -> new Seen(before.first(), now));
        return problem.getSince() > 0
                ? problem
                : problem.toBuilder().setSince(since.first().getEpochSecond()).build();
    }
}
