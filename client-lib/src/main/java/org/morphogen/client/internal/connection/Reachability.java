package org.morphogen.client.internal.connection;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * Applies what the watch of a party's view finds out about the network to the connections to that party's nodes. While the
 * watch is lost and no node is connected, the machine may be offline, and only a few connections are tried. Each party has
 * its own, so that neither can change what the other sees. Thread-safe.
 */
public final class Reachability {
    private static final int MAX_ATTEMPTS_AT_ONCE = 3;
    private static final long NANOS_PER_ATTEMPT = TimeUnit.SECONDS.toNanos(30);

    /** TCP repeats a handshake that is older than this too seldom to wait for. */
    private static final long OLD_HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final LongSupplier clock;
    private final Set<Connection> waiting = new LinkedHashSet<>();

    /** The time at which each handshake began. */
    private final Map<Connection, Long> opening = new HashMap<>();

    /** The time of each connection's last message. */
    private final Map<Connection, Long> open = new HashMap<>();

    private Optional<String> firstCause = Optional.empty();
    private int failedWatches;

    /** Why the last handshake has failed, which says more than a broken watch: that the proxy is gone, for example. */
    private String lastAttempt = "";

    /** When the allowance of attempts is whole again. */
    private long refilledNanos;

    /** A connection to a node. It is never called under the lock. */
    interface Connection {
        void start();

        void end(MorphogenException why);
    }

    /** Creates the state of a reachable party, with a monotonic clock of nanoseconds. */
    public Reachability(LongSupplier clock) {
        this.clock = clock;
        this.refilledNanos = clock.getAsLong();
    }

    /** Notes that a coordinator could not be watched. */
    public synchronized void watchFailed(String why) {
        failedWatches++;
        firstCause = firstCause.or(() -> Optional.of(why));
    }

    /** Notes that a coordinator has sent a view. */
    public void viewArrived() {
        List<Connection> stuck;
        synchronized (this) {
            stuck = failedWatches == 0 ? List.of() : before(opening, clock.getAsLong() - OLD_HANDSHAKE_NANOS);
            failedWatches = 0;
            firstCause = Optional.empty();
            refilledNanos = clock.getAsLong();
        }
        drop(stuck);
        admit();
    }

    /** Returns how many watches have failed since the last view. */
    public synchronized int failedWatches() {
        return failedWatches;
    }

    /** Returns why the first of those has failed. */
    public synchronized Optional<String> firstCause() {
        return firstCause;
    }

    /** Ends the connections that have been silent for this time, as the watch's has. Their requests are sent again. */
    public void dropSilent(Duration silence) {
        List<Connection> silent = new ArrayList<>();
        synchronized (this) {
            long since = clock.getAsLong() - silence.toNanos();
            silent.addAll(before(open, since));
            silent.addAll(before(opening, since));
        }
        drop(silent);
    }

    /** Starts a connection now or when another one has succeeded, or else ends it. */
    void add(Connection connection) {
        synchronized (this) {
            waiting.add(connection);
        }
        admit();
    }

    void heard(Connection connection) {
        synchronized (this) {
            if (opening.remove(connection) != null || open.containsKey(connection)) {
                refilledNanos = clock.getAsLong();
                open.put(connection, refilledNanos);
            }
        }
        admit();
    }

    void remove(Connection connection, MorphogenException why) {
        synchronized (this) {
            waiting.remove(connection);
            if (opening.remove(connection) != null) {
                lastAttempt = " (Last attempt: " + why.getMessage() + ")";
            }
            open.remove(connection);
        }
        admit();
    }

    private void admit() {
        decide().forEach(Runnable::run);
    }

    private synchronized List<Runnable> decide() {
        List<Runnable> steps = new ArrayList<>();
        for (Connection next : List.copyOf(waiting)) {
            if (firstCause.isEmpty() || !open.isEmpty() || takeAttempt()) {
                opening.put(next, clock.getAsLong());
                steps.add(next::start);
            } else if (opening.isEmpty()) {
                MorphogenException why = FailureReason.UNAVAILABLE.because(firstCause.get() + lastAttempt);
                steps.add(() -> next.end(why));
            } else {
                break;
            }
            waiting.remove(next);
        }
        return steps;
    }

    private boolean takeAttempt() {
        long now = clock.getAsLong();
        long owed = Math.max(0, refilledNanos - now) + NANOS_PER_ATTEMPT;
        if (owed > MAX_ATTEMPTS_AT_ONCE * NANOS_PER_ATTEMPT) {
            return false;
        }
        refilledNanos = now + owed;
        return true;
    }

    private static List<Connection> before(Map<Connection, Long> times, long nanos) {
        return times.entrySet().stream()
                .filter(entry -> entry.getValue() - nanos < 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static void drop(List<Connection> stale) {
        stale.forEach(connection -> connection.end(FailureReason.UNAVAILABLE
                .because("A connection to a node fell silent: the network has changed or is down.")
                .ofStaleConnection()));
    }
}
