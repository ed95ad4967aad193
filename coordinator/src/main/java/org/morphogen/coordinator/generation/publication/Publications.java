package org.morphogen.coordinator.generation.publication;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.coordinator.cluster.broadcast.Broadcast;
import org.morphogen.coordinator.cluster.leadership.LeadershipLostException;
import org.morphogen.coordinator.cluster.placement.SizedChunk;
import org.morphogen.coordinator.generation.ChainFollowerStatuses;
import org.morphogen.coordinator.generation.LeaderContext;
import org.morphogen.coordinator.generation.nodes.NodeHealthTracker;
import org.morphogen.coordinator.generation.nodes.NodeInstructions;
import org.morphogen.coordinator.generation.nodes.PartyObservation;
import org.morphogen.coordinator.generation.nodes.PartyObserver;
import org.morphogen.coordinator.generation.nodes.ReplicaGoal;
import org.morphogen.coordinator.generation.records.GenerationRecord;
import org.morphogen.coordinator.generation.records.GenerationStore;
import org.morphogen.coordinator.generation.recovery.UnrecordedGenerations;
import org.morphogen.failure.FactNames;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.PublishProgress;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts, continues and ends the one publication that a party has at a time. Used on the leader's thread. */
public final class Publications {
    private static final Logger LOG = LoggerFactory.getLogger(Publications.class);

    private final LeaderContext context;
    private final GenerationStore store;
    private final PartyObserver party;
    private final NodeInstructions instructions;
    private final ChainFollowerStatuses statuses;
    private final NodeHealthTracker nodeHealth;
    private Optional<Publication> publication = Optional.empty();

    public Publications(
            LeaderContext context,
            GenerationStore store,
            PartyObserver party,
            NodeInstructions instructions,
            ChainFollowerStatuses statuses,
            NodeHealthTracker nodeHealth) {
        this.context = context;
        this.store = store;
        this.party = party;
        this.instructions = instructions;
        this.statuses = statuses;
        this.nodeHealth = nodeHealth;
    }

    public Broadcast<PublishProgress> startOrJoin(SnapshotDirectory snapshot, PublishOptions options) {
        Optional<GenerationRecord> begun = store.begunBy(options.attempt());
        if (begun.isPresent()) {
            return rejoin(begun.get(), options);
        }
        Optional<GenerationRecord> staging = store.staging();
        if (staging.isPresent()) {
            if (staging.get().digest().equals(snapshot.digest())) {
                if (options.strategy() == PublishStrategy.PAUSE) {
                    makeRoom(options.strategy(), staging.get().generation());
                }
                return join(staging.get(), options);
            }
            throw FailureReason.CHANGE_IN_PROGRESS
                    .because(("Generation %1$d of snapshot %2$s is being published; wait, or cancel it with 'morphogen"
                                    + " admin abandon %1$d'.")
                            .formatted(staging.get().generation(), staging.get().snapshot()))
                    .with("generation", Long.toString(staging.get().generation()));
        }
        Optional<GenerationRecord> served = store.served();
        if (!options.again() && served.isPresent() && served.get().digest().equals(snapshot.digest())) {
            return ended(served.get(), "already served; nothing to do");
        }
        PartyObservation now = party.observe();
        if (!now.complete()) {
            throw FailureReason.UNAVAILABLE.because(
                    "This coordinator has just become the leader and has not polled all nodes yet.");
        }
        Manifest manifest = snapshot.manifest();
        if (!options.older()) {
            requireNotOlder(manifest.block().number());
        }
        GenerationRecord record = store.stage(snapshot, options.attempt(), UnrecordedGenerations.newest(now));
        if (options.strategy() != PublishStrategy.SIDE_BY_SIDE
                && !new NodeChoice(record.generation(), context.replicas().getAsInt())
                        .haveRoom(now, SizedChunk.of(manifest))) {
            makeRoom(options.strategy(), record.generation());
        }
        LOG.info("Publishing snapshot {} as generation {}", record.snapshot(), record.generation());
        return join(record, options);
    }

    public Room roomFor(SnapshotDirectory snapshot) {
        Optional<GenerationRecord> staging = store.staging();
        if (staging.isPresent()) {
            boolean pausing = staging.get().digest().equals(snapshot.digest())
                    && store.goal().pausing() == staging.get().generation();
            return pausing ? Room.PAUSING : Room.NO_PAUSE;
        }
        PartyObservation now = party.observe();
        if (now.nodes().values().stream().allMatch(node -> node.status().isEmpty())) {
            throw FailureReason.UNAVAILABLE.because("No node answers.");
        }
        // No generation has the number 0, so all that nodes hold counts as taken.
        NodeChoice nodes = new NodeChoice(0, context.replicas().getAsInt());
        List<SizedChunk> chunks = SizedChunk.of(snapshot.manifest());
        if (store.served()
                        .filter(served -> !served.digest().equals(snapshot.digest()))
                        .isEmpty()
                || nodes.haveRoom(now, chunks)) {
            return Room.NO_PAUSE;
        }
        if (new ReplicaGoal(store, context.replicas()).canRoll()) {
            return Room.NEEDS_ROLL;
        }
        boolean needsPause =
                store.superseded().isEmpty() && now.complete() && !now.hasSurplus() && nodes.haveRoomAlone(now, chunks);
        return needsPause ? Room.NEEDS_PAUSE : Room.NO_PAUSE;
    }

    private Broadcast<PublishProgress> join(GenerationRecord staging, PublishOptions options) {
        Publication running = publicationOf(staging);
        if (options.older()) {
            running.allowOlder();
        }
        return running.progress();
    }

    private void makeRoom(PublishStrategy strategy, long next) {
        if (strategy == PublishStrategy.PAUSE) {
            store.putGoal(store.goal().pausingFor(next));
        } else if (new ReplicaGoal(store, context.replicas()).canRoll()) {
            LOG.info("There is no room for two generations: the next one replaces this one replica by replica");
            store.putGoal(store.goal().rollingTo(next));
        }
    }

    /**
     * Refuses a snapshot whose block is older than the served one. Does not apply if the party follows a chain: then a
     * new generation reaches the newest block before it is served.
     */
    private void requireNotOlder(long block) {
        long served = store.serving()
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
    private Broadcast<PublishProgress> rejoin(GenerationRecord begun, PublishOptions options) {
        return switch (begun.state()) {
            case STAGING -> join(begun, options);
            case SERVING, RETIRED -> ended(begun, "");
            case FAILED ->
                throw FailureReason.UNAVAILABLE
                        .because("Generation %d failed: %s".formatted(begun.generation(), begun.problem()))
                        .with(FactNames.FAILED_GENERATION, Long.toString(begun.generation()));
        };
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

    public void step(GenerationRecord staging) {
        Publication running = publicationOf(staging);
        try {
            running.step(party.observe());
            if (running.served()) {
                LOG.info("Generation {} is served", staging.generation());
                nodeHealth.avoid(running.unableNodes(), party.observe());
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
        store.fail(running.record(), problem.explain());
        Map<String, String> facts = new HashMap<>(problem.facts());
        facts.put(FactNames.FAILED_GENERATION, Long.toString(running.record().generation()));
        running.stop(problem.reason()
                .because(String.valueOf(problem.getMessage()))
                .with(facts)
                .causedBy(problem));
        publication = Optional.empty();
    }

    private Publication publicationOf(GenerationRecord staging) {
        Publication running =
                publication.orElseGet(() -> new Publication(staging, context, store, instructions, statuses));
        publication = Optional.of(running);
        return running;
    }

    /** Serves the generation at the block that it has reached. */
    public void serveAsItIs(GenerationRecord staging) {
        publicationOf(staging).serveAsItIs(party.observe());
        publication = Optional.empty();
    }

    public void abandon(GenerationRecord staging, String why) {
        fail(publicationOf(staging), FailureReason.UNAVAILABLE.because(why));
    }

    /** Tells those who wait for the publication that the term is over. */
    public void stop() {
        publication.ifPresent(running -> running.stop(FailureReason.UNAVAILABLE.because(
                "This coordinator is no longer the leader; the next one continues with generation "
                        + running.record().generation() + ".")));
    }
}
