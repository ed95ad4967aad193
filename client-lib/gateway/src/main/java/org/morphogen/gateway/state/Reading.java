package org.morphogen.gateway.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.client.lookup.Address;
import org.morphogen.gateway.rpc.Cancellation;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.gateway.state.ScheduledCall.Owed;
import org.morphogen.snapshot.BlockInfo;

/** One request's reads. One thread uses it, and closes it. Secret. */
public final class Reading implements AutoCloseable {
    private final Sources sources;
    private final CallProfile profile;
    private final Cancellation cancellation;
    private final Runnable abandon = this::abandon;
    private volatile Optional<PendingRead> pending = Optional.empty();

    /** What all requests share. */
    record Sources(
            WaveStream stream,
            PublicContracts contracts,
            StateCache cache,
            RememberedReads remembered,
            SuspectContracts suspects) {}

    Reading(Sources sources, CallProfile profile, Cancellation cancellation) {
        this.sources = sources;
        this.profile = profile;
        this.cancellation = cancellation;
    }

    /**
     * Begins at a block, or begins anew at another.
     *
     * @param namesLatest whether the caller has asked for the latest block, and so goes along when that moves
     */
    public void begin(BlockInfo block, boolean namesLatest) throws InterruptedException {
        sources.stream().prepare(block);
        if (cancellation.isCancelled()) {
            throw RpcError.failed("The client has left.");
        }
        if (pending.isPresent()) {
            sources.stream().restart(pending.get(), block);
            return;
        }
        boolean hasList = sources.contracts().isInForce();
        Owed ofNew = hasList && profile.isListed() ? Owed.BURST : Owed.BURST_WITH_CODE;
        Owed owed = sources.remembered().isNew(profile) ? ofNew : Owed.NOTHING;
        CallSize size = hasList ? profile.size() : profile.size().withoutList();
        pending = Optional.of(sources.stream().open(block, namesLatest, owed, size));
        cancellation.listen(abandon);
    }

    private void abandon() {
        PendingRead read = pending.orElseThrow();
        // Libraries ask again after their timeout, and each new try would add all its waves to the burst.
        if (profile.isListed() && read.call.size.listed() > CallSize.MAX_ORDINARY) {
            done(remembered());
        }
        sources.stream().abandon(read);
    }

    /** Returns at how many blocks a request for the latest one may begin. */
    public int maxAttempts() {
        return sources.stream().maxAttempts();
    }

    public Cancellation cancellation() {
        return cancellation;
    }

    /** Returns the accounts and codes that the request names. The EVM has the code of public contracts already. */
    public List<Leaf> named() {
        return profile.named().stream()
                .filter(leaf -> leaf.kind() != Leaf.Kind.CODE
                        || warmUpOf(leaf.account()).isEmpty())
                .toList();
    }

    /** Returns what the same request read last time. */
    public List<Leaf> remembered() {
        return sources.remembered().of(profile);
    }

    /** Returns the accounts and slots that a public contract's warm-up has read. They may serve only calls into that contract. */
    public Optional<Map<Leaf, Value>> warmUpOf(Address contract) {
        return sources.cache()
                .publicLeaves(pending.orElseThrow().block)
                .flatMap(leaves -> leaves.warmUpOf(contract))
                .map(PublicLeaves.WarmUp::values);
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
        Optional<PendingRead.Failure> failure = sources.stream().await(read, needs, guesses, withProofs);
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
        sources.suspects().note(profile, remembered(), read);
        sources.remembered().add(profile, read);
    }

    @Override
    public void close() {
        cancellation.forget(abandon);
        pending.ifPresent(sources.stream()::close);
    }
}
