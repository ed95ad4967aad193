package org.morphogen.party.recovery;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.morphogen.failure.MorphogenException;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.status.Loss;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.transport.Backoff;

/** Chooses the remedy for a {@link Loss}, the shortest first, and paces the attempts. One thread takes steps; any may ask. */
final class Healing {
    /** After a restart, status may still show what was true before it. */
    static final Duration CONFIRMATION = Duration.ofSeconds(20);

    /** A load or a read that has failed is tried several times within this. */
    static final Duration LONG_CONFIRMATION = Duration.ofMinutes(10);

    private static final Backoff ATTEMPTS = new Backoff(Duration.ofSeconds(30), Duration.ofDays(1));

    /** A remedy that has helped for less than this counts as failed. */
    private static final Duration HEALTHY = Duration.ofMinutes(10);

    /** A longer way waits for this part of what the shortest would save, in case that one's obstacle passes. */
    private static final int DETOUR_PART = 10;
    /** A loss that has lasted so long without any change needs the operator. */
    private static final Duration STUCK = Duration.ofMinutes(30);

    private final LocalRemedies local;
    private final BiFunction<Loss, PartyStatus, List<WayBack>> waysBack;
    private final Consumer<String> warnings;
    private final MonotonicClock clock;
    private final Attempts publications = new Attempts();
    private final Map<String, Attempts> attemptsByWay = new HashMap<>();

    private Optional<Loss> seen = Optional.empty();
    private long seenHead;
    private long seenNanos;
    private long lostNanos;
    private long bytesComing;
    private long progressNanos;
    private long unhealthyNanos;
    private volatile boolean blocked;

    /** What a party can do with its own data. Each fails with a MorphogenException. */
    interface LocalRemedies {
        /** Whether the node has done all that it can with its disk. */
        boolean hasNodeLoaded();

        void adopt();

        /** Starts to publish a snapshot in the place of what is served. */
        void reload(String snapshot);
    }

    private final class Attempts {
        private int count;
        private long lastNanos;

        boolean isDue() {
            return count == 0 || hasPassed(ATTEMPTS.after(count), lastNanos);
        }

        void note() {
            count++;
            lastNanos = clock.nanos();
        }
    }

    Healing(
            LocalRemedies local,
            BiFunction<Loss, PartyStatus, List<WayBack>> waysBack,
            Consumer<String> warnings,
            MonotonicClock clock) {
        this.local = local;
        this.waysBack = waysBack;
        this.warnings = warnings;
        this.clock = clock;
        this.unhealthyNanos = clock.nanos();
    }

    /** Whether the party has a loss that it cannot mend at present. */
    boolean isBlocked() {
        return blocked;
    }

    /** Takes the status, which is empty while it is unknown or the disk is full. May take hours. */
    void step(Optional<PartyStatus> status) throws InterruptedException {
        Optional<Loss> loss = status.flatMap(Loss::of);
        long head = status.map(now -> now.getView().getServing().getHead().getBlockNumber())
                .orElse(0L);
        if (!loss.equals(seen) || head != seenHead) {
            seen = loss;
            seenHead = head;
            progressNanos = clock.nanos();
            if (attemptsByWay.values().stream().allMatch(attempts -> attempts.count == 0)) {
                lostNanos = progressNanos;
            }
            seenNanos = clock.nanos();
            blocked = false;
        }
        if (loss.isPresent()
                || status.filter(now -> !now.hasStaged() && now.getCondition().getCatchUpsCount() == 0)
                        .isEmpty()) {
            unhealthyNanos = clock.nanos();
        } else if (hasPassed(HEALTHY, unhealthyNanos)) {
            publications.count = 0;
            attemptsByWay.clear();
        }
        if (loss.isPresent() && !tryLocally(loss.get(), status.orElseThrow()) && isConfirmed(loss.get())) {
            tryWaysBack(loss.get(), status.orElseThrow());
        }
    }

    /** Returns whether the party's own data may still help. */
    private boolean tryLocally(Loss loss, PartyStatus status) {
        try {
            if (!local.hasNodeLoaded()) {
                awaitNode(loss, status.getCondition().getBytesComing());
                seenNanos = clock.nanos();
                return true;
            }
            if (loss == Loss.RECORDS) {
                local.adopt();
                return true;
            }
            // A view that has never been paused is that of a party whose data has just been replaced.
            if (loss != Loss.GENERATION
                    || !status.getView().getPaused().isEmpty()
                    || status.hasStaged()
                    || !publications.isDue()) {
                return false;
            }
            publications.note();
            local.reload(PartyFolder.FIRST_SNAPSHOT);
            seenNanos = clock.nanos();
            return true;
        } catch (MorphogenException e) {
            if (hasPassed(CONFIRMATION, seenNanos)) {
                warnings.accept(loss.clause() + ", and recovery from the party's own data failed: " + e.getMessage());
            }
            return false;
        }
    }

    private void awaitNode(Loss loss, long coming) {
        if (coming != bytesComing) {
            bytesComing = coming;
            progressNanos = clock.nanos();
        }
        blocked = hasPassed(STUCK, progressNanos);
        if (blocked) {
            warnings.accept(loss.clause()
                    + ", and the node has made no progress for half an hour. Read logs/node.log, and check its disk.");
        }
    }

    /** A way that has failed comes after those that have not been tried, since each attempt can take hours. */
    private void tryWaysBack(Loss loss, PartyStatus status) throws InterruptedException {
        try {
            List<WayBack> all = waysBack.apply(loss, status);
            Duration shortest = all.stream()
                    .map(WayBack::time)
                    .min(Comparator.naturalOrder())
                    .orElse(Duration.ZERO);
            List<WayBack> ways = all.stream()
                    .filter(way -> attempts(way).isDue())
                    .filter(way -> hasPassed(way.time().minus(shortest).dividedBy(DETOUR_PART), lostNanos))
                    .sorted(Comparator.comparingInt((WayBack way) -> attempts(way).count)
                            .thenComparing(WayBack::time))
                    .toList();
            blocked = blocked || ways.isEmpty();
            for (WayBack way : ways) {
                if (take(way, loss)) {
                    break;
                }
            }
        } catch (MorphogenException e) {
            blocked = true;
            warnings.accept(loss.clause() + ", and the party cannot list its snapshot and backups. " + e.explain());
        }
        seenNanos = clock.nanos();
        progressNanos = seenNanos;
    }

    /** Returns false if the way has an obstacle. After any work, the status is too old to act on. */
    private boolean take(WayBack way, Loss loss) throws InterruptedException {
        Optional<WayBack.Work> work = Optional.empty();
        try {
            // The checks take time, in which the node's disk may have turned up.
            work = way.plan().check().filter(_ -> local.hasNodeLoaded());
            blocked = false;
            if (work.isPresent()) {
                try {
                    work.get().run();
                    publications.count = 0;
                } catch (IOException | UncheckedIOException | MorphogenException e) {
                    // The first attempt may have used up the wait for a longer way, and a second one resumes its
                    // download.
                    if (attempts(way).count == 0) {
                        lostNanos = clock.nanos();
                    }
                    throw e;
                } finally {
                    attempts(way).note();
                }
            }
            return true;
        } catch (IOException | UncheckedIOException | MorphogenException e) {
            blocked = true;
            warnings.accept(loss.clause() + ", and the party cannot recover from " + way.name() + ". "
                    + (e instanceof MorphogenException known ? known.explain() : e + "."));
            return work.isPresent();
        }
    }

    private Attempts attempts(WayBack way) {
        return attemptsByWay.computeIfAbsent(way.name(), _ -> new Attempts());
    }

    private boolean isConfirmed(Loss loss) {
        return hasPassed(loss == Loss.GENERATION || loss == Loss.FILES ? LONG_CONFIRMATION : CONFIRMATION, seenNanos);
    }

    private boolean hasPassed(Duration period, long sinceNanos) {
        return clock.nanos() - sinceNanos >= period.toNanos();
    }
}
