package org.morphogen.coordinator.cluster.leadership;

/**
 * Starts the leader's work when this coordinator is elected, and stops it when it no longer leads. Both methods are
 * called on one thread, in alternation.
 */
public interface LeadershipListener {
    /** Called when this coordinator begins to lead in {@code term}. Must return soon; an exception ends the term. */
    void begin(LeaderTerm term);

    /** Called when this coordinator no longer leads, also if {@link #begin} has thrown an exception. */
    void end();
}
