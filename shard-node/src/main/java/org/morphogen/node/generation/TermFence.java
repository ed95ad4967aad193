package org.morphogen.node.generation;

import java.nio.file.Path;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest term of a leader that has sent a command to this node, kept on disk. Commands of older leaders are
 * refused. Thread-safe.
 */
public final class TermFence {
    private static final Logger LOG = LoggerFactory.getLogger(TermFence.class);
    private static final JsonRecordFile<Term> FILE = new JsonRecordFile<>(Term.class);
    /**
     * Maximum number by which a new term may exceed the newest known one. Terms grow by one with each leader. A far
     * higher one cannot be a leader's, and storing it would lock out all later leaders.
     */
    private static final long MAX_INCREASE = 1L << 32;

    private final Path file;
    private long newest;

    private TermFence(Path file, long newest) {
        this.file = file;
        this.newest = newest;
    }

    /** Reads the newest leader's term from {@code file}; 0 if there is none. */
    public static TermFence open(Path file) {
        try {
            return new TermFence(file, FILE.read(file).map(Term::term).orElse(0L));
        } catch (MorphogenException e) {
            LOG.error("The newest term is unknown until the leader calls again. {}", e.explain());
            return new TermFence(file, 0);
        }
    }

    /** Returns the newest leader's term; 0 before the first command. */
    public synchronized long newest() {
        return newest;
    }

    /**
     * Checks the caller of a call that changes nothing: fails with STALE_TERM, which states the newest term, if that is
     * newer than {@code term}.
     */
    public synchronized void require(long term) {
        if (term < newest) {
            throw FailureReason.STALE_TERM
                    .because("term: " + term + " is stale, " + newest + " is the newest that this node knows.")
                    .with("term", Long.toString(newest));
        }
    }

    /**
     * Checks the sender of a command: fails with STALE_TERM if a newer leader's term is known, or with REQUEST_INVALID
     * for a term that no leader can have. A newer term is on disk when this method returns.
     */
    public synchronized void accept(long term) {
        require(term);
        if (term - newest > MAX_INCREASE) {
            throw FailureReason.REQUEST_INVALID.because("term: " + term + " is implausibly high, since " + newest
                    + " is the newest that this node knows. If it is"
                    + " correct nevertheless, stop the node, delete " + file + " and start it again.");
        }
        if (term > newest) {
            FILE.write(file, new Term(term));
            newest = term;
        }
    }

    /** Resets the newest leader's term to 0, for a node that joins another cluster. */
    synchronized void forget() {
        FILE.write(file, new Term(0));
        newest = 0;
    }

    private record Term(long term) {}
}
