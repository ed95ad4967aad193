package org.morphogen.gateway.state;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import org.morphogen.snapshot.BlockInfo;

/** What a request still lacks of the state, and what it has found. Secret; guarded by the {@link WaveStream}. */
final class PendingRead {
    final ScheduledCall call;
    final Condition served;
    final long openedAt;

    /** The block that it reads. That of its call changes first when a burst moves, so that no value of the new one gets here. */
    volatile BlockInfo block;

    List<Leaf> needs = List.of();
    List<Leaf> guesses = List.of();
    boolean withProofs;
    Map<Leaf, Value> found = new HashMap<>();
    long waitingSince;
    Optional<Failure> failure = Optional.empty();
    boolean isAbandoned;

    /** Where a failure arose. Its reason cannot tell that, since a party chooses the reason of a refusal. */
    enum Origin {
        /** A leaf could not be proved under right seals, so the failure depends on what was read. */
        LEAF,
        /** A wave was refused, damaged or late, whatever was in it. */
        WAVE
    }

    record Failure(Origin origin, RuntimeException error) {}

    PendingRead(ScheduledCall call, Condition served) {
        this.call = call;
        this.block = call.block;
        this.served = served;
        this.openedAt = call.since;
    }

    /** Fails it as soon as it needs a lookup. The first failure counts. */
    void fail(Origin origin, RuntimeException error) {
        if (failure.isEmpty()) {
            failure = Optional.of(new Failure(origin, error));
        }
    }

    /** Takes what is known of its needs. Its wait begins anew with each leaf that it gets. */
    void takeFrom(StateCache cache, long now) {
        List<Leaf> lacking = new ArrayList<>();
        for (Leaf leaf : needs) {
            Optional<Value> value = withProofs ? cache.proof(block, leaf) : cache.find(block, leaf);
            if (value.isPresent()) {
                found.put(leaf, value.get());
            } else {
                lacking.add(leaf);
                cache.failure(block, leaf).ifPresent(why -> fail(Origin.LEAF, why));
            }
        }
        waitingSince = lacking.size() < needs.size() ? now : waitingSince;
        needs = lacking;
    }

    boolean waits() {
        return !needs.isEmpty() && failure.isEmpty();
    }

    /** Returns whether it lacks the code of an account that is known, which only a wave with code can bring. */
    boolean needsCode(StateCache cache) {
        return needs.stream()
                .anyMatch(leaf -> leaf.kind() == Leaf.Kind.CODE
                        && cache.find(block, Leaf.account(leaf.account())).isPresent());
    }
}
