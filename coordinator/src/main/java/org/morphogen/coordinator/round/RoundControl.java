package org.morphogen.coordinator.round;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.morphogen.coordinator.cluster.leadership.FencedWriter;
import org.morphogen.coordinator.cluster.leadership.LeaderTerm;
import org.morphogen.coordinator.cluster.leadership.LeadershipLostException;
import org.morphogen.coordinator.cluster.membership.NodeObservation;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.round.RoundId;
import org.morphogen.round.RoundPlan;
import org.morphogen.round.RoundRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the leading coordinator does for rounds during one term. Thread-safe. */
public final class RoundControl implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RoundControl.class);
    private static final int MAX_ROUNDS = 1_000;
    private static final long REMOVING_MILLIS = 2_000;

    private final RoundContext context;
    private final Consumer<MorphogenException> onLost;
    private final RoundStore store;
    private final RoundReplicaClient homes;
    private final Map<RoundId, RoundKeeper> keepers = new ConcurrentHashMap<>();

    /**
     * Reads the records of rounds, and starts to look after them.
     *
     * @param onLost called when the leader's term turns out to be over; must not block
     */
    public RoundControl(RoundContext context, LeaderTerm term, Consumer<MorphogenException> onLost) {
        this.context = context;
        this.onLost = onLost;
        this.store = RoundStore.open(
                context.client(), context.paths(), new FencedWriter(context.client(), context.paths(), term));
        this.homes = new RoundReplicaClient(context.nodes(), term.number(), context.folder());
        store.all().forEach(round -> keeper(round.roundId()));
    }

    /** Starts a round, or returns what stands under its name or id. */
    RoundRecord start(String name, RoundId id, RoundPlan plan) {
        RoundPlan.requireName("name", name);
        if (store.named(name).isEmpty() && store.all().size() >= MAX_ROUNDS) {
            throw FailureReason.BUSY.because("This party has " + MAX_ROUNDS
                    + " rounds already, its limit. Delete those that are no longer needed.");
        }
        long now = context.clock().instant().getEpochSecond();
        RoundRecord round = changing(() -> store.start(RoundRecord.start(id, name, plan, now, chooseHomes())));
        keeper(round.roundId());
        return round;
    }

    private List<String> chooseHomes() {
        List<String> chosen = roomiest(_ -> true);
        if (chosen.isEmpty()) {
            throw FailureReason.UNAVAILABLE.because(
                    "No node of this party can host a round. 'morphogen admin nodes' says why.");
        }
        return chosen;
    }

    /** Gives a round to other nodes too, if some have room for it. */
    private synchronized void addHomes(RoundRecord round) {
        List<String> more = roomiest(node -> fits(round, round.tableBytes(0), List.of(node)));
        if (!more.isEmpty()) {
            LOG.warn("Round {}: its nodes {} have left the cluster, so {} collect it", round.id(), round.homes(), more);
            store.change(round.roundId(), now -> now.alsoAt(more));
        }
    }

    /** Returns the eligible nodes with the most memory left. */
    private List<String> roomiest(Predicate<String> eligible) {
        return context.nodes().observations().values().stream()
                .filter(node -> node.status().isPresent() && context.mayTake().test(node))
                .sorted(Comparator.comparingLong(RoundControl::freeBytes).reversed())
                .map(node -> node.registration().nodeId())
                .filter(eligible)
                .limit(context.replicas().getAsInt())
                .toList();
    }

    private static long freeBytes(NodeObservation node) {
        return node.status()
                .map(status -> status.getMemoryLimitBytes() - status.getMemoryUsedBytes())
                .orElse(0L);
    }

    /**
     * Puts a publication into a round. Returns the round as it is then; if the publisher had published before, nothing has
     * changed, unless that publication is lost.
     */
    RoundRecord publish(RoundId id, String publisher, Bytes32 sha256, PublicationFile file) {
        RoundRecord round = require(id);
        if (round.lost().contains(publisher)) {
            return publishAgain(round, publisher, sha256, file);
        }
        if (round.publication(publisher).isPresent()) {
            return round;
        }
        requireWaitedFor(round, publisher);
        int records = records(round, file.bytes());
        bringToHomes(round, sha256, file);
        RoundRecord.Publication publication = new RoundRecord.Publication(publisher, sha256.hex(), records);
        Optional<RoundRecord> after = changing(() -> store.change(id, now -> {
            if (!now.missing().contains(publisher)) {
                return now;
            }
            // Others may have published meanwhile.
            requireRoom(now, records);
            return now.with(publication);
        }));
        if (after.isEmpty()) {
            // The round was deleted meanwhile, but its nodes may have begun to hold it again.
            round.homes().forEach(home -> homes.drop(home, id));
            throw unknown();
        }
        wake(id);
        return after.get();
    }

    /** The other party's table stays as it is, so only the same records will do. */
    private RoundRecord publishAgain(RoundRecord round, String publisher, Bytes32 sha256, PublicationFile file) {
        if (!round.publication(publisher).orElseThrow().sha256().equals(sha256.hex())) {
            throw FailureReason.ROUND_DIFFERS.because("This party has lost what '" + publisher
                    + "' published in this round, and accepts only the same pairs again.");
        }
        bringToHomes(round, sha256, file);
        RoundRecord after = changing(() -> store.change(round.roundId(), now -> now.losing(sha256.hex(), false)))
                .orElseThrow(RoundControl::unknown);
        wake(round.roundId());
        return after;
    }

    private static void requireWaitedFor(RoundRecord round, String publisher) {
        if (!round.publishers().contains(publisher)) {
            throw FailureReason.REQUEST_INVALID.because(
                    "publisher: the round is waiting for " + String.join(", ", round.publishers()) + " alone.");
        }
        if (!round.missing().contains(publisher)) {
            throw FailureReason.ROUND_FINISHED.because("The round continues without this publisher.");
        }
    }

    /** Returns the number of records; fails if they are malformed, or too many. */
    private int records(RoundRecord round, long bytes) {
        int recordBytes = RoundRecords.HANDLE_BYTES + round.plan().rowBytes();
        if (bytes % recordBytes != 0) {
            throw FailureReason.REQUEST_INVALID.because("records: must be " + recordBytes + " bytes each.");
        }
        long records = bytes / recordBytes;
        requireRoom(round, records);
        return (int) records;
    }

    private void requireRoom(RoundRecord round, long records) {
        if (round.records() + records > RoundPlan.MAX_PAIRS) {
            throw tooLarge("pairs", RoundPlan.MAX_PAIRS);
        }
        long table = round.tableBytes((int) records);
        if (table > RoundPlan.MAX_TABLE_BYTES) {
            throw tooLarge("bytes of the table", RoundPlan.MAX_TABLE_BYTES);
        }
        if (!fits(round, table, round.homes())) {
            throw FailureReason.CAPACITY_LACKING.because("Rounds may take "
                    + context.settings().memory().display()
                    + " on each node of this party, and this one would take more than is left.");
        }
    }

    private boolean fits(RoundRecord round, long tableBytes, List<String> nodes) {
        long others = store.all().stream()
                .filter(other -> !other.id().equals(round.id()) && !other.deleted())
                .filter(other -> other.homes().stream().anyMatch(nodes::contains))
                .mapToLong(other -> other.tableBytes(0))
                .sum();
        return tableBytes + others <= context.settings().memory().bytes();
    }

    private static MorphogenException tooLarge(String what, long limit) {
        return FailureReason.REQUEST_TOO_LARGE
                .because("The round would have more than " + limit + " " + what + ".")
                .with("limit", Long.toString(limit));
    }

    /** Brings a publication to all nodes at the same time; fails unless one has it on disk then. */
    private void bringToHomes(RoundRecord round, Bytes32 sha256, PublicationFile file) {
        List<CompletableFuture<Boolean>> sent = round.homes().stream()
                .map(home -> CompletableFuture.supplyAsync(
                        () -> bring(home, round, sha256, file), Thread::startVirtualThread))
                .toList();
        if (!sent.stream().map(CompletableFuture::join).toList().contains(true)) {
            throw FailureReason.UNAVAILABLE.because("No node that holds this round could accept the publication.");
        }
    }

    private boolean bring(String home, RoundRecord round, Bytes32 sha256, PublicationFile file) {
        try {
            homes.hold(home, round).join();
            homes.put(home, round.roundId(), sha256, file.path());
            return true;
        } catch (RuntimeException e) {
            LOG.warn("Round {}: node {} did not accept a publication: {}", round.id(), home, e.getMessage());
            return false;
        }
    }

    /** Goes on without publishers who are missing; without names, all of them. */
    RoundRecord finish(RoundId id, List<String> without) {
        List<String> lost = require(id).lost().stream()
                .filter(publisher -> without.isEmpty() || without.contains(publisher))
                .toList();
        if (!lost.isEmpty()) {
            throw FailureReason.ROUND_DIFFERS.because(
                    "This party has lost the publication of " + String.join(", ", lost)
                            + ", which the round cannot do without. Publish the same pairs again, or delete the round.");
        }
        RoundRecord after = changing(() -> store.change(
                        id,
                        now -> now.without(now.missing().stream()
                                .filter(missing -> without.isEmpty() || without.contains(missing))
                                .toList()))
                .orElseThrow(RoundControl::unknown));
        wake(id);
        return after;
    }

    /** Ends a round; does nothing if it is not there. Returns soon, also if a node is away that holds it. */
    void delete(RoundId id) {
        if (changing(() -> store.change(id, RoundRecord::delete)).isEmpty()) {
            return;
        }
        wake(id);
        try {
            store.awaitRemoved(id, REMOVING_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    Optional<RoundRecord> find(RoundId id) {
        return store.find(id);
    }

    Optional<RoundRecord> named(String name) {
        return store.named(name);
    }

    /** Returns how many bytes of records a publisher may send; fails if the round does not wait for it. */
    long room(RoundId id, String publisher) {
        RoundRecord round = require(id);
        if (round.publication(publisher).isEmpty()) {
            requireWaitedFor(round, publisher);
        }
        // The table takes a little more than all rows, and a record has 16 bytes more than a row of at least 16.
        return Math.min(
                RoundPlan.MAX_PUBLICATION_BYTES, 2 * context.settings().memory().bytes());
    }

    /** Returns a publication of a round, for a client that brings it to the other party. The caller closes the file. */
    PublicationFile publication(RoundId id, Bytes32 sha256) {
        return homes.get(require(id).homes(), id, sha256, _ -> {});
    }

    private RoundRecord require(RoundId id) {
        return store.find(id).orElseThrow(RoundControl::unknown);
    }

    static MorphogenException unknown() {
        return FailureReason.ROUND_UNKNOWN.because("This party has no such round.");
    }

    private <T> T changing(Supplier<T> change) {
        try {
            return change.get();
        } catch (LeadershipLostException e) {
            onLost.accept(e.failure());
            throw FailureReason.UNAVAILABLE
                    .because("The leader is stepping down or waiting for ZooKeeper.")
                    .causedBy(e);
        }
    }

    private void keeper(RoundId id) {
        keepers.computeIfAbsent(id, round -> {
            RoundKeeper keeper = new RoundKeeper(round, store, homes, context, this::addHomes, onLost);
            Thread.ofVirtual().name("round-" + round).start(() -> {
                // The round may have been started again, with the same id, while the keeper was about to end.
                do {
                    keeper.run();
                } while (keepers.computeIfPresent(round, (key, same) -> same.isNeeded() ? same : null) != null);
            });
            return keeper;
        });
    }

    private void wake(RoundId id) {
        Stream.ofNullable(keepers.get(id)).forEach(RoundKeeper::wake);
    }

    /** Stops managing the rounds. They continue at their nodes. */
    @Override
    public void close() {
        keepers.values().forEach(RoundKeeper::close);
    }
}
