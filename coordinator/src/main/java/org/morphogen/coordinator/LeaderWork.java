package org.morphogen.coordinator;

import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import org.morphogen.coordinator.cluster.leadership.LeaderElection;
import org.morphogen.coordinator.cluster.leadership.LeaderTerm;
import org.morphogen.coordinator.cluster.leadership.LeadershipListener;
import org.morphogen.coordinator.generation.LeaderContext;
import org.morphogen.coordinator.generation.leader.GenerationControl;
import org.morphogen.coordinator.generation.leader.LeaderCommands;
import org.morphogen.coordinator.round.RoundContext;
import org.morphogen.coordinator.round.RoundControl;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.zookeeper.ClusterPaths;

/**
 * Takes part in the election of the party's leader, and does the leader's work in each term in which this coordinator
 * leads: starts it when the term begins, and ends it with the term. Thread-safe.
 */
final class LeaderWork implements AutoCloseable {
    /**
     * Largest number of a leader's term that is believed when a node reports it. Real terms stay far below; an invalid
     * higher one must not use up the numbers.
     */
    private static final long MAX_TERM = 1L << 60;

    private final LeaderElection election;
    private volatile Optional<GenerationControl> control = Optional.empty();
    private volatile Optional<RoundControl> roundControl = Optional.empty();

    private volatile boolean abstains;

    /** Creates a candidate that does not take part in the election until {@link #start}. */
    LeaderWork(CuratorFramework client, ClusterPaths paths, String coordinatorId) {
        this.election = new LeaderElection(client, paths, coordinatorId);
    }

    /** @param rounds what rounds need, if the party takes any */
    void start(LeaderContext context, Optional<RoundContext> rounds) {
        election.start(new LeadershipListener() {
            @Override
            public void begin(LeaderTerm term) {
                control = Optional.of(new GenerationControl(context, term, why -> stepDown(term.number(), why)));
                roundControl = rounds.map(with -> new RoundControl(with, term, why -> stepDown(term.number(), why)));
            }

            @Override
            public void end() {
                Optional<GenerationControl> ending = control;
                control = Optional.empty();
                ending.ifPresent(GenerationControl::close);
                Optional<RoundControl> endingRounds = roundControl;
                roundControl = Optional.empty();
                endingRounds.ifPresent(RoundControl::close);
            }
        });
    }

    /** Returns what takes commands in the current term; empty while this coordinator does not lead. */
    Optional<LeaderCommands> commands() {
        return control.map(GenerationControl::commands);
    }

    /** Returns what looks after rounds in the current term; empty while this coordinator does not lead. */
    Optional<RoundControl> rounds() {
        return roundControl;
    }

    /** Returns the number of the term for which this coordinator is elected; 0 if it is not. */
    long term() {
        return election.held().map(LeaderTerm::number).orElse(0L);
    }

    /** Gives up the leadership if this coordinator still leads in {@code term}; {@code why} may name a newer term. */
    void stepDown(long term, MorphogenException why) {
        election.stepDown(term, newestTerm(why), why.getMessage() == null ? "" : why.getMessage());
    }

    void abstain(boolean wanted) {
        abstains = wanted;
        election.abstain(wanted);
    }

    boolean abstains() {
        return abstains;
    }

    private static long newestTerm(MorphogenException why) {
        try {
            return Math.clamp(Long.parseLong(why.facts().getOrDefault("term", "0")), 0, MAX_TERM);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    @Override
    public void close() {
        election.close();
    }
}
