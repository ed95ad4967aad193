package org.morphogen.server.fairness;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Decides which shares of a pool have priority: those of the lightest callers, up to half of the pool, and up to a
 * quarter for one caller. Anybody is light at a new address, so the other half is not given by rank. Not thread-safe.
 */
final class Priorities<T> {
    private final long limit;
    private final long callerLimit;
    private final Map<T, Grant<T>> grants = new HashMap<>();
    private final NavigableSet<Grant<T>> lightestFirst =
            new TreeSet<>(Comparator.comparing((Grant<T> grant) -> grant.rank(), RecentDemand.Rank.LIGHTEST_FIRST)
                    .thenComparingLong(Grant::number));
    private final Map<Object, Long> byCaller = new HashMap<>();
    private long granted;
    private long sequence;

    private record Grant<T>(T share, Object caller, RecentDemand.Rank rank, long amount, long number) {}

    Priorities(long pool) {
        this.limit = pool / 2;
        this.callerLimit = pool / 4;
    }

    /** Gives priority to a share that has none. Returns the shares that lose theirs for it; empty if it gets none. */
    Optional<List<T>> grant(T share, Peer peer, RecentDemand.Rank rank, long amount) {
        Object caller = peer.path().getFirst();
        if (amount == 0 || byCaller.getOrDefault(caller, 0L) + amount > callerLimit) {
            return Optional.empty();
        }
        List<T> displaced = new ArrayList<>();
        long lacking = granted + amount - limit;
        for (Grant<T> heaviest : lightestFirst.descendingSet()) {
            if (lacking <= 0 || RecentDemand.Rank.LIGHTEST_FIRST.compare(heaviest.rank(), rank) <= 0) {
                break;
            }
            displaced.add(heaviest.share());
            lacking -= heaviest.amount();
        }
        if (lacking > 0) {
            return Optional.empty();
        }
        displaced.forEach(this::revoke);
        Grant<T> grant = new Grant<>(share, caller, rank, amount, sequence++);
        grants.put(share, grant);
        lightestFirst.add(grant);
        count(caller, amount);
        return Optional.of(displaced);
    }

    /** Ends a share's priority, if it has any. */
    void revoke(T share) {
        Grant<T> grant = grants.remove(share);
        if (grant != null) {
            lightestFirst.remove(grant);
            count(grant.caller(), -grant.amount());
        }
    }

    private void count(Object caller, long more) {
        granted += more;
        byCaller.merge(caller, more, Long::sum);
        byCaller.remove(caller, 0L);
    }

    /** Returns the share that would lose its priority first. */
    Optional<T> last() {
        return lightestFirst.isEmpty()
                ? Optional.empty()
                : Optional.of(lightestFirst.last().share());
    }
}
