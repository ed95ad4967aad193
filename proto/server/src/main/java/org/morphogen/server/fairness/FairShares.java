package org.morphogen.server.fairness;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/**
 * A limited resource that a server's clients hold, such as connections or places in a queue. Anybody may take what is free.
 * When too little is, the largest holder is evicted, as long as it holds more than the newcomer then would: first among callers,
 * then among the newcomer's own addresses and connections (see {@link Peer}). Processes of this party are never evicted, and may
 * evict anybody.
 *
 * <p>By that rule alone, many small holders would keep every large request out. So a share with a rank may get
 * {@linkplain Priorities priority}: it then evicts holders of any size, and no client evicts it. Thread-safe.
 */
public final class FairShares {
    /** Among equal holders nobody is the largest, so a full pool would stay with those who came first. */
    private static final long TURN_NANOS = Duration.ofSeconds(10).toNanos();

    private final long limit;
    private final Victim victim;
    private final Executor evictions;
    private final MonotonicClock clock;
    private final Holder all;
    private final Priorities<Share> priorities;
    private long holders;
    private long taken;
    /** Counts the shares that were taken, and so tells which was used last without a clock. */
    private volatile long sequence;

    /** Which of the largest holder's shares is evicted. */
    public enum Victim {
        /** The one that was not {@linkplain Share#touch used} for the longest time. */
        IDLEST,
        /** The one that was taken last, in which the least work is lost. */
        NEWEST
    }

    public FairShares(long limit, Victim victim) {
        // Whoever takes a share holds locks of its own call, and an eviction needs those of another.
        this(limit, victim, Thread::startVirtualThread, MonotonicClock.SYSTEM);
    }

    FairShares(long limit, Victim victim, Executor evictions, MonotonicClock clock) {
        this.limit = limit;
        this.victim = victim;
        this.evictions = evictions;
        this.clock = clock;
        this.all = new Holder(null, "");
        this.priorities = new Priorities<>(limit);
    }

    /**
     * Takes an amount for a client; empty if nobody can be evicted for it.
     *
     * @param onEviction ends what uses the share; runs at most once, in a thread of its own
     */
    public synchronized Optional<Share> take(Peer peer, long amount, Runnable onEviction) {
        Share share = newShare(peer, onEviction);
        return share.resize(amount) ? Optional.of(share) : Optional.empty();
    }

    /** Returns a share that holds nothing yet. */
    public Share newShare(Peer peer, Runnable onEviction) {
        return newShare(peer, Optional.empty(), onEviction);
    }

    /** Returns a share that holds nothing yet, and that has priority while its rank is among the lightest. */
    public Share newShare(Peer peer, RecentDemand.Rank rank, Runnable onEviction) {
        return newShare(peer, Optional.of(rank), onEviction);
    }

    private synchronized Share newShare(Peer peer, Optional<RecentDemand.Rank> rank, Runnable onEviction) {
        sequence = sequence + 1;
        return new Share(peer, rank, onEviction, sequence);
    }

    /** Returns how much all clients hold together. */
    public synchronized long taken() {
        return taken;
    }

    public long limit() {
        return limit;
    }

    private boolean makeRoom(Share wanting, long more) {
        while (more <= limit && taken + more > limit) {
            Holder largest = largerThan(wanting, more);
            Share evicted = largest != null
                    ? largest.victim()
                    : priorities.last().filter(_ -> wanting.isMember).orElse(null);
            if (evicted == null) {
                return false;
            }
            evicted.evicted = true;
            evicted.close();
            evictions.execute(evicted.onEviction);
        }
        return more <= limit;
    }

    /** Returns the holder that has to give way, if there is one. */
    private @Nullable Holder largerThan(Share wanting, long more) {
        if (wanting.isMember || wanting.hasPriority) {
            return all.bySize.isEmpty() ? null : all;
        }
        Holder level = all;
        for (Object key : wanting.peer.path()) {
            if (level == null || level.bySize.isEmpty()) {
                break;
            }
            Holder own = level.children.get(key);
            if (level.bySize.first().held > (own == null ? 0 : own.held) + more) {
                return level.bySize.first();
            }
            if (own == null && level.equals(all) && hasHadItsTurn(all.bySize.first(), more)) {
                return all.bySize.first();
            }
            level = own;
        }
        return null;
    }

    /** Queries end by themselves; connections and streams may not. */
    private boolean hasHadItsTurn(Holder oldest, long wanted) {
        return victim == Victim.IDLEST && oldest.held >= wanted && clock.nanos() - oldest.sinceNanos >= TURN_NANOS;
    }

    /** What one client holds for one purpose. Thread-safe. */
    public final class Share implements AutoCloseable {
        private final Peer peer;
        private final boolean isMember;
        private final Optional<RecentDemand.Rank> rank;
        private final long number;
        private final Runnable onEviction;
        private volatile long lastUse;
        private volatile boolean evicted;
        private boolean closed;
        private boolean hasPriority;
        private long amount;

        private Share(Peer peer, Optional<RecentDemand.Rank> rank, Runnable onEviction, long number) {
            this.peer = peer;
            this.isMember = peer.isCertified();
            this.rank = isMember ? Optional.empty() : rank;
            this.number = number;
            this.onEviction = onEviction;
            this.lastUse = number;
        }

        /** Changes the amount. Returns false, and leaves it as it is, if there is no room or the share has ended. */
        public boolean resize(long newAmount) {
            synchronized (FairShares.this) {
                if (closed) {
                    return false;
                }
                seekPriority(newAmount);
                if (newAmount > amount && !makeRoom(this, newAmount - amount)) {
                    seekPriority(amount);
                    return false;
                }
                hold(newAmount);
                return true;
            }
        }

        private void seekPriority(long wanted) {
            if (rank.isPresent()) {
                priorities.revoke(this);
                Optional<List<Share>> displaced = priorities.grant(this, peer, rank.get(), wanted);
                displaced.ifPresent(shares -> shares.forEach(share -> share.setPriority(false)));
                setPriority(displaced.isPresent());
            }
        }

        /** Moves the share out of the holders, among which victims are chosen, or back. */
        private void setPriority(boolean has) {
            if (has != hasPriority) {
                long held = amount;
                hold(0);
                hasPriority = has;
                hold(held);
            }
        }

        private void hold(long newAmount) {
            long more = newAmount - amount;
            amount = newAmount;
            taken += more;
            if (isMember || hasPriority || more == 0) {
                return;
            }
            Holder holder = all;
            for (Object key : peer.path()) {
                holder = holder.child(key);
            }
            if (newAmount == 0) {
                holder.shares.remove(this);
            } else {
                holder.shares.add(this);
            }
            holder.add(more);
        }

        /** Notes that the share is in use. Takes no lock. */
        public void touch() {
            lastUse = sequence;
        }

        public boolean isEvicted() {
            return evicted;
        }

        /** Gives the amount back; does nothing a second time, or after an eviction. */
        @Override
        public void close() {
            synchronized (FairShares.this) {
                closed = true;
                priorities.revoke(this);
                hold(0);
            }
        }
    }

    /** A caller, an address or a connection that holds something. */
    private final class Holder {
        private final @Nullable Holder parent;
        private final Object key;
        /** Orders equal holders: the oldest has had its turn, and the newest loses the least work. */
        private final long number = victim == Victim.IDLEST ? holders++ : holders--;

        private final long sinceNanos = clock.nanos();
        private final Map<Object, Holder> children = new HashMap<>();
        private final NavigableSet<Holder> bySize =
                new TreeSet<>(Comparator.<Holder>comparingLong(one -> -one.held).thenComparingLong(one -> one.number));
        private final SequencedSet<Share> shares = new LinkedHashSet<>();
        private long held;

        Holder(@Nullable Holder parent, Object key) {
            this.parent = parent;
            this.key = key;
        }

        Holder child(Object childKey) {
            return children.computeIfAbsent(childKey, _ -> new Holder(this, childKey));
        }

        void add(long more) {
            if (parent == null) {
                return;
            }
            parent.bySize.remove(this);
            held += more;
            if (held == 0) {
                parent.children.remove(key);
            } else {
                parent.bySize.add(this);
            }
            parent.add(more);
        }

        Share victim() {
            if (!bySize.isEmpty()) {
                return bySize.first().victim();
            }
            return switch (victim) {
                case IDLEST -> Collections.min(shares, Comparator.comparingLong(share -> share.lastUse));
                case NEWEST -> Collections.max(shares, Comparator.comparingLong(share -> share.number));
            };
        }
    }
}
