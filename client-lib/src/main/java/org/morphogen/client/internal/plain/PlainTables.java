package org.morphogen.client.internal.plain;

import com.google.common.collect.Lists;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.client.internal.plain.PlainCalls.Message;
import org.morphogen.client.internal.query.FoundItems;
import org.morphogen.client.internal.query.Overflows;
import org.morphogen.client.internal.view.CommonView;
import org.morphogen.client.internal.view.HeldWay;
import org.morphogen.client.internal.view.ShardView;
import org.morphogen.epoch.Epoch;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.protocol.v1.PlainItems;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.transport.KeyInWays;
import org.morphogen.transport.Limits;

/** Fetches the items under keys at one epoch, from the shards that have their rows. Verifies nothing. Not thread-safe. */
final class PlainTables {
    private final CommonView view;
    private final Epoch epoch;
    private final PlainCalls calls;
    private final Overflows overflows;
    private final Duration deadline;
    private final Map<String, List<OverflowEntry>> unplaced = new HashMap<>();

    /** @param place its number among the messages to its shard */
    private record Planned(int place, Message message, List<KeyInWays> keys) {}

    private record Located(ByteString key, List<Long> rows) {}

    PlainTables(CommonView view, Epoch epoch, PlainCalls calls, Overflows overflows, Duration deadline) {
        this.view = view;
        this.epoch = epoch;
        this.calls = calls;
        this.overflows = overflows;
        this.deadline = deadline;
    }

    Manifest manifest() {
        return view.snapshot().manifest();
    }

    /**
     * Returns what the rows and the overflow have under each of these distinct keys. A party that has failed in this attempt
     * is asked no more, and its keys are left out.
     */
    Map<ByteString, List<byte[]>> fetch(Attempt attempt, String name, Collection<ByteString> keys)
            throws InterruptedException {
        CompletableFuture<Overflow> overflow = overflows.of(view, epoch);
        List<Planned> planned = plan(attempt, view.snapshot().table(name), keys);
        List<CompletableFuture<List<PlainItems>>> answers = new ArrayList<>();
        for (Planned one : planned) {
            Message message = one.message();
            answers.add(calls.send(
                    message,
                    () -> !attempt.hasFailed(message.party()),
                    failure -> attempt.failed(message.party(), message.node(), failure)));
        }
        unplaced.put(name, Overflows.await(overflow, deadline).of(name));
        Map<ByteString, List<byte[]>> found = new HashMap<>();
        keys.forEach(key -> found.put(key, new ArrayList<>(withoutRow(name, key))));
        for (int i = 0; i < planned.size(); i++) {
            add(planned.get(i).keys(), PlainCalls.await(answers.get(i)), found);
        }
        found.keySet().removeIf(key -> attempt.hasFailed(attempt.party(key)));
        return found;
    }

    /** Returns what the overflow has under a key; nothing before the table's first {@link #fetch}. */
    List<byte[]> withoutRow(String name, ByteString key) {
        List<OverflowEntry> entries = unplaced.getOrDefault(name, List.of());
        if (entries.isEmpty()) {
            return List.of();
        }
        TableManifest table = view.snapshot().table(name);
        TableAddressing addressing = table.addressing();
        byte[] bytes = key.toByteArray();
        return FoundItems.in(table.rowSchema(), entries, addressing.row(0, bytes), addressing.tag(bytes));
    }

    private static void add(List<KeyInWays> keys, List<PlainItems> answer, Map<ByteString, List<byte[]>> found) {
        for (int i = 0; i < answer.size(); i++) {
            List<byte[]> items = found.computeIfAbsent(keys.get(i).key(), key -> new ArrayList<>());
            answer.get(i).getItemsList().forEach(item -> items.add(item.toByteArray()));
        }
    }

    /** Returns the messages in the order in which to send them: all shards of both parties by turns. */
    private List<Planned> plan(Attempt attempt, TableManifest table, Collection<ByteString> keys) {
        TableAddressing addressing = table.addressing();
        List<Planned> planned = new ArrayList<>();
        for (int party : List.of(0, 1)) {
            List<Located> own = keys.stream()
                    .filter(key -> attempt.party(key) == party)
                    .map(key -> new Located(key, Longs.asList(addressing.rows(key.toByteArray()))))
                    .toList();
            attempt.shards(party).forEach(shard -> planned.addAll(plan(attempt, table, party, shard, own)));
        }
        planned.sort(Comparator.comparingInt(Planned::place));
        return planned;
    }

    private List<Planned> plan(Attempt attempt, TableManifest table, int party, ShardView shard, List<Located> keys) {
        int size = Math.min(Limits.MAX_PLAIN_KEYS, Limits.MAX_PLAIN_ROW_BYTES / (table.ways() * table.rowBytes()));
        List<Planned> planned = new ArrayList<>();
        for (List<KeyInWays> some : Lists.partition(heldBy(shard, table, keys), size)) {
            PlainRequest request = PlainRequest.newBuilder()
                    .setGeneration(view.served(party).generation())
                    .setEpoch(epoch.number())
                    .setEpochMark(ByteString.copyFrom(epoch.mark()))
                    .setTable(table.name())
                    .addAllKeys(KeyInWays.encode(some))
                    .build();
            attempt.node(party, shard)
                    .ifPresent(node -> planned.add(
                            new Planned(planned.size(), new Message(party, node, request, table.rowBytes()), some)));
        }
        return planned;
    }

    private static List<KeyInWays> heldBy(ShardView shard, TableManifest table, List<Located> keys) {
        List<HeldWay> held = shard.ways().stream()
                .filter(way -> way.table().equals(table.name()))
                .toList();
        List<KeyInWays> own = new ArrayList<>();
        for (Located key : keys) {
            int ways = 0;
            for (HeldWay way : held) {
                ways |= way.has((int) (key.rows().get(way.way()) / table.chunkRows())) ? 1 << way.way() : 0;
            }
            if (ways != 0) {
                own.add(new KeyInWays(key.key(), ways));
            }
        }
        return own;
    }
}
