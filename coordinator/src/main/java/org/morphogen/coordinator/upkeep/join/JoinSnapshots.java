package org.morphogen.coordinator.upkeep.join;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.morphogen.coordinator.upkeep.saving.SnapshotTarget;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.EpochBinding;
import org.morphogen.protocol.v1.JoinPreparation;
import org.morphogen.protocol.v1.SaveProgress;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.transport.Backoff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses the snapshot that a joining party gets, and saves one when it is asked for. Thread-safe. */
public final class JoinSnapshots implements AutoCloseable {
    /** Pause between two calls of {@link #step}. */
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(JoinSnapshots.class);

    /** A save that keeps failing must not keep the disk busy. */
    private static final Backoff AFTER_FAILURE = new Backoff(Duration.ofSeconds(5), Duration.ofHours(1));

    private final Supplier<Optional<JoinRules>> rules;
    private final BooleanSupplier isCutOff;
    private final Saver saver;
    private final JoinCopy copy;
    private final InstantSource clock;
    private final AtomicBoolean requested = new AtomicBoolean();
    private volatile Optional<SaveProgress> saving = Optional.empty();
    private volatile Instant retryAt = Instant.MIN;
    private volatile boolean closed;
    private int failures;

    /** Saves a generation at one epoch of its window. */
    @FunctionalInterface
    public interface Saver {
        /** Returns when the target has the whole snapshot. */
        SaveProgress save(
                ServedGeneration serving,
                EpochBinding at,
                SnapshotTarget target,
                Consumer<SaveProgress> progress,
                BooleanSupplier cancelled);
    }

    /**
     * Creates an object that saves and deletes only in {@link #step}.
     *
     * @param rules returns those of the moment; empty while the party serves nothing
     * @param isCutOff whether a new caller should turn to another coordinator
     */
    public JoinSnapshots(
            Supplier<Optional<JoinRules>> rules,
            BooleanSupplier isCutOff,
            Saver saver,
            JoinCopy copy,
            InstantSource clock) {
        this.rules = rules;
        this.isCutOff = isCutOff;
        this.saver = saver;
        this.copy = copy;
        this.clock = clock;
    }

    /** Returns the rules for a new offer, which a coordinator with an outdated view leaves to another. */
    JoinRules currentRules() {
        if (isCutOff.getAsBoolean()) {
            throw FailureReason.NOT_SERVING.because("This coordinator is cut off from ZooKeeper or from its nodes.");
        }
        return knownRules();
    }

    private JoinRules knownRules() {
        JoinRules now =
                rules.get().orElseThrow(() -> FailureReason.NOT_SERVING.because("This party serves nothing yet."));
        // Two damaged parties would otherwise wait for each other.
        if (now.hasLostRows()
                && !now.offersPublished()
                && copy.snapshot().filter(now::isUseful).isEmpty()) {
            throw FailureReason.NOT_SERVING.because("This party has lost rows itself, and has no snapshot to offer.");
        }
        return now;
    }

    /** Returns a snapshot that is still offered; fails with SNAPSHOT_UNKNOWN for any other. */
    SnapshotDirectory find(Bytes32 digest) {
        return useful(knownRules(), digest)
                .orElseThrow(() -> FailureReason.SNAPSHOT_UNKNOWN.because("This snapshot is no longer offered."));
    }

    private Optional<SnapshotDirectory> useful(JoinRules now, Bytes32 digest) {
        if (now.published().digest().equals(digest)) {
            return Optional.of(now.published()).filter(now::isUseful);
        }
        Optional<SnapshotDirectory> saved =
                copy.snapshot().filter(found -> found.digest().equals(digest) && now.isUseful(found));
        saved.ifPresent(_ -> copy.noteUse());
        return saved;
    }

    /** Names the snapshot to fetch, if possible the one that the caller has begun, or says what it waits for. */
    JoinPreparation prepare(Optional<Bytes32> begun) {
        JoinRules now = currentRules();
        return begun.flatMap(digest -> useful(now, digest))
                .or(() -> copy.snapshot().flatMap(saved -> useful(now, saved.digest())))
                .or(() -> Optional.of(now.published()).filter(_ -> now.offersPublished()))
                .map(offered -> JoinPreparation.newBuilder().setSnapshotDigest(DeltaCodec.bytes(offered.digest())))
                .orElseGet(() -> obstacle(now)
                        .map(JoinPreparation.newBuilder()::setWaiting)
                        .orElseGet(() -> request(now)))
                .build();
    }

    private Optional<String> obstacle(JoinRules now) {
        if (now.awaitsRenewal()) {
            return Optional.of("The other party renews its tables at block "
                    + now.renewal().getBlock()
                    + ". The join continues once it serves the new ones."
                    + (now.renewal().getProblem().isEmpty() ? "" : " The renewal has a problem; tell its operator."));
        }
        if (clock.instant().isBefore(retryAt)) {
            return Optional.of("The other party could not save its rows, and will try again. Its log says why.");
        }
        if (saving.isPresent() || now.epochToSave().isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                now.catchingUp()
                        ? "The other party is catching up with the chain."
                        : "The other party needs some more blocks of the chain before it can save its rows."
                                + now.awaitedCheck()
                                        .map(block ->
                                                " Its windowEpochs do not reach back to its last load check, and the next is at block %d, %d blocks from now."
                                                        .formatted(block, block - now.head()))
                                        .orElse(""));
    }

    private JoinPreparation.Builder request(JoinRules now) {
        Optional<SaveProgress> running = saving;
        // An outdated copy takes room until the next step has deleted it.
        if (running.isEmpty() && copy.snapshot().isEmpty()) {
            copy.requireRoom(now.matrixBytes());
            requested.set(true);
        }
        SaveProgress progress = running.orElse(SaveProgress.getDefaultInstance());
        return JoinPreparation.newBuilder()
                .setWaiting("The other party is saving its rows.")
                .setChunksDone(progress.getChunksDone())
                .setChunks(progress.getChunks());
    }

    /** Deletes a copy that is of no more use, and saves one that was asked for. May take long; one thread calls this. */
    public void step() {
        if (copy.snapshot()
                .filter(saved -> copy.isUnused() || holds(now -> !now.isUseful(saved)))
                .isPresent()) {
            LOG.info("Deleting the snapshot that was saved for a join");
            copy.delete();
        }
        if (requested.getAndSet(false) && copy.snapshot().isEmpty()) {
            rules.get()
                    .filter(now -> obstacle(now).isEmpty())
                    .ifPresent(now -> now.epochToSave().ifPresent(at -> save(now.serving(), at)));
        }
    }

    private boolean holds(Predicate<JoinRules> condition) {
        return rules.get().filter(condition).isPresent();
    }

    private void save(ServedGeneration serving, EpochBinding at) {
        Bytes32 first = DeltaCodec.snapshotDigest(serving.getSnapshotDigest());
        BlockInfo block = DeltaCodec.read(at).block();
        BooleanSupplier cancelled = () -> closed || holds(now -> !now.isUseful(first, block));
        LOG.info("Saving the rows of block {} for a joining party", block.number());
        saving = Optional.of(SaveProgress.getDefaultInstance());
        try {
            copy.save(target -> saver.save(serving, at, target, progress -> saving = Optional.of(progress), cancelled));
            failures = 0;
        } catch (RuntimeException e) {
            if (!cancelled.getAsBoolean()) {
                LOG.warn("The rows could not be saved for a joining party: {}", e.getMessage());
                retryAt = clock.instant().plus(AFTER_FAILURE.after(++failures));
            }
        } finally {
            saving = Optional.empty();
        }
    }

    /** Stops a save that runs. */
    @Override
    public void close() {
        closed = true;
    }
}
