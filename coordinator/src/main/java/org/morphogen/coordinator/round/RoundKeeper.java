package org.morphogen.coordinator.round;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.cluster.leadership.LeadershipLostException;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.HoldRoundResponse;
import org.morphogen.protocol.v1.RoundTableInfo;
import org.morphogen.round.RoundId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Goes round the nodes that hold one round, again and again: tells them what to have, and brings them what they lack. So a new
 * leader needs to know nothing but the record. Ends with the round or the term.
 */
final class RoundKeeper implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(RoundKeeper.class);
    private static final long PAUSE_MILLIS = 1_000;

    /** Longer than a node takes to restart. */
    private static final Duration HOMES_AWAY = Duration.ofMinutes(1);

    private final RoundId id;
    private final RoundStore store;
    private final RoundReplicaClient homes;
    private final RoundContext context;
    private final Consumer<RoundRecord> addHomes;
    private final Consumer<MorphogenException> onLost;
    private final Semaphore changes = new Semaphore(0);
    private final Set<String> underWay = new ConcurrentSkipListSet<>();
    private final Set<String> dropped = new ConcurrentSkipListSet<>();
    /** Nodes whose problem is in the log already, since they are asked every second. */
    private final Set<String> reported = new ConcurrentSkipListSet<>();

    private volatile boolean closed;

    /** When a node of the round was last in the cluster. For the keeper's thread only. */
    private Instant homeSeen;

    RoundKeeper(
            RoundId id,
            RoundStore store,
            RoundReplicaClient homes,
            RoundContext context,
            Consumer<RoundRecord> addHomes,
            Consumer<MorphogenException> onLost) {
        this.id = id;
        this.store = store;
        this.homes = homes;
        this.context = context;
        this.addHomes = addHomes;
        this.onLost = onLost;
        this.homeSeen = context.clock().instant();
    }

    /** Makes the keeper look at the round at once. */
    void wake() {
        changes.release();
    }

    void close() {
        closed = true;
        wake();
    }

    /** Returns whether there is a round to look after, and a term to do it in. */
    boolean isNeeded() {
        return !closed && store.record(id).isPresent();
    }

    @Override
    public void run() {
        try {
            while (isNeeded()) {
                trying(() -> store.record(id).ifPresent(this::lookAfter));
                if (changes.tryAcquire(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                    changes.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            closed = true;
            Thread.currentThread().interrupt();
        }
    }

    private void trying(Runnable part) {
        try {
            part.run();
        } catch (LeadershipLostException e) {
            if (!closed) {
                closed = true;
                onLost.accept(e.failure());
            }
        } catch (RuntimeException e) {
            LOG.error("Round {}: cannot bring its nodes up to date; retrying", id, e);
        }
    }

    private void lookAfter(RoundRecord round) {
        boolean isOver = round.ends() <= context.clock().instant().getEpochSecond();
        if (!isOver && !round.deleted()) {
            dropped.clear();
            round.homes().forEach(home -> visit(round, home));
            keepHoused(round);
            return;
        }
        for (String home : round.homes()) {
            // A call that is under way could make the node hold the round again.
            if (!underWay.contains(home) && !dropped.contains(home) && homes.drop(home, id)) {
                dropped.add(home);
            }
        }
        // Nodes that are away remove the round by themselves once its time is over.
        if (isOver || dropped.containsAll(round.homes())) {
            store.remove(id);
        }
    }

    private void keepHoused(RoundRecord round) {
        Instant now = context.clock().instant();
        if (round.homes().stream().anyMatch(home -> context.nodes().link(home).isPresent())) {
            homeSeen = now;
        } else if (now.isAfter(homeSeen.plus(HOMES_AWAY))) {
            addHomes.accept(round);
        }
    }

    /** Tells one node what to have, unless it is still busy with the last call. No node waits for another. */
    private void visit(RoundRecord round, String home) {
        if (!underWay.add(home)) {
            return;
        }
        var ignored = homes.hold(home, round)
                .handleAsync(
                        (response, failed) -> {
                            trying(() -> visited(round, home, response, failed));
                            underWay.remove(home);
                            if (!store.record(id).equals(Optional.of(round))) {
                                wake();
                            }
                            return home;
                        },
                        Thread::startVirtualThread);
    }

    @SuppressWarnings("NullAway") // A future has either a response or a failure.
    private void visited(
            RoundRecord round, String home, @Nullable HoldRoundResponse response, @Nullable Throwable thrown) {
        if (response != null && response.hasTable()) {
            hasTable(home, table(response.getTable()));
            return;
        }
        answers(home, false);
        if (response == null) {
            failed(round, home, FailureCodec.fromStatus("Node " + home, thrown));
            return;
        }
        noteKept(round, response);
        if (response.getLackingCount() > 0) {
            long brought = response.getLackingList().stream()
                    .filter(lacking -> bring(round, home, Bytes32.of(lacking.toByteArray())))
                    .count();
            if (brought == response.getLackingCount()) {
                wake();
            }
        }
    }

    /** Clears the lost mark of the publications that a node has: its disk may have come back. */
    private void noteKept(RoundRecord round, HoldRoundResponse response) {
        List<String> lacking = response.getLackingList().stream()
                .map(sha256 -> Bytes32.of(sha256.toByteArray()).hex())
                .toList();
        round.publications().stream()
                .filter(one -> round.lost().contains(one.publisher()) && !lacking.contains(one.sha256()))
                .forEach(kept -> store.change(id, now -> now.losing(kept.sha256(), false)));
    }

    /** Notes whether a node answers for the round. */
    private void answers(String home, boolean does) {
        store.change(
                id,
                round -> round.answering(round.homes().stream()
                        .filter(other ->
                                other.equals(home) ? does : round.ready().contains(other))
                        .toList()));
    }

    private void failed(RoundRecord round, String home, MorphogenException why) {
        LOG.debug("Round {}, node {}: {}", id, home, why.explain());
        boolean cannot = why.reason() == FailureReason.CAPACITY_LACKING
                || why.reason() == FailureReason.INTERNAL
                || why.reason() == FailureReason.RELEASE_TOO_OLD;
        if (cannot && round.table().isEmpty() && reported.add(home)) {
            LOG.warn("Round {}: node {} cannot build its table. {}", id, home, why.explain());
        }
    }

    private void hasTable(String home, RoundRecord.Table made) {
        Optional<RoundRecord> now = store.change(id, round -> round.table().isPresent() ? round : round.made(made));
        if (now.isEmpty()) {
            return;
        }
        boolean same = now.get().table().filter(made::equals).isPresent();
        answers(home, same);
        if (same) {
            reported.remove(home);
        } else if (reported.add(home)) {
            LOG.error("Round {}: node {} built a table that differs from the others' and is excluded", id, home);
        }
    }

    /** Brings a publication to a node from another that has it; returns whether that was possible. */
    private boolean bring(RoundRecord round, String home, Bytes32 publication) {
        List<String> others =
                round.homes().stream().filter(other -> !other.equals(home)).toList();
        boolean isFound = false;
        List<String> unanswered = new ArrayList<>();
        try (PublicationFile file = homes.get(others, id, publication, unanswered::add)) {
            isFound = true;
            homes.put(home, id, publication, file.path());
            return true;
        } catch (MorphogenException e) {
            if (!isFound && !unanswered.isEmpty()) {
                // One failed call is no loss: those nodes will answer again, or leave the cluster.
                if (reported.addAll(unanswered)) {
                    LOG.warn(
                            "Round {}: nodes {} may have what node {} lacks, but do not answer. {}",
                            id,
                            unanswered,
                            home,
                            e.explain());
                }
                return false;
            }
            if (!isFound) {
                store.change(id, now -> now.losing(publication.hex(), true));
            }
            if (reported.add(home)) {
                LOG.warn(
                        "Round {}: node {} lacks a publication that no other node can supply; its publisher may"
                                + " publish it again. {}",
                        id,
                        home,
                        e.explain());
            }
            return false;
        }
    }

    private static RoundRecord.Table table(RoundTableInfo info) {
        return new RoundRecord.Table(
                info.getLeavesPerWay(),
                info.getAttempt(),
                Bytes32.of(info.getMaster().toByteArray()).hex(),
                Bytes32.of(info.getSha256().toByteArray()).hex(),
                info.getPassedOver());
    }
}
