package org.morphogen.party;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.transport.Backoff;

/** Chooses the remedy for a {@link Loss}, the cheapest first, and paces the attempts. One thread takes steps; any may ask. */
final class Healing {
    /** After a restart, status may still show what was true before it. */
    static final Duration CONFIRMATION = Duration.ofSeconds(20);

    /** A load or a read that has failed is tried several times within this. */
    static final Duration LONG_CONFIRMATION = Duration.ofMinutes(10);

    private static final Backoff ATTEMPTS = new Backoff(Duration.ofSeconds(30), Duration.ofDays(1));

    /** A remedy that has helped for less than this counts as failed. */
    private static final Duration HEALTHY = Duration.ofMinutes(10);

    private final LocalRemedies local;
    private final LastResort rejoin;
    private final Consumer<String> warnings;
    private final MonotonicClock clock;
    private final Attempts reloads = new Attempts();
    private final Attempts rejoins = new Attempts();

    private Optional<Loss> seen = Optional.empty();
    private long seenHead;
    private long seenNanos;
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

    interface LastResort {
        /** Makes the cheap checks, and returns the long work; empty if nothing is lost after all. Fails with the obstacle. */
        Optional<Work> plan(Loss loss, long head) throws IOException, InterruptedException;
    }

    interface Work {
        void run() throws IOException, InterruptedException;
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

    Healing(LocalRemedies local, LastResort rejoin, Consumer<String> warnings, MonotonicClock clock) {
        this.local = local;
        this.rejoin = rejoin;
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
            seenNanos = clock.nanos();
            blocked = false;
        }
        if (loss.isPresent()
                || status.filter(now -> !now.hasStaged() && now.getCondition().getCatchUpsCount() == 0)
                        .isEmpty()) {
            unhealthyNanos = clock.nanos();
        } else if (hasPassed(HEALTHY, unhealthyNanos)) {
            reloads.count = 0;
            rejoins.count = 0;
        }
        if (loss.isPresent()
                && !tryLocally(loss.get(), status.orElseThrow())
                && isConfirmed(loss.get())
                && rejoins.isDue()) {
            tryToRejoin(loss.get());
        }
    }

    /** Returns whether the party's own data may still help. */
    private boolean tryLocally(Loss loss, PartyStatus status) {
        try {
            if (!local.hasNodeLoaded()) {
                seenNanos = clock.nanos();
                return true;
            }
            if (loss == Loss.RECORDS) {
                local.adopt();
                return true;
            }
            String snapshot = switch (loss) {
                case ROWS -> isConfirmed(loss) ? status.getReloadableSnapshot() : "";
                // A view that has never been paused is that of a party that has just rejoined.
                case GENERATION -> status.getView().getPaused().isEmpty() ? PartyFolder.FIRST_SNAPSHOT : "";
                case RECORDS, BLOCKS, DEAD_END, FILES -> "";
            };
            if (snapshot.isEmpty() || status.hasStaged() || !reloads.isDue()) {
                return false;
            }
            reloads.note();
            local.reload(snapshot);
            seenNanos = clock.nanos();
            return true;
        } catch (MorphogenException e) {
            if (hasPassed(CONFIRMATION, seenNanos)) {
                warnings.accept(loss.clause() + ", and recovery from the party's own data failed: " + e.getMessage());
            }
            return false;
        }
    }

    private void tryToRejoin(Loss loss) throws InterruptedException {
        try {
            Optional<Work> work = rejoin.plan(loss, seenHead);
            blocked = false;
            if (work.isPresent()) {
                try {
                    work.get().run();
                    reloads.count = 0;
                } finally {
                    rejoins.note();
                }
            }
        } catch (IOException | UncheckedIOException | MorphogenException e) {
            blocked = true;
            warnings.accept(loss.clause() + ", and the party cannot rejoin the other one. "
                    + (e instanceof MorphogenException known ? known.explain() : e + "."));
        }
        seenNanos = clock.nanos();
    }

    private boolean isConfirmed(Loss loss) {
        return hasPassed(loss == Loss.GENERATION || loss == Loss.FILES ? LONG_CONFIRMATION : CONFIRMATION, seenNanos);
    }

    private boolean hasPassed(Duration period, long sinceNanos) {
        return clock.nanos() - sinceNanos >= period.toNanos();
    }
}
