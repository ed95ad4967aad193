package org.morphogen.client.consensus;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.morphogen.client.consensus.SyncException.Kind;
import org.morphogen.hash.Bytes32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides what each poll asks for, from the clock and the verified chain alone. Not thread-safe. */
final class LightClientSync {
    private static final Logger LOG = LoggerFactory.getLogger(LightClientSync.class);
    private static final Duration CONFIG_INTERVAL = Duration.ofHours(1);
    private static final int FINALITY_POLLS_PER_EPOCH = 4;

    private final BeaconChain chain;
    private final BeaconApi api;
    private final Checkpoints checkpoints;
    private final InstantSource clock;
    private final Duration maxAge;

    private Optional<LightClientStore> store = Optional.empty();
    private Optional<SyncException> problem = Optional.empty();
    private Optional<String> configWarning = Optional.empty();
    private Instant configAskedAt = Instant.EPOCH;
    private long finalityPoll = -1;

    /** What is known after a poll. Heads are newest first. */
    record State(
            List<BeaconHeader> heads,
            Optional<BeaconHeader> finalized,
            Optional<Bytes32> origin,
            Optional<SyncException> problem,
            Optional<String> checkpointWarning,
            Optional<String> configWarning) {
        boolean hasFailed() {
            return problem.isPresent() && !has(Kind.STALLED);
        }

        boolean has(Kind kind) {
            return problem.filter(one -> one.kind() == kind).isPresent();
        }
    }

    private interface Step {
        void run() throws SyncException, InterruptedException;
    }

    LightClientSync(LightClientSettings settings, BeaconApi api) {
        this.chain = settings.chain();
        this.api = api;
        this.checkpoints = new Checkpoints(settings, api);
        this.clock = settings.clock();
        this.maxAge = settings.maxAge();
    }

    /** Does the part of a first poll that judges the checkpoint. */
    State bootstrap() throws InterruptedException {
        return attempt(this::openStore);
    }

    State poll() throws InterruptedException {
        return attempt(() -> follow(openStore()));
    }

    private State attempt(Step step) throws InterruptedException {
        if (state().has(Kind.CONFLICTING_COMMITTEES)) {
            return state();
        }
        try {
            step.run();
            problem = Optional.empty();
        } catch (SyncException e) {
            problem = Optional.of(e);
            store = store.filter(any -> e.kind() != Kind.CONFLICTING_COMMITTEES);
        }
        return state();
    }

    private LightClientStore openStore() throws SyncException, InterruptedException {
        compareConfig();
        chain.requireKnownFork(currentSlot());
        store = store.filter(open -> !checkpoints.isTooOld(open.newest().slot()));
        if (store.isEmpty()) {
            store = Optional.of(checkpoints.bootstrap());
        }
        return store.get();
    }

    private void compareConfig() throws InterruptedException {
        if (Duration.between(configAskedAt, clock.instant()).abs().compareTo(CONFIG_INTERVAL) < 0) {
            return;
        }
        configAskedAt = clock.instant();
        try {
            api.config()
                    .ifPresent(
                            theirs -> configWarning = chain.differenceTo(theirs)
                                    .map(
                                            difference ->
                                                    SyncException.SERVER + " " + difference + " on " + chain.name()
                                                            + ". Upgrade whichever is older, or correct the light client with --consensus-config."));
        } catch (SyncException | IllegalArgumentException e) {
            LOG.debug("The consensus client's config cannot be compared: {}", e.getMessage());
        }
    }

    private void follow(LightClientStore open) throws SyncException, InterruptedException {
        long lastPeriod = open.lastPeriod();
        learnCommittees(open);
        // An update with a committee has finality too. Asking again would make this the most expensive poll.
        if (open.lastPeriod() == lastPeriod) {
            followFinality(open);
        }
        acceptIfNewer(open, api.optimisticUpdate(), "attested_header", open.newest());
        if (!isFresh(open.newest())) {
            throw stalled(open.newest());
        }
    }

    private void followFinality(LightClientStore open) throws SyncException, InterruptedException {
        long due = FINALITY_POLLS_PER_EPOCH * currentSlot() / chain.epochSlots();
        if (due != finalityPoll) {
            finalityPoll = due;
            Optional<Message> update = api.finalityUpdate();
            if (update.isPresent()) {
                acceptIfNewer(open, update.get(), "finalized_header", open.finalized());
            }
        }
    }

    private void learnCommittees(LightClientStore open) throws SyncException, InterruptedException {
        long wanted = chain.periodOf(currentSlot() + LightClientStore.MAX_SLOTS_AHEAD);
        long known = -1;
        while (known < open.lastPeriod() && open.lastPeriod() < wanted) {
            known = open.lastPeriod();
            for (Message reply : api.updates(known, (int) Math.min(wanted - known, BeaconApi.MAX_UPDATES))) {
                accept(open, BeaconApi.dataOf(reply));
            }
        }
    }

    /** Most polls bring nothing new, and cost no pairing. An honest server also relays updates with few signers. */
    private void acceptIfNewer(LightClientStore open, Message update, String header, BeaconHeader known)
            throws SyncException {
        if (update.field(header).field("beacon").field("slot").slot() > known.slot() && open.hasSupermajority(update)) {
            accept(open, update);
        }
    }

    private void accept(LightClientStore open, Message update) throws SyncException {
        open.accept(update, currentSlot());
        checkpoints.keep(open.finalized());
    }

    /** Thread-safe. */
    boolean isFresh(BeaconHeader head) {
        return maxAge.isZero() || !chain.timeOf(head.slot()).plus(maxAge).isBefore(clock.instant());
    }

    /** Thread-safe. */
    SyncException stalled(BeaconHeader newest) {
        return new SyncException(
                Kind.STALLED,
                SyncException.SERVER + " has sent no block with two thirds of the sync committee's signatures since "
                        + chain.timeOf(newest.slot())
                        + ". Check that it is in sync, and this machine's clock, or use another consensus client.");
    }

    private long currentSlot() {
        return chain.slotAt(clock.instant());
    }

    State state() {
        return new State(
                store.map(LightClientStore::heads).orElse(List.of()),
                store.map(LightClientStore::finalized),
                checkpoints.origin(),
                problem,
                checkpoints.warning(),
                configWarning);
    }
}
