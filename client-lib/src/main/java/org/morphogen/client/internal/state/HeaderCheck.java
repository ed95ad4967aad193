package org.morphogen.client.internal.state;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.client.proof.ProofRoot;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Compares the state root that both parties state with the one in the block's header, if there is a source of headers.
 *
 * @param executor where the source is asked, because it may block
 * @param deadline how long to wait for the source's answer
 */
public record HeaderCheck(Optional<HeaderSource> source, Executor executor, Duration deadline) {
    /** Returns where the state root of proofs comes from. */
    public ProofRoot root() {
        return source.isPresent() ? ProofRoot.HEADER : ProofRoot.BOTH_PARTIES;
    }

    /** Begins to ask the source for a block's state root, beside the first round of lookups. */
    public CompletableFuture<Optional<Bytes32>> begin(BlockInfo block) {
        return source.map(headers ->
                        CompletableFuture.supplyAsync(() -> headers.stateRoot(block.number(), block.hash()), executor))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.of(block.stateRoot())));
    }

    /**
     * Waits for the source's answer. Fails with DEADLINE_PASSED if it takes too long, with UNAVAILABLE if it does not have
     * the block, and with PARTY_MISBEHAVES if its state root is another one. All of this depends on the block alone, not on
     * what was looked up.
     */
    public void finish(CompletableFuture<Optional<Bytes32>> stateRoot, BlockInfo block) throws InterruptedException {
        Optional<Bytes32> inHeader = await(stateRoot, block);
        if (inHeader.isEmpty()) {
            throw FailureReason.UNAVAILABLE.because("The source of headers does not have block " + block.number()
                    + ". Look up the state after a block that it has.");
        }
        if (!inHeader.get().equals(block.stateRoot())) {
            throw FailureReason.PARTY_MISBEHAVES.because(
                    "Both parties report a different state root for block " + block.number() + " than its header.");
        }
    }

    private Optional<Bytes32> await(CompletableFuture<Optional<Bytes32>> stateRoot, BlockInfo block)
            throws InterruptedException {
        try {
            return stateRoot.get(deadline.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw FailureReason.DEADLINE_PASSED.because(
                    "The source of headers has not answered for block " + block.number() + " within "
                            + deadline.toMillis() + " ms. Check that it is running and reachable.");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof MorphogenException known
                    ? known
                    : FailureReason.UNAVAILABLE
                            .because("The source of headers failed for block " + block.number() + ".")
                            .causedBy(e.getCause());
        }
    }
}
