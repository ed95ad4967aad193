package org.morphogen.gateway.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.client.lookup.Address;
import org.morphogen.gateway.rpc.Cancellation;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.gateway.state.ScheduledCall.RequiredBurst;
import org.morphogen.snapshot.BlockInfo;

/**
 * Reads state for one RPC request, from the cache or by PIR. A single thread uses and closes it. Holds private data.
 */
public final class Reading implements AutoCloseable {
    private final Sources sources;
    private final CallProfile profile;
    private final Cancellation cancellation;
    private final Runnable abandon = this::abandon;
    private volatile Optional<PendingRead> pending = Optional.empty();

    /** The lookup sender, caches and read history that all requests share. */
    record Sources(
            WaveStream stream,
            PublicContracts contracts,
            StateCache cache,
            ReadHistory remembered,
            SuspectContracts suspects) {}

    Reading(Sources sources, CallProfile profile, Cancellation cancellation) {
        this.sources = sources;
        this.profile = profile;
        this.cancellation = cancellation;
    }

    /**
     * Starts reading state at a block, or restarts at another.
     *
     * @param followsLatest whether the request asked for "latest", and so moves along when the latest block changes
     */
    public void begin(BlockInfo block, boolean followsLatest) throws InterruptedException {
        sources.stream().prepare(block);
        if (cancellation.isCancelled()) {
            throw RpcError.failed("The client has left.");
        }
        if (pending.isPresent()) {
            sources.stream().restart(pending.get(), block);
            return;
        }
        boolean arePublicLoaded = sources.contracts().isLoaded();
        RequiredBurst burstIfNew =
                arePublicLoaded && profile.isListed() ? RequiredBurst.WITHOUT_CODE : RequiredBurst.WITH_CODE;
        RequiredBurst requiredBurst = sources.remembered().isNew(profile) ? burstIfNew : RequiredBurst.NONE;
        CallSize size = arePublicLoaded ? profile.size() : profile.size().withoutPublicContracts();
        pending = Optional.of(sources.stream().open(block, followsLatest, requiredBurst, size));
        cancellation.listen(abandon);
    }

    private void abandon() {
        PendingRead read = pending.orElseThrow();
        // Record a cancelled bulk read as seen. Client libraries retry after a timeout, and each retry would otherwise
        // add all the padding lookups of a first-time call.
        if (profile.isListed() && read.call.size.listed() > CallSize.MAX_ORDINARY) {
            done(remembered());
        }
        sources.stream().abandon(read);
    }

    /** Returns the maximum number of attempts for a request for "latest", which restarts when its block is replaced. */
    public int maxAttempts() {
        return sources.stream().maxAttempts();
    }

    public Cancellation cancellation() {
        return cancellation;
    }

    /**
     * Returns the accounts and code that the request's parameters mention, for prefetching. Omits public contracts'
     * code, which the EVM already has.
     */
    public List<Leaf> named() {
        return profile.named().stream()
                .filter(leaf -> leaf.kind() != Leaf.Kind.CODE
                        || warmUpOf(leaf.account()).isEmpty())
                .toList();
    }

    /** Returns the accounts, slots and code that the same request read last time. */
    public List<Leaf> remembered() {
        return sources.remembered().of(profile);
    }

    /**
     * Returns the accounts and slots preloaded for a public contract. For privacy, only calls into that contract may
     * use them.
     */
    public Optional<Map<Leaf, Value>> warmUpOf(Address contract) {
        return sources.cache()
                .publicLeaves(pending.orElseThrow().block)
                .flatMap(leaves -> leaves.warmUpOf(contract))
                .map(PublicLeaves.WarmUp::values);
    }

    /**
     * Waits for the values in {@code needs}, and returns them with those {@code guesses} that are cached by then. Until
     * the next read, the guesses are prefetched with the spare capacity of PIR batches.
     */
    public Map<Leaf, Value> read(List<Leaf> needs, List<Leaf> guesses) throws InterruptedException {
        return await(needs, guesses, false);
    }

    /** Waits for the given accounts and slots, and returns them with their Merkle proofs. */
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
        // This failure depends on what was read. Record the call as seen, so that a retry causes no traffic that would
        // reveal the failure.
        if (failure.get().origin() == PendingRead.Origin.LEAF) {
            done(remembered());
        }
        throw failure.get().error();
    }

    /**
     * Records that the request has finished, successfully or not, and which state it read. A repeat is no longer padded
     * as a first-time call.
     */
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
