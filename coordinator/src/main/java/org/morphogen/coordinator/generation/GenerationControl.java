package org.morphogen.coordinator.generation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.morphogen.coordinator.broadcast.Broadcast;
import org.morphogen.coordinator.epoch.ChainFollowers;
import org.morphogen.coordinator.leadership.FencedWriter;
import org.morphogen.coordinator.leadership.LeaderTerm;
import org.morphogen.coordinator.leadership.LeadershipLostException;
import org.morphogen.coordinator.membership.NodeObservation;
import org.morphogen.coordinator.placement.Forecast;
import org.morphogen.coordinator.placement.SizedChunk;
import org.morphogen.failure.FactNames;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.server.cluster.ClusterId;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The work of the leading coordinator during one term. A thread observes the party several times a second and does what
 * is due: continues a publication, retires earlier generations, commands nodes to hold or drop generations, and updates
 * the cluster view. It never waits for a node. Ends for good when the term is over.
 */
public final class GenerationControl implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GenerationControl.class);

    private final LeaderContext context;
    private final LeaderTerm term;
    private final GenerationStore ledger;
    private final NodeInstructions instructions;
    private final ViewPublisher views;
    private final Retirement retirement;
    private final NodeHealthTracker standings;
    private final PlacementKeeper placement;
    private final Approvals approvals;
    private final LeaderLoop loop;
    private final Optional<ChainFollowers> followers;
    private final ChainFollowerStatuses statuses = new ChainFollowerStatuses();
    private final UnrecordedGenerations unrecorded = new UnrecordedGenerations();
    private Optional<String> contradiction = Optional.empty();
    private Optional<Publication> publication = Optional.empty();

    /**
     * Reads the party's records from ZooKeeper and starts the leader's work. Fails with UNAVAILABLE or STORAGE_FAILED
     * when the records cannot be read.
     *
     * @param onLost called once when the leader's term turns out to be over; must not block
     */
    public GenerationControl(LeaderContext context, LeaderTerm term, Consumer<MorphogenException> onLost) {
        this.context = context;
        this.term = term;
        this.ledger = GenerationStore.open(
                context.client(), context.paths(), new FencedWriter(context.client(), context.paths(), term));
        this.views = new ViewPublisher(ledger, context.view(), context.timings().placementTimeout());
        this.retirement = new Retirement(ledger, context.timings().retiredGrace());
        this.loop = new LeaderLoop(term.number(), onLost);
        this.followers = context.chain().isFollowed() ? Optional.of(openFollowers()) : Optional.empty();
        this.instructions = new NodeInstructions(
                context.paths().party(), term.number(), context.watch(), context.timings(), loop, loop::endTerm);
        this.standings = new NodeHealthTracker(context.timings(), instructions::refusal, statuses);
        this.placement = new PlacementKeeper(ledger, context, statuses, standings);
        this.approvals = new Approvals(ledger, context.admission());
        loop.repeat(this::tick, context.timings().tick());
    }

    private ChainFollowers openFollowers() {
        return new ChainFollowers(
                () -> context.chain().open(context.blocks()).orElseThrow(),
                new LeaderEpochRecordStore(loop, ledger, statuses, this::windowChanged),
                context.watch(),
                context.library(),
                context.paths().party(),
                term.number(),
                context.chain().windowEpochs(),
                context.timings().callDeadline(),
                context.steps());
    }

    private Optional<ChainFollowerStatuses> statuses() {
        return followers.isPresent() ? Optional.of(statuses) : Optional.empty();
    }

    /** Returns the term during which this object does the leader's work. */
    public LeaderTerm term() {
        return term;
    }

    /**
     * Starts to publish a snapshot as a new generation, or joins its publication if that is under way. Does nothing if
     * the snapshot is served already, unless that is wanted again. Returns the progress of the publication.
     *
     * @throws MorphogenException CHANGE_IN_PROGRESS when another snapshot is being published; UNAVAILABLE when the
     *     generation that the attempt started has failed; REQUEST_INVALID when the snapshot's block is older than the
     *     served one
     */
    public Broadcast<PublishProgress> publish(SnapshotDirectory snapshot, PublishOptions wish) {
        return change(() -> startOrJoin(snapshot, wish));
    }

    /**
     * Serves a generation that is still catching up with the chain, at the block that it has reached. Does nothing if
     * the generation is served already: an administrator may repeat a request whose answer was lost.
     *
     * @return the generation's record afterwards
     * @throws MorphogenException REQUEST_INVALID when the generation is not catching up, or cannot be served yet
     */
    public GenerationRecord serve(long generation) {
        return change(() -> {
            Optional<GenerationRecord> served = ledger.served().filter(record -> record.generation() == generation);
            return served.isPresent() ? served.get() : serveAsItIs(generation);
        });
    }

    private GenerationRecord serveAsItIs(long generation) {
        GenerationRecord staging = ledger.staging()
                .filter(record -> record.generation() == generation)
                .orElseThrow(() -> invalidGeneration(generation, "is not being published"));
        LOG.info("Generation {} is served before it has caught up, as an administrator requested", generation);
        publicationOf(staging).serveAsItIs(observe());
        publication = Optional.empty();
        windowChanged();
        return ledger.record(generation).orElseThrow();
    }

    /**
     * Gives up a generation, so that nodes drop it: one that is being published, one that was served before, or one
     * that nodes hold without a record in ZooKeeper. Does nothing if the generation is given up already: an
     * administrator may repeat a request whose answer was lost.
     *
     * @param force also give up an earlier generation that clients may still need
     * @return the generation's record afterwards
     * @throws MorphogenException REQUEST_INVALID when the generation is served or not known, or clients may need it
     */
    public GenerationRecord abandon(long generation, boolean force) {
        return change(() -> {
            GenerationRecord record = ledger.record(generation)
                    .or(() -> giveUpUnrecorded(generation))
                    .orElseThrow(() -> invalidGeneration(generation, "is not known"));
            switch (record.state()) {
                case STAGING ->
                    fail(
                            publicationOf(record),
                            FailureReason.UNAVAILABLE.because("An administrator gave the generation up."));
                case SERVING -> {
                    if (!ledger.superseded().contains(record)) {
                        throw invalidGeneration(generation, "is the one that is served; publish another one first");
                    }
                    if (!force) {
                        common().requireNoNeed(generation);
                    }
                    retirement.retire(record);
                }
                case RETIRED, FAILED -> giveUpUnrecorded(generation);
            }
            return ledger.record(generation).orElseThrow();
        });
    }

    /**
     * Makes nodes drop a generation that they hold without a matching record in ZooKeeper; returns its new record, or
     * empty if no node holds one. The number may be on record nevertheless, for another snapshot.
     */
    private Optional<GenerationRecord> giveUpUnrecorded(long generation) {
        return unrecorded.snapshot(generation, observe()).map(snapshot -> ledger.giveUp(generation, snapshot));
    }

    /**
     * Has everything moved away from a node, and nothing new placed on it; or takes that back. Does nothing if that is so
     * already.
     *
     * @param undo whether to take the node back into use
     * @return ids of all nodes that are drained now
     * @throws MorphogenException REQUEST_INVALID when no node has this id
     */
    public Set<String> drain(String nodeId, boolean undo) {
        return change(() -> {
            placement.drain(observe(), nodeId, undo);
            return ledger.goal().drained();
        });
    }

    /** Records the block from whose state the next generation is to be built; 0 takes back what was named before. */
    public void renewAt(long block) {
        change(() -> {
            ledger.putGoal(ledger.goal().renewingAt(block));
            return block;
        });
    }

    /**
     * Lets a new node get something to hold, or takes that back. Does nothing if that is so already.
     *
     * @param undo whether to take the approval back
     * @return ids of all nodes that are approved now
     * @throws MorphogenException REQUEST_INVALID when no node has this id, it still holds something, its certificate does not
     *     name it, or nobody has to be approved
     */
    public Set<String> approve(String nodeId, boolean undo) {
        return change(() -> {
            approvals.approve(observe(), nodeId, undo);
            return ledger.goal().approved();
        });
    }

    /**
     * Returns how the chunks of the served generation will move until the party is at rest. Changes nothing.
     *
     * @param drain ids of nodes to plan as if they were drained too
     * @param lose ids of nodes to plan as if they were gone for good
     * @throws MorphogenException REQUEST_INVALID when no node has one of these ids
     */
    public Forecast plan(Set<String> drain, Set<String> lose) {
        return loop.ask(() -> placement.forecast(observe(), drain, lose));
    }

    /**
     * Rebuilds the party's records from what nodes hold, after ZooKeeper has lost them. Ends the leader's term; the
     * next one starts with the new records.
     *
     * @param replaceable id of a cluster whose records may be replaced although generations were served under them
     * @throws MorphogenException REQUEST_INVALID when nothing contradicts the current records, or they must not be
     *     replaced; UNAVAILABLE when the nodes that answer do not hold a complete generation; SNAPSHOT_UNKNOWN
     */
    public RebuiltRecords adopt(Optional<ClusterId> replaceable) {
        requireContradiction();
        RecordRebuilder adoption =
                new RecordRebuilder(context.library(), context.chain().windowEpochs());
        RebuiltRecords found = adoption.records(
                NodeHoldings.ask(context.watch(), context.timings().callDeadline()),
                context.view().known());
        return loop.ask(() -> {
            ledger.replace(found, replaceable);
            LOG.warn("The records were rebuilt from nodes {} of cluster {}", found.nodes(), found.cluster());
            loop.endTerm(
                    FailureReason.UNAVAILABLE.because("The records were rebuilt; the next term starts with them."));
            return found;
        });
    }

    private void requireContradiction() {
        if (context.watch().observations().values().stream()
                .allMatch(node -> node.status().isEmpty())) {
            throw FailureReason.UNAVAILABLE.because(
                    "No node answers, and only nodes know what the records were. Start all nodes, then run 'morphogen admin"
                            + " adopt' again.");
        }
        if (loop.ask(this::contradiction).isEmpty()) {
            throw FailureReason.REQUEST_INVALID.because(
                    "ZooKeeper's records agree with what nodes hold; there is nothing to adopt.");
        }
    }

    /**
     * Makes a change that an administrator requested. Fails with RECORDS_LOST while what nodes hold contradicts
     * ZooKeeper's records.
     */
    private <T> T change(Callable<T> change) {
        return loop.ask(() -> {
            Optional<String> why = contradiction();
            if (why.isPresent()) {
                throw FailureReason.RECORDS_LOST.because(why.get());
            }
            return change.call();
        });
    }

    private Optional<String> contradiction() {
        Map<String, NodeObservation> nodes = context.watch().observations();
        Optional<ClusterView> lastView = context.view().known();
        PartyRecords records = ledger.summary();
        // Without nodes there is nothing to lead, and a view made from outdated records would replace the right one.
        return records.contradiction(nodes, lastView)
                .or(() -> nodes.values().stream().allMatch(NodeObservation::isUnreachable)
                        ? records.loss(lastView)
                        : Optional.empty());
    }

    private static MorphogenException invalidGeneration(long generation, String why) {
        return FailureReason.REQUEST_INVALID.because("generation: " + generation + " " + why + ".");
    }

    @Override
    public void close() {
        followers.ifPresent(ChainFollowers::close);
        loop.close();
        publication.ifPresent(running -> running.stop(FailureReason.UNAVAILABLE.because(
                "This coordinator is no longer the leader; the next one continues with generation "
                        + running.record().generation() + ".")));
    }

    private Broadcast<PublishProgress> startOrJoin(SnapshotDirectory snapshot, PublishOptions wish) {
        Optional<GenerationRecord> begun = ledger.begunBy(wish.attempt());
        if (begun.isPresent()) {
            return rejoin(begun.get());
        }
        Optional<GenerationRecord> staging = ledger.staging();
        if (staging.isPresent()) {
            if (staging.get().digest().equals(snapshot.digest())) {
                return publicationOf(staging.get()).progress();
            }
            throw FailureReason.CHANGE_IN_PROGRESS
                    .because(
                            "Generation %1$d of snapshot %2$s is being published; wait, or give it up with 'morphogen admin abandon %1$d'."
                                    .formatted(
                                            staging.get().generation(),
                                            staging.get().snapshot()))
                    .with("generation", Long.toString(staging.get().generation()));
        }
        Optional<GenerationRecord> served = ledger.served();
        if (!wish.again() && served.isPresent() && served.get().digest().equals(snapshot.digest())) {
            return ended(served.get(), "served already; nothing to do");
        }
        PartyObservation now = observe();
        if (!now.complete()) {
            throw FailureReason.UNAVAILABLE.because(
                    "This coordinator has just become the leader and has not polled all nodes yet.");
        }
        Manifest manifest = snapshot.manifest();
        if (!wish.older()) {
            requireNotOlder(manifest.block().number());
        }
        GenerationRecord record =
                ledger.stage(nameOf(snapshot), snapshot, wish.attempt(), UnrecordedGenerations.newest(now));
        if (wish.givenUp() != PublishStrategy.NOTHING
                && !new NodeChoice(record.generation(), context.replicas()).haveRoom(now, SizedChunk.of(manifest))) {
            makeRoom(wish.givenUp(), record.generation());
        }
        LOG.info("Publishing snapshot {} as generation {}", record.snapshot(), record.generation());
        return publicationOf(record).progress();
    }

    private void makeRoom(PublishStrategy givenUp, long next) {
        if (givenUp == PublishStrategy.EVERYTHING) {
            ledger.putGoal(ledger.goal().pausingFor(next));
        } else if (new ReplicaGoal(ledger, context.replicas()).canRoll()) {
            LOG.info(
                    "There is no room for two generations: the next one takes the place of this one replica by replica");
            ledger.putGoal(ledger.goal().rollingTo(next));
        }
    }

    /**
     * Refuses a snapshot whose block is older than the served one. Does not apply if the party follows a chain: then a
     * new generation reaches the newest block before it is served.
     */
    private void requireNotOlder(long block) {
        long served = ledger.serving()
                .map(now -> now.window().getLast().block().number())
                .orElse(0L);
        if (block < served && !context.chain().isFollowed()) {
            throw FailureReason.REQUEST_INVALID.because(
                    "older: the snapshot is of block %d, and block %d is served. Publish a newer one; to have clients go back to the older block, add --older."
                            .formatted(block, served));
        }
    }

    /**
     * Returns the progress of a generation that an earlier request of the administrator has started, or its result. The
     * administrator repeats the request because its answer was lost.
     */
    private Broadcast<PublishProgress> rejoin(GenerationRecord begun) {
        return switch (begun.state()) {
            case STAGING -> publicationOf(begun).progress();
            case SERVING, RETIRED -> ended(begun, "");
            case FAILED ->
                throw FailureReason.UNAVAILABLE
                        .because("Generation %d failed: %s".formatted(begun.generation(), begun.problem()))
                        .with(FactNames.FAILED_GENERATION, Long.toString(begun.generation()));
        };
    }

    private static String nameOf(SnapshotDirectory snapshot) {
        return String.valueOf(snapshot.folder().getFileName());
    }

    private static Broadcast<PublishProgress> ended(GenerationRecord served, String note) {
        Broadcast<PublishProgress> progress = new Broadcast<>(1);
        progress.publish(PublishProgress.newBuilder()
                .setGeneration(served.generation())
                .setPhase(PublishProgress.Phase.SERVING)
                .setNote(note)
                .build());
        progress.end(Optional.empty());
        return progress;
    }

    private void tick() {
        if (loop.isOver() || !context.membership().known()) {
            return;
        }
        try {
            if (recordsAreContradicted()) {
                followers.ifPresent(all -> all.follow(List.of()));
                return;
            }
            ledger.staging().ifPresent(this::continuePublication);
            retirement.step(System.nanoTime(), common());
            approvals.approveHolders(observe());
            placement.step(observe());
            follow();
            PartyObservation now = observe();
            instructions.send(now, context.sources());
            unrecorded.warn(now);
            views.update(now, statuses());
        } catch (LeadershipLostException e) {
            loop.endTerm(e.failure());
        } catch (RuntimeException e) {
            LOG.error("An iteration of the leader's loop failed; the loop continues", e);
        } catch (Error e) {
            // The error ends the loop that does the leader's work, so this coordinator must give up its term.
            LOG.error("The leader's loop ended with an error", e);
            loop.endTerm(FailureReason.INTERNAL.because("The leader's loop ended with an error: " + e + "."));
            throw e;
        }
    }

    /**
     * Whether what nodes hold contradicts ZooKeeper's records. If it does, the leader changes nothing, because rows
     * that seem surplus may be the party's only copy.
     */
    private boolean recordsAreContradicted() {
        Optional<String> now = contradiction();
        if (now.isPresent() && contradiction.isEmpty()) {
            LOG.error("{} Nothing is changed. {}", now.get(), FailureReason.RECORDS_LOST.advice());
        }
        contradiction = now;
        return now.isPresent();
    }

    private void follow() {
        statuses.keepOnly(ledger.followed());
        followers.ifPresent(all -> all.follow(ledger.followed()));
    }

    /** Continues the publication and updates the cluster view at once when the window of a generation has changed. */
    private void windowChanged() {
        ledger.staging()
                .filter(staging -> ledger.windowRecord(staging.generation()).isPresent())
                .ifPresent(this::continuePublication);
        views.update(observe(), statuses());
    }

    private void continuePublication(GenerationRecord staging) {
        Publication running = publicationOf(staging);
        try {
            running.step(observe());
            if (running.served()) {
                LOG.info("Generation {} is served", staging.generation());
                standings.avoid(running.unableNodes(), observe());
                publication = Optional.empty();
            }
        } catch (LeadershipLostException e) {
            throw e;
        } catch (MorphogenException e) {
            fail(running, e);
        } catch (RuntimeException e) {
            LOG.error("Publishing generation {} failed unexpectedly", staging.generation(), e);
            fail(running, FailureReason.INTERNAL.because("Publishing failed unexpectedly: " + e + "."));
        }
    }

    private void fail(Publication running, MorphogenException problem) {
        LOG.warn("Generation {} failed. {}", running.record().generation(), problem.explain());
        ledger.fail(running.record(), problem.explain());
        Map<String, String> facts = new HashMap<>(problem.facts());
        facts.put(FactNames.FAILED_GENERATION, Long.toString(running.record().generation()));
        running.stop(problem.reason()
                .because(String.valueOf(problem.getMessage()))
                .with(facts)
                .causedBy(problem));
        publication = Optional.empty();
    }

    private CommonSnapshots common() {
        return CommonSnapshots.of(
                context.paths().party(), ledger, context.otherParty().view());
    }

    private Publication publicationOf(GenerationRecord staging) {
        Publication running =
                publication.orElseGet(() -> new Publication(staging, context, ledger, instructions, statuses));
        publication = Optional.of(running);
        return running;
    }

    private PartyObservation observe() {
        return new PartyObservation(
                System.nanoTime(),
                ownNodes(),
                NodeAssignments.of(ledger),
                ledger.goal().drained(),
                approvals.admission());
    }

    /** Returns the registered nodes without those that hold rows of another cluster. */
    private SortedMap<String, NodeObservation> ownNodes() {
        SortedMap<String, NodeObservation> nodes = context.watch().observations();
        nodes.values().removeIf(node -> !node.mayServe(ledger.cluster()));
        return nodes;
    }
}
