package org.morphogen.coordinator.health.probe;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.morphogen.coordinator.generation.view.ViewBuilder;
import org.morphogen.coordinator.generation.view.WholeWays;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.protocol.v1.WayChunks;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;

/**
 * Which chunk is looked up at which addresses in one round of probes: a short chunk of each shard, at every ready replica of
 * either party that holds it. So each replica is asked, and each answer has one of the other party to add up with. This party's
 * entry nodes are also asked for a chunk that they have to forward.
 */
record ProbePlan(List<Lookup> lookups) {
    /** The other party's view must not make this coordinator call any number of addresses. */
    private static final int MAX_OTHER_SHARDS = 32;

    private static final int MAX_OTHER_REPLICAS = 8;

    /**
     * The generation that clients query at one party.
     *
     * @param isOwn whether it is this coordinator's party, whose ports for browsers are tried too
     */
    record Side(int party, boolean isOwn, ServedGeneration generation) {
        Stream<Shard> shards() {
            return generation.getShardsList().stream().limit(isOwn ? Long.MAX_VALUE : MAX_OTHER_SHARDS);
        }

        Stream<Query> queries(ChunkId chunk) {
            return queries(chunk, shards());
        }

        /** Returns this party's shards as clients get them. */
        Stream<Shard> entries() {
            return isOwn ? WholeWays.forClients(generation).getShardsList().stream() : Stream.empty();
        }

        Stream<Query> queries(ChunkId chunk, Stream<Shard> shards) {
            return shards.filter(shard -> ViewBuilder.holds(shard, chunk))
                    .limit(1)
                    .flatMap(shard -> shard.getReplicasList().stream())
                    .filter(Replica::getReady)
                    .limit(isOwn ? Long.MAX_VALUE : MAX_OTHER_REPLICAS)
                    .flatMap(this::addresses)
                    .map(address -> new Query(address, generation.getGeneration()));
        }

        private Stream<ClientAddress> addresses(Replica replica) {
            ClientAddress web = new ClientAddress(
                    party, ClientAddress.Kind.NODE, replica.getNodeId(), replica.getWebEndpoint(), true);
            return isOwn && !web.endpoint().isEmpty()
                    ? Stream.of(ClientAddress.of(party, replica), web)
                    : Stream.of(ClientAddress.of(party, replica));
        }
    }

    /** @param generation the number that the address's party gives it */
    record Query(ClientAddress address, long generation) {}

    /** @param isForwarded whether it is for this party's entry nodes, which fail if a holder does */
    record Lookup(ChunkId chunk, List<Query> queries, boolean isForwarded) {}

    static ProbePlan of(Manifest manifest, List<Side> sides) {
        List<ChunkId> chunks = new ArrayList<>();
        for (Shard shard : sides.stream().flatMap(Side::shards).toList()) {
            if (chunks.stream().noneMatch(chunk -> ViewBuilder.holds(shard, chunk))) {
                shortChunk(manifest, shard, _ -> true).ifPresent(chunks::add);
            }
        }
        Stream<Lookup> held = chunks.stream()
                .map(chunk -> new Lookup(
                        chunk,
                        sides.stream().flatMap(side -> side.queries(chunk)).toList(),
                        false));
        Stream<Lookup> forwarded = sides.stream()
                .flatMap(side -> side.entries().flatMap(entry -> forwardedChunk(manifest, side, entry).stream()))
                .map(chunk -> new Lookup(
                        chunk,
                        sides.stream()
                                .flatMap(side -> side.queries(chunk, side.isOwn() ? side.entries() : side.shards()))
                                .toList(),
                        true));
        return new ProbePlan(Stream.concat(held, forwarded).toList());
    }

    private static Optional<ChunkId> forwardedChunk(Manifest manifest, Side side, Shard entry) {
        return shortChunk(
                manifest,
                entry,
                chunk -> side.shards()
                        .noneMatch(real -> real.getId() == entry.getId() && ViewBuilder.holds(real, chunk)));
    }

    /** Only the last chunk of a way can be shorter than the others, and so only the last of a range. */
    private static Optional<ChunkId> shortChunk(Manifest manifest, Shard shard, Predicate<ChunkId> wanted) {
        return shard.getChunksList().stream()
                .flatMap(way -> way.getRangesList().stream().flatMap(range -> last(manifest, way, range).stream()))
                .filter(wanted)
                .min(Comparator.comparingLong(chunk ->
                        manifest.table(chunk.table()).orElseThrow().geometry().bytes(chunk.index())));
    }

    private static Optional<ChunkId> last(Manifest manifest, WayChunks way, ChunkRange range) {
        long index = Integer.toUnsignedLong(range.getFirst()) + Integer.toUnsignedLong(range.getCount()) - 1;
        return manifest.table(way.getTable())
                .filter(table -> way.getWay() >= 0 && way.getWay() < table.ways())
                .filter(table -> index >= 0 && index < table.geometry().chunksPerWay())
                .map(table -> new ChunkId(table.name(), way.getWay(), (int) index));
    }
}
