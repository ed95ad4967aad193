package org.morphogen.coordinator.round;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.protocol.v1.Round;
import org.morphogen.round.RoundId;
import org.morphogen.round.RoundPlan;
import org.morphogen.round.RoundShape;
import org.morphogen.server.zookeeper.RecordCodec;

/**
 * What ZooKeeper has of a round: never a record of a publisher's.
 *
 * @param id the {@link RoundId} as text
 * @param ends when the round ends, in seconds since 1970
 * @param homes ids of the nodes that hold the round
 * @param publications what counts so far, in the order of the plan
 * @param leftOut publishers whom the round does not wait for any more
 * @param table the table that all homes must have, once one has made it
 * @param ready those of the homes that answer
 * @param deleted whether the round has ended, and is remembered only until its homes have dropped it
 * @param lost the publishers whose publication no home has any more, and who may bring the same again
 */
public record RoundRecord(
        String id,
        String name,
        List<String> publishers,
        int valueBytes,
        long keepSeconds,
        long ends,
        List<String> homes,
        List<Publication> publications,
        List<String> leftOut,
        Optional<Table> table,
        List<String> ready,
        boolean deleted,
        @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> lost) {
    static final RecordCodec<RoundRecord> CODEC = new RecordCodec<>(RoundRecord.class);

    /** What one publisher has put into a round. */
    public record Publication(String publisher, String sha256, int records) {}

    /** The table; see the message RoundTableInfo. */
    public record Table(int leavesPerWay, int attempt, String master, String sha256, int passedOver) {}

    static RoundRecord start(RoundId id, String name, RoundPlan plan, long now, List<String> homes) {
        return new RoundRecord(
                id.toString(),
                name,
                plan.publishers(),
                plan.valueBytes(),
                plan.keep().toSeconds(),
                now + plan.keep().toSeconds(),
                homes,
                List.of(),
                List.of(),
                Optional.empty(),
                List.of(),
                false,
                List.of());
    }

    RoundId roundId() {
        return RoundId.parse(id);
    }

    RoundPlan plan() {
        return new RoundPlan(publishers, valueBytes, Duration.ofSeconds(keepSeconds));
    }

    Round.State state() {
        if (table.isPresent()) {
            return Round.State.READY;
        }
        return missing().isEmpty() ? Round.State.MAKING : Round.State.COLLECTING;
    }

    /** Returns the publishers for whom the round still waits. */
    List<String> missing() {
        return publishers.stream()
                .filter(publisher ->
                        !leftOut.contains(publisher) && publication(publisher).isEmpty())
                .toList();
    }

    Optional<Publication> publication(String publisher) {
        return publications.stream()
                .filter(publication -> publication.publisher().equals(publisher))
                .findFirst();
    }

    int records() {
        return publications.stream().mapToInt(Publication::records).sum();
    }

    /** Returns the bytes of the table after {@code more} records are added to the round. */
    long tableBytes(int more) {
        return (long) RoundShape.of(records() + more).rows() * plan().rowBytes();
    }

    RoundRecord with(Publication publication) {
        List<Publication> all = new ArrayList<>(publications);
        all.add(publication);
        all.sort(Comparator.comparingInt(one -> publishers.indexOf(one.publisher())));
        return with(all, leftOut, table, ready, lost);
    }

    RoundRecord without(List<String> more) {
        List<String> all = new ArrayList<>(leftOut);
        all.addAll(more);
        return with(publications, all, table, ready, lost);
    }

    RoundRecord made(Table made) {
        return with(publications, leftOut, Optional.of(made), ready, lost);
    }

    RoundRecord answering(List<String> now) {
        return with(publications, leftOut, table, now, now.isEmpty() ? lost : List.of());
    }

    /** Returns the round in which the publications with this SHA-256 are lost, or are so no longer. */
    RoundRecord losing(String sha256, boolean isLost) {
        List<String> now = publications.stream()
                .filter(one -> one.sha256().equals(sha256) ? isLost && ready.isEmpty() : lost.contains(one.publisher()))
                .map(Publication::publisher)
                .toList();
        return with(publications, leftOut, table, ready, now);
    }

    /** Returns the round as clients are told of it: it waits again for the publishers whose publication is lost. */
    RoundRecord stated() {
        List<Publication> kept = publications.stream()
                .filter(one -> !lost.contains(one.publisher()))
                .toList();
        return lost.isEmpty() ? this : with(kept, leftOut, Optional.empty(), ready, List.of());
    }

    /** The former homes stay, since they may come back with the publications, and must then be told of the round's end. */
    RoundRecord alsoAt(List<String> more) {
        return new RoundRecord(
                id,
                name,
                publishers,
                valueBytes,
                keepSeconds,
                ends,
                Stream.concat(homes.stream(), more.stream()).distinct().toList(),
                publications,
                leftOut,
                table,
                ready,
                deleted,
                lost);
    }

    RoundRecord delete() {
        return new RoundRecord(
                id,
                name,
                publishers,
                valueBytes,
                keepSeconds,
                ends,
                homes,
                publications,
                leftOut,
                table,
                List.of(),
                true,
                List.of());
    }

    private RoundRecord with(
            List<Publication> newPublications,
            List<String> newLeftOut,
            Optional<Table> newTable,
            List<String> newReady,
            List<String> newLost) {
        return new RoundRecord(
                id,
                name,
                publishers,
                valueBytes,
                keepSeconds,
                ends,
                homes,
                List.copyOf(newPublications),
                List.copyOf(newLeftOut),
                newTable,
                List.copyOf(newReady),
                deleted,
                newLost);
    }
}
