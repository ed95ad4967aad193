package org.morphogen.client.internal.query;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import org.morphogen.addressing.Folds;
import org.morphogen.client.internal.view.ChunkSpan;
import org.morphogen.client.internal.view.HeldWay;
import org.morphogen.client.internal.view.ShardReplica;
import org.morphogen.client.internal.view.ShardView;
import org.morphogen.epoch.Epoch;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.WayKeys;

/**
 * The request that one shard gets for lookups in one table, without the DPF keys, so that nothing in it depends on what
 * is looked up.
 *
 * @param skeleton request without id and DPF keys; ways ascending
 * @param replicas all replicas of the shard; at least one
 */
record ShardPlan(int party, int shard, QueryRequest skeleton, List<ShardReplica> replicas) {
    ShardPlan {
        replicas = List.copyOf(replicas);
        if (replicas.isEmpty()) {
            throw FailureReason.UNAVAILABLE
                    .because("Party " + party + " has no replica of shard " + shard + ".")
                    .with("party", Integer.toString(party))
                    .with("shard", Integer.toString(shard));
        }
    }

    /**
     * Prepares the request to a shard that holds these ways of the table. Fails with UNAVAILABLE if the shard has no
     * replica.
     */
    static ShardPlan of(int party, long generation, ShardView shard, List<HeldWay> ways, Epoch epoch, String table) {
        QueryRequest.Builder skeleton = QueryRequest.newBuilder()
                .setGeneration(generation)
                .setEpoch(epoch.number())
                .setEpochMark(ByteString.copyFrom(epoch.mark()))
                .setTable(table);
        ways.forEach(held -> skeleton.addWays(wayWithoutKeys(held)));
        return new ShardPlan(party, shard.id(), skeleton.build(), shard.replicas());
    }

    /**
     * Returns the request with the DPF keys of a batch of lookups, still without an id.
     *
     * @param deadline configured time for the whole lookup, which the request states. The remaining time would reveal
     *     how long this client has taken so far
     */
    QueryRequest request(KeyBatch batch, Duration deadline) {
        QueryRequest.Builder request =
                skeleton.toBuilder().setDeadlineMillis(Math.clamp(deadline.toMillis(), 1, Integer.MAX_VALUE));
        for (WayKeys.Builder way : request.getWaysBuilderList()) {
            way.addAllKeys(batch.keys(party, way.getWay()))
                    .setLanes(batch.lanes())
                    .setFolds(batch.folds().map(Folds::folds).orElse(0));
        }
        return request.build();
    }

    private static WayKeys wayWithoutKeys(HeldWay held) {
        WayKeys.Builder way = WayKeys.newBuilder().setWay(held.way());
        for (ChunkSpan span : held.spans()) {
            way.addChunks(ChunkRange.newBuilder().setFirst(span.first()).setCount(span.count()));
        }
        return way.build();
    }
}
