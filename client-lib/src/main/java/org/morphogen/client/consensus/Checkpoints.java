package org.morphogen.client.consensus;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.morphogen.client.consensus.SyncException.Kind;
import org.morphogen.hash.Bytes32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the weak subjectivity checkpoint to bootstrap from, and stores later ones. By withholding a bootstrap, the
 * consensus client cannot make it fall back to a checkpoint that rests on that client's word. Not thread-safe.
 */
final class Checkpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
    /** The validators of an older checkpoint may have exited, and so have nothing to lose by signing another chain. */
    private static final Duration MAX_AGE = Duration.ofDays(14);

    private static final int MAX_STALE_ROOTS = 4;

    private final BeaconChain chain;
    private final BeaconApi api;
    private final Optional<Bytes32> named;
    private final CheckpointStore store;
    private final InstantSource clock;
    /** The slots of checkpoints that proved too old, which spares fetching them at each poll. */
    private final Map<Bytes32, Long> staleSlots = new HashMap<>();

    private Optional<StoredCheckpoint> current = Optional.empty();
    private boolean hasFailedToStore;

    Checkpoints(LightClientSettings settings, BeaconApi api) {
        this.chain = settings.chain();
        this.api = api;
        this.named = settings.checkpoint();
        this.store = settings.store();
        this.clock = settings.clock();
    }

    LightClientStore bootstrap() throws SyncException, InterruptedException {
        Optional<StoredCheckpoint> stored = current.isPresent() ? current : read();
        if (named.isEmpty()) {
            return fromStoredOrServer(stored);
        }
        try {
            return fromNamed(named.get(), stored.filter(one -> one.origin().equals(named)));
        } catch (SyncException e) {
            // Release 0.6.0 let an old --checkpoint stay in a service's command, and did not store the origin. A server
            // cannot fake that a checkpoint is old.
            Optional<StoredCheckpoint> released =
                    stored.filter(one -> one.origin().isEmpty() && !isStale(one));
            if (released.isEmpty() || e.kind() != Kind.STALE_CHECKPOINT) {
                throw e;
            }
            return open(released.get()).orElseThrow(() -> e);
        }
    }

    private LightClientStore fromNamed(Bytes32 root, Optional<StoredCheckpoint> descendant)
            throws SyncException, InterruptedException {
        boolean hasExpired = descendant.filter(this::isStale).isPresent();
        Optional<LightClientStore> found = Optional.empty();
        if (descendant.isPresent() && !hasExpired && !descendant.get().root().equals(root)) {
            found = open(descendant.get().confirmed());
        }
        if (found.isEmpty()) {
            found = open(StoredCheckpoint.first(root, /* isTrusted= */ false));
        }
        if (found.isPresent()) {
            return found.get();
        }
        if (isStale(root)) {
            throw stale("--checkpoint: it");
        }
        api.requireLightClientApi();
        throw hasExpired ? stale("--checkpoint: it") : notServed(root);
    }

    private LightClientStore fromStoredOrServer(Optional<StoredCheckpoint> stored)
            throws SyncException, InterruptedException {
        if (stored.isPresent() && !isStale(stored.get())) {
            Optional<LightClientStore> found = openUnlessStale(stored.get());
            if (found.isPresent()) {
                return found.get();
            }
        }
        if (stored.filter(one -> one.origin().isPresent() && !one.isOriginTrusted())
                .isPresent()) {
            throw stale("The stored checkpoint");
        }
        return openUnlessStale(StoredCheckpoint.first(api.finalizedCheckpoint(), /* isTrusted= */ true))
                .orElseThrow(() -> new SyncException(
                        Kind.STALE_CHECKPOINT,
                        SyncException.SERVER + " has no finalized checkpoint from the last two weeks. Check that it is"
                                + " in sync on " + chain.name() + ", and this machine's clock."));
    }

    private Optional<LightClientStore> openUnlessStale(StoredCheckpoint checkpoint)
            throws SyncException, InterruptedException {
        Optional<LightClientStore> found = open(checkpoint);
        if (found.isEmpty() && !isStale(checkpoint)) {
            api.requireLightClientApi();
            throw notServed(checkpoint.root());
        }
        return found;
    }

    /** Bootstraps from a checkpoint; empty if that is stale or not served. */
    private Optional<LightClientStore> open(StoredCheckpoint checkpoint) throws SyncException, InterruptedException {
        Bytes32 root = checkpoint.root();
        Optional<Message> bootstrap = isStale(root) ? Optional.empty() : api.bootstrap(root);
        if (bootstrap.isEmpty()) {
            return Optional.empty();
        }
        LightClientStore opened = new LightClientStore(chain, root, bootstrap.get(), chain.slotAt(clock.instant()));
        if (isTooOld(opened.finalized().slot())) {
            if (staleSlots.size() == MAX_STALE_ROOTS) {
                staleSlots.clear();
            }
            staleSlots.put(root, opened.finalized().slot());
            return Optional.empty();
        }
        write(checkpoint.movedTo(opened.finalized()));
        return Optional.of(opened);
    }

    private boolean isStale(StoredCheckpoint checkpoint) {
        return checkpoint.slot().filter(this::isTooOld).isPresent() || isStale(checkpoint.root());
    }

    private boolean isStale(Bytes32 root) {
        return Optional.ofNullable(staleSlots.get(root)).filter(this::isTooOld).isPresent();
    }

    boolean isTooOld(long slot) {
        return chain.timeOf(slot).plus(MAX_AGE).isBefore(clock.instant());
    }

    private static SyncException stale(String subject) {
        return new SyncException(
                Kind.STALE_CHECKPOINT,
                subject + " is more than two weeks old, too old to be safe." + SyncException.CHECKPOINT_ADVICE);
    }

    private static SyncException notServed(Bytes32 root) {
        return new SyncException(
                Kind.CHECKPOINT_NOT_SERVED,
                SyncException.SERVER + " does not serve the checkpoint " + root
                        + ". Check that root, and that the client is on the parties' chain. If both are right, you need"
                        + " a newer checkpoint." + SyncException.CHECKPOINT_ADVICE);
    }

    /** Stores a newly finalized block if it begins its epoch, since not all servers have bootstraps for others. */
    void keep(BeaconHeader finalized) {
        if (finalized.slot() % chain.epochSlots() == 0) {
            current.filter(one -> !one.root().equals(finalized.root())).ifPresent(one -> write(one.movedTo(finalized)));
        }
    }

    private Optional<StoredCheckpoint> read() {
        try {
            return store.read().flatMap(StoredCheckpoint::parse);
        } catch (IOException e) {
            LOG.debug("The stored checkpoint cannot be read: {}", e.toString());
            return Optional.empty();
        }
    }

    private void write(StoredCheckpoint checkpoint) {
        current = Optional.of(checkpoint);
        try {
            store.write(checkpoint.text());
            hasFailedToStore = false;
        } catch (IOException e) {
            if (!hasFailedToStore) {
                LOG.warn("The light client's checkpoint cannot be stored for the next start: {}", e.toString());
            }
            hasFailedToStore = true;
        }
    }

    /** Returns the checkpoint on which all that the light client has verified rests. */
    Optional<Bytes32> origin() {
        return current.flatMap(StoredCheckpoint::origin);
    }

    /** Returns a warning unless the light client's trust goes back to the user's checkpoint. */
    Optional<String> warning() {
        if (named.isPresent() && current.isPresent() && origin().isEmpty()) {
            return Optional.of("--checkpoint is too old, so the light client began with the"
                    + " checkpoint that release 0.6.0 had stored." + SyncException.CHECKPOINT_ADVICE);
        }
        return current.filter(StoredCheckpoint::isOriginTrusted)
                .flatMap(StoredCheckpoint::origin)
                .map(root -> "The light client began with the checkpoint " + root
                        + ", which was trusted on the word of the consensus client (--consensus). Unless that client"
                        + " is your own, compare the root with another source, or set a finalized checkpoint root"
                        + " with --checkpoint.");
    }
}
