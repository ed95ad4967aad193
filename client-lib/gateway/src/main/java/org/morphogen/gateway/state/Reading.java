package org.morphogen.gateway.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.snapshot.BlockInfo;

/** One request's reads. One thread uses it, and closes it. Secret. */
public final class Reading implements AutoCloseable {
    private final WaveStream stream;
    private final ListFollower lists;
    private final RememberedReads remembered;
    private final CallProfile profile;
    private Optional<PendingRead> pending = Optional.empty();

    Reading(WaveStream stream, ListFollower lists, RememberedReads remembered, CallProfile profile) {
        this.stream = stream;
        this.lists = lists;
        this.remembered = remembered;
        this.profile = profile;
    }

    /**
     * Begins at a block, or begins anew at another.
     *
     * @param namesLatest whether the caller has asked for the latest block, and so goes along when that moves
     */
    public void begin(BlockInfo block, boolean namesLatest) throws InterruptedException {
        lists.follow(block);
        if (pending.isEmpty()) {
            pending = Optional.of(stream.open(block, namesLatest, remembered.isNew(profile), profile.dataBytes()));
        } else {
            stream.restart(pending.get(), block);
        }
    }

    /** Returns the accounts and codes that the request names. */
    public List<Leaf> named() {
        return profile.named();
    }

    /** Returns what the same request read last time. */
    public List<Leaf> remembered() {
        return remembered.of(profile);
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
        PendingRead read = pending.orElseThrow();
        Optional<PendingRead.Failure> failure = stream.await(read, needs, guesses, withProofs);
        if (failure.isEmpty()) {
            return read.found;
        }
        // Such a failure depends on what was read, so the wallet's retry must not cause another burst.
        if (failure.get().origin() == PendingRead.Origin.LEAF) {
            done(remembered());
        }
        throw failure.get().error();
    }

    /** Notes that the request has come to its end, whatever that was, and what it read. It is not new any more. */
    public void done(List<Leaf> read) {
        remembered.add(profile, read);
    }

    @Override
    public void close() {
        pending.ifPresent(stream::close);
    }
}
