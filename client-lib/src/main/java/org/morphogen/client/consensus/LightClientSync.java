package org.morphogen.client.consensus;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.morphogen.client.consensus.Failover.Outcome;
import org.morphogen.client.consensus.SyncException.Kind;
import org.morphogen.hash.Bytes32;

/** Decides what each poll asks for, from the clock and the verified chain alone. Not thread-safe. */
final class LightClientSync {
    /** The newest signed block is one or two slots old, and three after an empty slot. */
    private static final int USUAL_HEAD_SLOTS = 3;
    /** The finalized block is two or three epochs old. */
    private static final int USUAL_FINALITY_EPOCHS = 4;

    private final BeaconChain chain;
    private final List<BeaconApi> apis;
    private final Failover servers;
    private final WeakSubjectivity age;
    private final Checkpoints checkpoints;
    private final InstantSource clock;
    private final Duration maxAge;

    private FirstCheckpoint first;
    private Optional<LightClientStore> store = Optional.empty();
    private Optional<SyncException> problem = Optional.empty();
    private Optional<Warning> ageWarning = Optional.empty();

    /** What is known after a poll. Heads are newest first. */
    record State(
            List<BeaconHeader> heads,
            Optional<BeaconHeader> finalized,
            Optional<Bytes32> origin,
            Optional<SyncException> problem,
            List<Warning> warnings) {
        boolean hasFailed() {
            return problem.isPresent() && !has(Kind.STALLED);
        }

        boolean has(Kind kind) {
            return problem.filter(one -> one.kind() == kind).isPresent();
        }
    }

    LightClientSync(LightClientSettings settings, List<BeaconApi> apis) {
        this.chain = settings.chain();
        this.apis = apis;
        this.first = new FirstCheckpoint(apis);
        this.servers = new Failover(apis, chain, settings.clock());
        this.age = settings.weakSubjectivity();
        this.checkpoints = new Checkpoints(settings);
        this.clock = settings.clock();
        this.maxAge = settings.maxAge();
    }

    /** Does the part of a first poll that judges the checkpoint. */
    State bootstrap() throws InterruptedException {
        return attempt((server, shouldYield) ->
                open(server, shouldYield).isPresent() ? new Outcome.Current() : new Outcome.Yielded());
    }

    State poll() throws InterruptedException {
        if (attempt(this::takeTurn).problem().isEmpty()) {
            problem = store.map(LightClientStore::newest)
                    .filter(newest -> !isFresh(newest))
                    .map(this::stalled);
        }
        return state();
    }

    private State attempt(Failover.Turn turn) throws InterruptedException {
        if (state().has(Kind.CONFLICTING_COMMITTEES)) {
            return state();
        }
        first = new FirstCheckpoint(apis);
        try {
            servers.poll(
                    turn, () -> store.filter(open -> isFresh(open.newest())).isPresent());
            problem = Optional.empty();
        } catch (SyncException e) {
            problem = Optional.of(e);
            store = store.filter(any -> e.kind() != Kind.CONFLICTING_COMMITTEES);
        }
        return state();
    }

    private Outcome takeTurn(ConsensusServer server, BooleanSupplier shouldYield)
            throws SyncException, InterruptedException {
        Optional<LightClientStore> open = open(server, shouldYield);
        if (open.isEmpty()) {
            return new Outcome.Yielded();
        }
        try {
            return follow(open.get(), server, shouldYield);
        } catch (SyncException e) {
            throw namingFork(e, open.get().newest());
        }
    }

    /** Returns the store, after a bootstrap if it needs one; empty if the turn has to yield. */
    private Optional<LightClientStore> open(ConsensusServer server, BooleanSupplier shouldYield)
            throws SyncException, InterruptedException {
        server.compareConfigIfDue(clock.instant());
        if (shouldYield.getAsBoolean()) {
            return Optional.empty();
        }
        chain.requireKnownFork(currentSlot());
        store = store.filter(open -> !age.isTooOld(open.newest().slot()));
        if (store.isEmpty()) {
            ageWarning = Optional.empty();
            store = Optional.of(checkpoints.bootstrap(server.api(), first));
        }
        if (ageWarning.isEmpty()) {
            ageWarning = age.warningFor(store.orElseThrow().newest().slot());
        }
        return store;
    }

    private Outcome follow(LightClientStore open, ConsensusServer server, BooleanSupplier shouldYield)
            throws SyncException, InterruptedException {
        long lastPeriod = open.lastPeriod();
        learnCommittees(open, server.api(), shouldYield);
        if (shouldYield.getAsBoolean()) {
            return new Outcome.Yielded();
        }
        // An update with a committee has finality too. Asking again would make this the most expensive poll.
        boolean asksFinality = open.lastPeriod() == lastPeriod && server.claimFinalityPoll(currentSlot());
        Optional<Message> finality = asksFinality ? server.api().finalityUpdate() : Optional.empty();
        if (finality.isPresent()) {
            acceptIfNewer(open, finality.get(), "finalized_header", open.finalized());
        }
        if (shouldYield.getAsBoolean()) {
            return new Outcome.Yielded();
        }
        acceptIfNewer(open, server.api().optimisticUpdate(), "attested_header", open.newest());
        return progressOf(open, asksFinality);
    }

    private Outcome progressOf(LightClientStore open, boolean hasAskedFinality) {
        if (currentSlot() - open.newest().slot() > USUAL_HEAD_SLOTS || !isFresh(open.newest())) {
            return new Outcome.Behind(stalled(open.newest()));
        }
        if (hasAskedFinality && currentSlot() - open.finalized().slot() > usualFinalitySlots()) {
            return new Outcome.Behind(new SyncException(
                    Kind.STALLED,
                    SyncException.SERVER + " has sent no finalized block since "
                            + chain.timeOf(open.finalized().slot()) + ". Check that it is in sync."));
        }
        return new Outcome.Current();
    }

    private void learnCommittees(LightClientStore open, BeaconApi api, BooleanSupplier shouldYield)
            throws SyncException, InterruptedException {
        long wanted = chain.periodOf(currentSlot() + LightClientStore.MAX_SLOTS_AHEAD);
        long known = -1;
        while (known < open.lastPeriod() && open.lastPeriod() < wanted && !shouldYield.getAsBoolean()) {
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
        open.bootstrap().ifPresent(checkpoints::keep);
    }

    /** Thread-safe. */
    boolean isFresh(BeaconHeader head) {
        return maxAge.isZero() || !chain.timeOf(head.slot()).plus(maxAge).isBefore(clock.instant());
    }

    /** Thread-safe. */
    SyncException stalled(BeaconHeader newest) {
        SyncException stall = new SyncException(
                Kind.STALLED,
                SyncException.SERVER + " has sent no block with two thirds of the sync committee's signatures since "
                        + chain.timeOf(newest.slot())
                        + ". Check that it is in sync, and this machine's clock, or use another consensus client.");
        return namingFork(stall, newest);
    }

    /** Names the fork at which a server's blocks ended. After a restart, the newest block is a finalized one. */
    private SyncException namingFork(SyncException failure, BeaconHeader newest) {
        long until = switch (failure.kind()) {
            // The wallet may have slept through the fork.
            case NO_LIGHT_CLIENT_API -> currentSlot();
            case STALLED, UNREACHABLE, INVALID_UPDATE -> Math.min(currentSlot(), newest.slot() + usualFinalitySlots());
            case CHECKPOINT_NOT_SERVED,
                    STALE_CHECKPOINT,
                    CONFLICTING_CHECKPOINTS,
                    UNKNOWN_FORK,
                    FUTURE_SLOT,
                    CONFLICTING_COMMITTEES -> newest.slot();
        };
        return chain.forkBetween(newest.slot(), until).map(failure::since).orElse(failure);
    }

    private long usualFinalitySlots() {
        return USUAL_FINALITY_EPOCHS * chain.epochSlots();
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
                Stream.of(checkpoints.warnings(), ageWarning.stream(), servers.warnings())
                        .flatMap(some -> some)
                        .toList());
    }
}
