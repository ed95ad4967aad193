package org.morphogen.client.internal.query;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.morphogen.addressing.Folds;
import org.morphogen.addressing.LaneChoice;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.client.internal.view.CommonView;
import org.morphogen.client.internal.view.HeldWay;
import org.morphogen.client.internal.view.ShardReplica;
import org.morphogen.client.internal.view.ShardView;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.row.RowSchema;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.transport.Limits;

/**
 * The requests to both parties for lookups in one table, without the DPF keys. Depends only on public data: the cluster
 * views, the manifest and the client's limits.
 *
 * @param keysPerMessage DPF keys per way in every message of a batch except the last
 * @param shards shards in the order in which they are asked: those of party 0, then those of party 1, each by id
 */
record TableQueryPlan(
        StateVersion asOf, TableAddressing addressing, RowSchema schema, int keysPerMessage, List<ShardPlan> shards) {
    /**
     * Bytes reserved in a message for the encoding around each key, row and way; far more than Protocol Buffers need.
     */
    private static final int FRAMING_BYTES = 64;

    private static final int SLOW_LINE_BYTES_PER_MILLI = 1000;

    /**
     * Prepares the requests for lookups in a table. Fails with TABLE_UNKNOWN, or with UNAVAILABLE if a shard has no
     * replica.
     */
    static TableQueryPlan of(CommonView view, StateVersion asOf, String tableName, int maxKeysPerMessage) {
        TableManifest table = view.snapshot().table(tableName);
        Epoch epoch = view.epoch(asOf);
        List<ShardPlan> shards = new ArrayList<>();
        shards.addAll(shards(view, epoch, 0, tableName));
        shards.addAll(shards(view, epoch, 1, tableName));
        return new TableQueryPlan(
                asOf,
                table.addressing(),
                table.rowSchema(),
                Math.min(maxKeysPerMessage, maxKeys(table, shards)),
                List.copyOf(shards));
    }

    /** Returns the lanes for a message's number of lookups, if they pay. */
    Optional<LaneChoice> lanes(int lookups, BatchCodes codes) {
        return codes.lanes()
                .of(lookups, addressing.rowsPerWay(), schema.rowBytes())
                // With three ways, a message has room for a quarter more keys than it may have without lanes.
                .filter(line -> addressing.ways() <= 3
                        && line.lanes() * line.keysPerLane() <= keysPerMessage + keysPerMessage / 4);
    }

    /** Returns the folds for a message's number of lookups, if all replicas of both parties have folds, and they pay. */
    Optional<Folds> folds(int lookups, BatchCodes codes) {
        return codes.folds()
                .of(lookups, addressing.rowsPerWay(), schema.rowBytes())
                .filter(unused -> shards.stream()
                        .flatMap(shard -> shard.replicas().stream())
                        .allMatch(ShardReplica::folds));
    }

    /**
     * Returns how much longer each replica may take for a message in lanes or folds: the time of both parties' answers on a line of 8
     * Mbit/s. They have up to 7 MB, which would use up a replica's part of the deadline.
     */
    Duration transferTime(KeyBatch batch) {
        long bytes = 2L * addressing.ways() * batch.wayBytes();
        return batch.lanes() == 0 && batch.folds().isEmpty()
                ? Duration.ZERO
                : Duration.ofMillis(bytes / SLOW_LINE_BYTES_PER_MILLI);
    }

    DpfDomain domain() {
        return new DpfDomain(addressing.rowsPerWay());
    }

    private static List<ShardPlan> shards(CommonView view, Epoch epoch, int party, String table) {
        List<ShardPlan> plans = new ArrayList<>();
        for (ShardView shard : view.served(party).shards()) {
            List<HeldWay> ways = shard.ways().stream()
                    .filter(held -> held.table().equals(table))
                    .sorted(Comparator.comparingInt(HeldWay::way))
                    .toList();
            if (!ways.isEmpty()) {
                plans.add(ShardPlan.of(party, view.served(party).generation(), shard, ways, epoch, table));
            }
        }
        plans.sort(Comparator.comparingInt(ShardPlan::shard));
        return plans;
    }

    /**
     * Returns the maximum number of DPF keys per way with which no request and no answer of any shard exceeds the
     * limits on messages.
     */
    private static int maxKeys(TableManifest table, List<ShardPlan> shards) {
        int keyBytes = DpfKeyCodec.encodedBytes(table.geometry().domain().depth()) + FRAMING_BYTES;
        int aroundKeys = FRAMING_BYTES * (1 + table.ways())
                + shards.stream()
                        .mapToInt(plan -> plan.skeleton().getSerializedSize())
                        .max()
                        .orElse(0);
        int inRequest = (Limits.MAX_REQUEST_BYTES - aroundKeys) / (table.ways() * keyBytes);
        int inAnswer = Limits.MAX_ANSWER_ROW_BYTES / (table.ways() * table.rowBytes());
        return Math.max(1, Math.min(Limits.MAX_KEYS_PER_WAY, Math.min(inRequest, inAnswer)));
    }
}
