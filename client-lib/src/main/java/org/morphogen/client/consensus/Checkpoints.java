package org.morphogen.client.consensus;

import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.client.consensus.SyncException.Kind;
import org.morphogen.hash.Bytes32;

/**
 * Chooses the weak subjectivity checkpoint to bootstrap from, and stores later ones. By withholding a bootstrap, the
 * consensus client cannot make it fall back to a checkpoint that rests on that client's word. Not thread-safe.
 */
final class Checkpoints {
    private static final int MAX_STALE_ROOTS = 4;

    private final BeaconChain chain;
    private final WeakSubjectivity age;
    private final Optional<Bytes32> named;
    private final CheckpointKeeper keeper;
    private final InstantSource clock;
    /** The slots of checkpoints that proved too old, which spares fetching them at each poll. */
    private final Map<Bytes32, Long> staleSlots = new HashMap<>();

    Checkpoints(LightClientSettings settings) {
        this.chain = settings.chain();
        this.age = settings.weakSubjectivity();
        this.named = settings.checkpoint();
        this.keeper = new CheckpointKeeper(chain, settings.store());
        this.clock = settings.clock();
    }

    /** Asks the consensus client only if the chosen checkpoint was not stored with its committee. */
    LightClientStore bootstrap(BeaconApi api, FirstCheckpoint first) throws SyncException, InterruptedException {
        Optional<StoredCheckpoint> stored = keeper.load();
        if (named.isEmpty()) {
            return fromStoredOrServers(api, stored, first);
        }
        try {
            return fromNamed(api, named.get(), stored.filter(one -> one.origin().equals(named)));
        } catch (SyncException e) {
            // Release 0.6.0 let an old --checkpoint stay in a service's command, and did not store the origin. A server
            // cannot fake that a checkpoint is old.
            Optional<StoredCheckpoint> released =
                    stored.filter(one -> one.origin().isEmpty() && !isStale(one));
            if (released.isEmpty() || e.kind() != Kind.STALE_CHECKPOINT) {
                throw e;
            }
            return openUnlessStale(api, released.get()).orElseThrow(() -> e);
        }
    }

    private LightClientStore fromNamed(BeaconApi api, Bytes32 root, Optional<StoredCheckpoint> descendant)
            throws SyncException, InterruptedException {
        Optional<StoredCheckpoint> usable = descendant.filter(one -> !isStale(one));
        Optional<LightClientStore> found =
                usable.isPresent() ? open(api, usable.get().confirmed()) : Optional.empty();
        if (found.isEmpty() && usable.filter(one -> one.root().equals(root)).isEmpty()) {
            found = open(api, StoredCheckpoint.first(root, /* isTrusted= */ false));
        }
        if (found.isPresent()) {
            return found.get();
        }
        if (isStale(root)) {
            // Another server may have the stored one, so this server must not make the start fail.
            throw usable.map(one -> notServed(one.root())).orElseGet(() -> stale("--checkpoint: it"));
        }
        api.requireLightClientApi();
        throw descendant.isPresent() && usable.isEmpty() ? stale("--checkpoint: it") : notServed(root);
    }

    private LightClientStore fromStoredOrServers(
            BeaconApi api, Optional<StoredCheckpoint> stored, FirstCheckpoint first)
            throws SyncException, InterruptedException {
        if (stored.isPresent() && !isStale(stored.get())) {
            Optional<LightClientStore> found = openUnlessStale(api, stored.get());
            if (found.isPresent()) {
                return found.get();
            }
        }
        if (stored.filter(one -> one.origin().isPresent() && !one.isOriginTrusted())
                .isPresent()) {
            throw stale("The stored checkpoint");
        }
        return openUnlessStale(api, StoredCheckpoint.first(first.root(api), /* isTrusted= */ true))
                .orElseThrow(() -> new SyncException(
                        Kind.STALE_CHECKPOINT,
                        SyncException.SERVER + " has no finalized checkpoint under " + age.limit()
                                + " old. Check that it is" + " in sync on " + chain.name()
                                + ", and this machine's clock."));
    }

    private Optional<LightClientStore> openUnlessStale(BeaconApi api, StoredCheckpoint checkpoint)
            throws SyncException, InterruptedException {
        Optional<LightClientStore> found = open(api, checkpoint);
        if (found.isEmpty() && !isStale(checkpoint)) {
            api.requireLightClientApi();
            throw notServed(checkpoint.root());
        }
        return found;
    }

    /** Bootstraps from a checkpoint; empty if that is stale or not served. */
    private Optional<LightClientStore> open(BeaconApi api, StoredCheckpoint checkpoint)
            throws SyncException, InterruptedException {
        if (checkpoint.bootstrap().isPresent()) {
            requireBegun(checkpoint.slot().orElseThrow());
            keeper.save(checkpoint);
            return Optional.of(
                    new LightClientStore(chain, checkpoint.bootstrap().get()));
        }
        Bytes32 root = checkpoint.root();
        Optional<Message> bootstrap = isStale(root) ? Optional.empty() : api.bootstrap(root);
        if (bootstrap.isEmpty()) {
            return Optional.empty();
        }
        LightClientStore opened = new LightClientStore(chain, root, bootstrap.get(), chain.slotAt(clock.instant()));
        if (age.isTooOld(opened.finalized().slot())) {
            if (staleSlots.size() == MAX_STALE_ROOTS) {
                staleSlots.clear();
            }
            staleSlots.put(root, opened.finalized().slot());
            return Optional.empty();
        }
        keeper.save(checkpoint.movedTo(opened.bootstrap().orElseThrow()));
        return Optional.of(opened);
    }

    private boolean isStale(StoredCheckpoint checkpoint) {
        return checkpoint.slot().filter(age::isTooOld).isPresent() || isStale(checkpoint.root());
    }

    private boolean isStale(Bytes32 root) {
        return Optional.ofNullable(staleSlots.get(root)).filter(age::isTooOld).isPresent();
    }

    private void requireBegun(long slot) throws SyncException {
        if (slot > chain.slotAt(clock.instant()) + LightClientStore.MAX_SLOTS_AHEAD) {
            throw new SyncException(
                    Kind.FUTURE_SLOT,
                    "The stored checkpoint is from " + chain.timeOf(slot)
                            + ", later than this machine's clock. Correct the clock.");
        }
    }

    private SyncException stale(String subject) {
        return new SyncException(
                Kind.STALE_CHECKPOINT,
                subject + " is more than " + age.limit() + " old, too old to be safe." + SyncException.CHECKPOINT_ADVICE
                        + " --max-checkpoint-days sets the limit.");
    }

    private static SyncException notServed(Bytes32 root) {
        return new SyncException(
                Kind.CHECKPOINT_NOT_SERVED,
                SyncException.SERVER + " does not serve the checkpoint " + root
                        + ". Check that root, and that the client is on the parties' chain. If both are right, you need"
                        + " a newer checkpoint." + SyncException.CHECKPOINT_ADVICE);
    }

    /** Stores the finalized block with its committee, if that block is new. */
    void keep(Bootstrap finalized) {
        keeper.current()
                .filter(one -> !one.root().equals(finalized.header().root()))
                .ifPresent(one -> keeper.save(one.movedTo(finalized)));
    }

    /** Returns the checkpoint on which all that the light client has verified rests. */
    Optional<Bytes32> origin() {
        return keeper.current().flatMap(StoredCheckpoint::origin);
    }

    Stream<Warning> warnings() {
        return Stream.concat(
                originWarning().map(text -> new Warning(Warning.Kind.TRUSTED_CHECKPOINT, text)).stream(),
                keeper.warning().stream());
    }

    /** Returns a warning unless the light client's trust goes back to the user's checkpoint. */
    private Optional<String> originWarning() {
        if (named.isPresent() && keeper.current().isPresent() && origin().isEmpty()) {
            return Optional.of("--checkpoint is too old, so the light client began with the"
                    + " stored checkpoint, whose origin is unknown." + SyncException.CHECKPOINT_ADVICE);
        }
        return keeper.current()
                .filter(StoredCheckpoint::isOriginTrusted)
                .flatMap(StoredCheckpoint::origin)
                .map(root -> "The light client began with the checkpoint " + root
                        + ", which was trusted on the word of the consensus client (--consensus). Unless that client"
                        + " is your own, compare the root with another source, or set a finalized checkpoint root"
                        + " with --checkpoint.");
    }
}
