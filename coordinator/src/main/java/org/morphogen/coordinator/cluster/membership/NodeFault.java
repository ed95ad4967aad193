package org.morphogen.coordinator.cluster.membership;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the party has found wrong with one node. Times are milliseconds since 1970.
 *
 * @param evidence why the node is faulty, a sentence without its subject, such as "has failed its self-tests"; empty if it is not
 * @param since when it was found faulty
 * @param shutOut whether the leader does without it. That lasts even if the replicas that covered it fail: an outage passes, but
 *     three wrong answers block a client for a day
 * @param repairs when the node has needed a repair of any kind, oldest first
 * @param wrongRows when it alone had wrong rows in memory
 * @param readmitted repairs up to this time are forgotten
 */
public record NodeFault(
        String evidence, long since, boolean shutOut, List<Long> repairs, List<Long> wrongRows, long readmitted) {
    /** This many repairs within {@link #MEMORY} recur. */
    public static final int RECURRING = 3;

    static final Duration MEMORY = Duration.ofDays(1);

    /** One accident can damage many chunks, so repairs that are closer than this count as one. */
    static final Duration SAME_ACCIDENT = Duration.ofSeconds(30);

    static final NodeFault NONE = new NodeFault("", 0, false, List.of(), List.of(), 0);

    public NodeFault {
        repairs = List.copyOf(repairs);
        wrongRows = List.copyOf(wrongRows);
    }

    /** Whether the party's own evidence shows that the node answers wrongly. */
    public boolean faulty() {
        return !evidence.isEmpty();
    }

    public boolean repairsRecur() {
        return repairs.size() >= RECURRING;
    }

    NodeFault foundFaulty(String why, long now) {
        return faulty() ? this : new NodeFault(why, now, false, repairs, wrongRows, readmitted);
    }

    NodeFault shutOutNow() {
        return new NodeFault(evidence, since, true, repairs, wrongRows, readmitted);
    }

    /** Adds the times of the node's last repairs, of which each may be known already, or 0. */
    NodeFault repaired(long lastRepair, long lastWrongRows, long now) {
        NodeFault next = new NodeFault(
                evidence,
                since,
                shutOut,
                with(repairs, lastRepair, now),
                with(wrongRows, lastWrongRows, now),
                readmitted);
        return next.wrongRows.size() >= RECURRING
                ? next.foundFaulty("has had wrong rows in memory again and again", now)
                : next;
    }

    private List<Long> with(List<Long> times, long time, long now) {
        boolean isNew = time > readmitted && (times.isEmpty() || time - times.getLast() >= SAME_ACCIDENT.toMillis());
        List<Long> recent = Stream.concat(times.stream(), Stream.of(time).filter(_ -> isNew))
                .filter(one -> now - one < MEMORY.toMillis())
                .toList();
        return recent.subList(Math.max(0, recent.size() - RECURRING), recent.size());
    }

    NodeFault readmittedAt(long now) {
        // The node's clock may be ahead.
        long newest = Stream.concat(repairs.stream(), wrongRows.stream())
                .map(time -> time + SAME_ACCIDENT.toMillis())
                .reduce(now, Math::max);
        return new NodeFault("", 0, false, List.of(), List.of(), newest);
    }

    boolean saysNothing(long now) {
        return !faulty() && repairs.isEmpty() && wrongRows.isEmpty() && now - readmitted >= MEMORY.toMillis();
    }
}
