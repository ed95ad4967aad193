package org.morphogen.gateway.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import org.morphogen.snapshot.BlockInfo;

/**
 * The accounts, slots and code that one request is still waiting for, and the values found so far. Holds private data.
 * Guarded by the lock of the {@link WaveStream}.
 */
final class PendingRead {
    final ScheduledCall call;
    final Condition served;
    final long openedAt;

    /**
     * The block whose state is read. After a reorg, {@code call.block} changes first and this field only when the
     * request restarts, so values of two blocks never mix.
     */
    volatile BlockInfo block;

    List<Leaf> needs = List.of();
    List<Leaf> guesses = List.of();
    boolean withProofs;
    Map<Leaf, Value> found = new HashMap<>();
    long waitingSince;
    Optional<Failure> failure = Optional.empty();
    boolean isAbandoned;

    /**
     * Whether a failure concerns one value or a whole batch of lookups. The error code cannot tell, since an untrusted
     * server chooses it.
     */
    enum Origin {
        /**
         * One value's proof failed although all row checksums were correct, so the failure depends on what was read.
         */
        LEAF,
        /** A whole wave of PIR lookups was refused, corrupt or late, regardless of what it asked for. */
        WAVE
    }

    record Failure(Origin origin, RuntimeException error) {}

    PendingRead(ScheduledCall call, Condition served) {
        this.call = call;
        this.block = call.block;
        this.served = served;
        this.openedAt = call.since;
    }

    /** Records an error that the request throws as soon as it needs a PIR lookup. Only the first error is kept. */
    void fail(Origin origin, RuntimeException error) {
        if (failure.isEmpty()) {
            failure = Optional.of(new Failure(origin, error));
        }
    }

    /** Resolves as many needed values as possible from the cache. Any progress resets the request's timeout. */
    void resolveFrom(StateCache cache, long now) {
        List<Leaf> missing = new ArrayList<>();
        for (Leaf leaf : needs) {
            Optional<Value> value = withProofs ? cache.proof(block, leaf) : cache.find(block, leaf);
            if (value.isPresent()) {
                found.put(leaf, value.get());
            } else {
                missing.add(leaf);
                cache.failure(block, leaf).ifPresent(why -> fail(Origin.LEAF, why));
            }
        }
        waitingSince = missing.size() < needs.size() ? now : waitingSince;
        needs = missing;
    }

    boolean isWaiting() {
        return !needs.isEmpty() && failure.isEmpty();
    }

    /**
     * Returns whether the request is waiting for the bytecode of a cached account. Only some batches of lookups can
     * fetch code.
     */
    boolean needsCode(StateCache cache) {
        return needs.stream()
                .anyMatch(leaf -> leaf.kind() == Leaf.Kind.CODE
                        && cache.find(block, Leaf.account(leaf.account())).isPresent());
    }
}
