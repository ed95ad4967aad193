package org.morphogen.coordinator.generation.leader;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.morphogen.coordinator.cluster.broadcast.Broadcast;
import org.morphogen.coordinator.cluster.leadership.LeaderTerm;
import org.morphogen.coordinator.cluster.placement.Forecast;
import org.morphogen.coordinator.generation.LeaderContext;
import org.morphogen.coordinator.generation.nodes.Approvals;
import org.morphogen.coordinator.generation.nodes.FaultKeeper;
import org.morphogen.coordinator.generation.nodes.PartyObserver;
import org.morphogen.coordinator.generation.nodes.PlacementKeeper;
import org.morphogen.coordinator.generation.publication.Publications;
import org.morphogen.coordinator.generation.publication.PublishOptions;
import org.morphogen.coordinator.generation.publication.Room;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.coordinator.generation.records.GenerationStore;
import org.morphogen.coordinator.generation.records.PlacedGeneration;
import org.morphogen.coordinator.generation.records.RebuiltRecords;
import org.morphogen.coordinator.generation.recovery.NodeHoldings;
import org.morphogen.coordinator.generation.recovery.RecordRebuilder;
import org.morphogen.coordinator.generation.recovery.UnrecordedGenerations;
import org.morphogen.coordinator.generation.retirement.Retirement;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.NodeStatus;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.server.cluster.ClusterId;
import org.morphogen.snapshot.SnapshotDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The changes that administrators and renewals ask of the leader during one term. Each runs on the leader's thread, and
 * fails with UNAVAILABLE once the term is over. Thread-safe.
 */
public final class LeaderCommands {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderCommands.class);

    private final LeaderContext context;
    private final LeaderTerm term;
    private final LeaderLoop loop;
    private final GenerationStore store;
    private final PartyObserver party;
    private final Publications publications;
    private final Retirement retirement;
    private final PlacementKeeper placement;
    private final Approvals approvals;
    private final FaultKeeper faults;
    private final UnrecordedGenerations unrecorded;
    private final KeptGenerations kept;
    private final Runnable windowChanged;

    LeaderCommands(
            LeaderContext context,
            LeaderTerm term,
            LeaderLoop loop,
            GenerationStore store,
            PartyObserver party,
            Publications publications,
            Retirement retirement,
            PlacementKeeper placement,
            Approvals approvals,
            FaultKeeper faults,
            UnrecordedGenerations unrecorded,
            KeptGenerations kept,
            Runnable windowChanged) {
        this.context = context;
        this.term = term;
        this.loop = loop;
        this.store = store;
        this.party = party;
        this.publications = publications;
        this.retirement = retirement;
        this.placement = placement;
        this.approvals = approvals;
        this.faults = faults;
        this.unrecorded = unrecorded;
        this.kept = kept;
        this.windowChanged = windowChanged;
    }

    /** Returns the term in which these commands are accepted. */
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
    public Broadcast<PublishProgress> publish(SnapshotDirectory snapshot, PublishOptions options) {
        return change(() -> publications.startOrJoin(snapshot, options));
    }

    public Room roomFor(SnapshotDirectory snapshot) {
        return change(() -> publications.roomFor(snapshot));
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
            Optional<GenerationRecord> served = store.served().filter(record -> record.generation() == generation);
            return served.isPresent() ? served.get() : serveAsItIs(generation);
        });
    }

    private GenerationRecord serveAsItIs(long generation) {
        GenerationRecord staging = store.staging()
                .filter(record -> record.generation() == generation)
                .orElseThrow(() -> invalidGeneration(generation, "is not being published"));
        LOG.info("Generation {} is served before it has caught up, as an administrator requested", generation);
        publications.serveAsItIs(staging);
        windowChanged.run();
        return store.record(generation).orElseThrow();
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
            GenerationRecord record = store.record(generation)
                    .or(() -> giveUpUnrecorded(generation))
                    .orElseThrow(() -> invalidGeneration(generation, "is not known"));
            switch (record.state()) {
                case STAGING -> publications.abandon(record, "An administrator abandoned the generation.");
                case SERVING -> {
                    if (!store.superseded().contains(record)) {
                        throw invalidGeneration(generation, "is the one that is served; publish another one first");
                    }
                    if (!force) {
                        party.common().requireNoNeed(generation);
                    }
                    retirement.retire(record);
                }
                case RETIRED, FAILED -> giveUpUnrecorded(generation);
            }
            return store.record(generation).orElseThrow();
        });
    }

    /**
     * Makes nodes drop a generation that they hold without a matching record in ZooKeeper; returns its new record, or
     * empty if no node holds one. The number may be on record nevertheless, for another snapshot.
     */
    private Optional<GenerationRecord> giveUpUnrecorded(long generation) {
        return unrecorded.snapshot(generation, party.observe()).map(snapshot -> store.giveUp(generation, snapshot));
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
            placement.drain(party.observe(), nodeId, undo);
            return store.goal().drained();
        });
    }

    /** Records the block from whose state the next generation is to be built; 0 takes back what was named before. */
    public void renewAt(long block) {
        change(() -> {
            store.putGoal(store.goal().renewingAt(block));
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
            approvals.approve(party.observe(), nodeId, undo);
            return store.goal().approved();
        });
    }

    /** Records that a node has failed its self-tests, and shuts it out if other replicas cover it. */
    public void failedSelfTests(String nodeId) {
        change(() -> {
            faults.failedSelfTests(party.observe(), nodeId);
            return nodeId;
        });
    }

    /**
     * Forgets a node's wrong answers and repairs, so that it serves again.
     *
     * @return ids of the nodes that are still faulty
     * @throws MorphogenException REQUEST_INVALID when no node has this id
     */
    public Set<String> readmit(String nodeId) {
        return change(() -> {
            faults.readmit(party.observe(), nodeId);
            return store.faults().faulty();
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
        return loop.ask(() -> placement.forecast(party.observe(), drain, lose));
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
        return loop.ask(() -> replace(found, replaceable));
    }

    /** Like {@link #adopt}, for nodes that hold no whole generation: nothing is served afterwards, and they keep what they have. */
    public void giveUpRecords(Map<String, NodeStatus> nodes) {
        RecordRebuilder rebuilder =
                new RecordRebuilder(context.library(), context.chain().windowEpochs());
        var _ = loop.ask(() ->
                replace(rebuilder.givenUp(store.cluster(), nodes, context.view().known()), Optional.empty()));
    }

    private RebuiltRecords replace(RebuiltRecords found, Optional<ClusterId> replaceable) {
        store.replace(found, replaceable);
        LOG.warn("The records were rebuilt from nodes {} of cluster {}", found.nodes(), found.cluster());
        loop.endTerm(FailureReason.UNAVAILABLE.because("The records were rebuilt; the next term starts with them."));
        return found;
    }

    /** Gives up a generation if it is still being published. */
    public void abandonStaged(long generation, String why) {
        var _ = change(() -> {
            store.staging()
                    .filter(staging -> staging.generation() == generation)
                    .ifPresent(staging -> publications.abandon(staging, why));
            return generation;
        });
    }

    /** Serves a generation again, if nodes still keep its files and nothing is served. */
    public void returnTo(long generation) {
        var _ = change(() -> {
            store.record(generation)
                    .filter(_ -> store.served().isEmpty())
                    .flatMap(PlacedGeneration::kept)
                    .ifPresent(rows -> kept.returnTo(rows, party.observe()));
            return generation;
        });
    }

    private void requireContradiction() {
        if (context.watch().observations().values().stream()
                .allMatch(node -> node.status().isEmpty())) {
            throw FailureReason.UNAVAILABLE.because(
                    "No node answers, and only nodes know what the records were. Start all nodes, then run 'morphogen admin"
                            + " adopt' again.");
        }
        if (loop.ask(party::contradiction).isEmpty()) {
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
            Optional<String> why = party.contradiction();
            if (why.isPresent()) {
                throw FailureReason.RECORDS_LOST.because(why.get());
            }
            return change.call();
        });
    }

    private static MorphogenException invalidGeneration(long generation, String why) {
        return FailureReason.REQUEST_INVALID.because("generation: " + generation + " " + why + ".");
    }
}
