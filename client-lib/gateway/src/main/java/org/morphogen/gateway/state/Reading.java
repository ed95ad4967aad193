package org.morphogen.gateway.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.BlockInfo;

/** One request's reads. One thread uses it, and closes it. Secret. */
public final class Reading implements AutoCloseable {
    private final WaveStream stream;
    private final ListFollower lists;
    private final RememberedReads history;
    private final CallProfile request;
    private Optional<WaveStream.Entry> entry = Optional.empty();

    Reading(WaveStream stream, ListFollower lists, RememberedReads history, CallProfile request) {
        this.stream = stream;
        this.lists = lists;
        this.history = history;
        this.request = request;
    }

    /** Begins at a block, or begins anew at another. */
    public void at(BlockInfo block) throws InterruptedException {
        lists.use(block);
        if (entry.isEmpty()) {
            entry = Optional.of(stream.open(block, history.isNew(request), request.dataBytes()));
        } else {
            stream.move(entry.get(), block);
        }
    }

    /** Returns the accounts and codes that the request names. */
    public List<Leaf> named() {
        return request.named();
    }

    /** Returns what the same request read last time. */
    public List<Leaf> remembered() {
        return history.of(request);
    }

    /**
     * Waits for the needed leaves, and returns them with those guesses that are known by then. The guesses get the places that
     * are free in waves, until the next call.
     */
    public Map<Leaf, Value> read(List<Leaf> needs, List<Leaf> guesses) throws InterruptedException {
        return await(needs, guesses, false);
    }

    /** Waits for accounts and slots with their proofs. */
    public Map<Leaf, Value> prove(List<Leaf> needs) throws InterruptedException {
        return await(needs, List.of(), true);
    }

    private Map<Leaf, Value> await(List<Leaf> needs, List<Leaf> guesses, boolean withProofs)
            throws InterruptedException {
        try {
            return stream.await(entry.orElseThrow(), needs, guesses, withProofs);
        } catch (MorphogenException e) {
            // These depend on what was read: the wallet's retry must not cause another burst.
            if (e.reason() == FailureReason.PROOF_INVALID || e.reason() == FailureReason.SETTINGS_INVALID) {
                done(remembered());
            }
            throw e;
        }
    }

    /** Notes that the request has come to its end, whatever that was, and what it read. It is not new any more. */
    public void done(List<Leaf> read) {
        history.add(request, read);
    }

    @Override
    public void close() {
        entry.ifPresent(stream::close);
    }
}
