package org.morphogen.client.internal.plain;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.morphogen.client.internal.query.ReplicaOrder;
import org.morphogen.client.internal.view.CommonView;
import org.morphogen.client.internal.view.ShardReplica;
import org.morphogen.client.internal.view.ShardView;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.Endpoint;

/** Chooses the parties and replicas that one reader asks, by how often they have failed it. Not thread-safe. */
final class Sources {
    /** By party, each with its replicas in the order in which to ask them. */
    private final List<List<ShardView>> shards = new ArrayList<>();

    private final int attemptsPerParty;
    private final int[] partyFailures = new int[2];
    private final Multiset<Endpoint> nodeFailures = HashMultiset.create();

    /** Fetches what is still missing, and tells the attempt who has failed to supply it. */
    interface Fetching {
        void in(Attempt attempt) throws InterruptedException;
    }

    Sources(CommonView view, ReplicaOrder order, int maxAttempts) {
        int replicas = 1;
        for (int party = 0; party < 2; party++) {
            List<ShardView> own = new ArrayList<>();
            for (ShardView shard : view.served(party).shards()) {
                own.add(new ShardView(shard.id(), shard.ways(), order.order(shard.replicas())));
                replicas = Math.max(replicas, shard.replicas().size());
            }
            shards.add(own);
            // A node that hangs would hold the read up for its whole deadline, so the other party is asked first.
            partyFailures[party] = view.served(party).lacksNode() ? 1 : 0;
        }
        this.attemptsPerParty = Math.min(replicas, maxAttempts);
    }

    /**
     * Fetches until nobody fails: first from both parties, or from the one that has failed less, and then from each alone, by
     * turns. Throws the last failure if that is not enough.
     */
    void untilComplete(Fetching fetching) throws InterruptedException {
        Optional<MorphogenException> failure = attempt(preferred(), fetching);
        int first = preferred().orElse(0);
        for (int i = 0; failure.isPresent() && i < 2 * attemptsPerParty; i++) {
            failure = attempt(OptionalInt.of((first + i) % 2), fetching);
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private OptionalInt preferred() {
        return partyFailures[0] == partyFailures[1]
                ? OptionalInt.empty()
                : OptionalInt.of(partyFailures[0] < partyFailures[1] ? 0 : 1);
    }

    private Optional<MorphogenException> attempt(OptionalInt party, Fetching fetching) throws InterruptedException {
        Attempt attempt = new Attempt(party, this);
        fetching.in(attempt);
        for (int one = 0; one < 2; one++) {
            partyFailures[one] += attempt.hasFailed(one) ? 1 : 0;
        }
        nodeFailures.addAll(attempt.suspects());
        return attempt.failure();
    }

    List<ShardView> shards(int party) {
        return shards.get(party);
    }

    /** Returns the replica to ask. One that is not ready may have become so since the party said that. */
    Optional<Endpoint> replica(ShardView shard) {
        return shard.replicas().stream()
                .min(Comparator.comparingInt((ShardReplica replica) -> nodeFailures.count(replica.endpoint()))
                        .thenComparing(replica -> !replica.ready()))
                .map(ShardReplica::endpoint);
    }
}
