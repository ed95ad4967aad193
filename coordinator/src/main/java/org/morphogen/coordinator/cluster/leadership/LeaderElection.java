package org.morphogen.coordinator.cluster.leadership;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.zookeeper.ClusterPaths;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in the election of the party's leader. When this coordinator is elected, takes a new term and calls the
 * {@link LeadershipListener}. Ends the term at once when the connection to ZooKeeper breaks, and also when a node or
 * ZooKeeper reports that the term is over; then takes part in the election again. All of this happens on one thread.
 * Thread-safe.
 */
public final class LeaderElection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderElection.class);
    private static final Duration ELECTION_PAUSE = Duration.ofSeconds(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final CuratorFramework client;
    private final ClusterPaths paths;
    private final String coordinatorId;
    private final TermCounter terms;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("leadership").factory());
    private volatile Optional<LeaderTerm> held = Optional.empty();
    private @Nullable LeaderLatch latch;
    private Optional<LeadershipListener> listener = Optional.empty();
    private long newestTermSeen;
    private boolean abstains;

    /** Creates a candidate that does not take part in the election until {@link #start}. */
    public LeaderElection(CuratorFramework client, ClusterPaths paths, String coordinatorId) {
        this.client = client;
        this.paths = paths;
        this.coordinatorId = coordinatorId;
        this.terms = new TermCounter(client, paths, coordinatorId);
    }

    /** Joins the election of the party's leader. */
    public void start(LeadershipListener leader) {
        thread.execute(() -> {
            listener = Optional.of(leader);
            joinElection();
        });
    }

    /** Returns the term in which this coordinator leads; empty while it does not. */
    public Optional<LeaderTerm> held() {
        return held;
    }

    /**
     * Gives up the leadership if this coordinator still leads in {@code term}, and joins the election again after a
     * pause.
     *
     * @param newestTerm the newest term that a node reported, 0 if none is known; this coordinator's next term will be
     *     above it
     */
    public void stepDown(long term, long newestTerm, String why) {
        try {
            thread.execute(() -> giveUp(term, newestTerm, why));
        } catch (RejectedExecutionException e) {
            LOG.debug("Already closed");
        }
    }

    /** Leaves the election and the leadership to the others, or takes part again. */
    public void abstain(boolean wanted) {
        thread.execute(() -> {
            abstains = wanted;
            if (wanted) {
                endTerm();
                closeLatch();
            } else {
                joinElection();
            }
        });
    }

    @Override
    public void close() {
        thread.execute(() -> {
            endTerm();
            closeLatch();
        });
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            thread.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    private void giveUp(long term, long newestTerm, String why) {
        if (held.filter(mine -> mine.number() == term).isEmpty()) {
            return;
        }
        LOG.warn("Stepping down from term {}: {}", term, why);
        newestTermSeen = Math.max(newestTermSeen, newestTerm);
        endTerm();
        joinElectionAgain();
    }

    private void joinElection() {
        if (thread.isShutdown() || listener.isEmpty() || abstains || latch != null) {
            return;
        }
        LeaderLatch candidate = new LeaderLatch(client, paths.leader(), coordinatorId);
        latch = candidate;
        candidate.addListener(
                new LeaderLatchListener() {
                    @Override
                    public void isLeader() {
                        beginTerm(candidate);
                    }

                    @Override
                    public void notLeader() {
                        if (candidate.equals(latch)) {
                            endTerm();
                        }
                    }
                },
                thread);
        try {
            candidate.start();
        } catch (Exception e) {
            LOG.warn("Cannot join the election yet", e);
            joinElectionAgain();
        }
    }

    private void beginTerm(LeaderLatch candidate) {
        if (!candidate.equals(latch) || !candidate.hasLeadership() || held.isPresent()) {
            return;
        }
        try {
            LeaderTerm term = terms.raise(newestTermSeen);
            if (!candidate.hasLeadership()) {
                return;
            }
            held = Optional.of(term);
            listener.orElseThrow().begin(term);
            LOG.info("Coordinator {} leads under term {}", coordinatorId, term.number());
        } catch (MorphogenException | LeadershipLostException e) {
            LOG.warn("Elected, but cannot lead yet: {}", e.getMessage());
            endTerm();
            joinElectionAgain();
        } catch (RuntimeException e) {
            LOG.error("Elected, but cannot lead", e);
            endTerm();
            joinElectionAgain();
        }
    }

    private void endTerm() {
        held.ifPresent(term -> {
            held = Optional.empty();
            listener.ifPresent(LeadershipListener::end);
            LOG.info("Coordinator {} no longer leads (term {})", coordinatorId, term.number());
        });
    }

    private void joinElectionAgain() {
        closeLatch();
        if (!thread.isShutdown()) {
            var _ = thread.schedule(this::joinElection, ELECTION_PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void closeLatch() {
        LeaderLatch leaving = latch;
        latch = null;
        if (leaving == null) {
            return;
        }
        try {
            leaving.close();
        } catch (IOException | IllegalStateException e) {
            LOG.debug("The latch could not be withdrawn; it ends with the session", e);
        }
    }
}
