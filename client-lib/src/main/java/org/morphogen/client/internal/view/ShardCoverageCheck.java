package org.morphogen.client.internal.view;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.TableManifest;

/** Checks that a party's shards together hold every chunk that the snapshot's manifest lists. */
final class ShardCoverageCheck {
    private final int party;
    private final Map<String, BitSet[]> seen = new HashMap<>();
    private final Manifest manifest;

    private ShardCoverageCheck(int party, Manifest manifest) {
        this.party = party;
        this.manifest = manifest;
        for (TableManifest table : manifest.tables()) {
            BitSet[] ways = new BitSet[table.ways()];
            for (int way = 0; way < ways.length; way++) {
                ways[way] = new BitSet(table.geometry().chunksPerWay());
            }
            seen.put(table.name(), ways);
        }
    }

    /**
     * Fails with PARTY_MISBEHAVES unless the generation's first epoch is the snapshot's, and every chunk of every way
     * of every table is in exactly one shard. A missing chunk would make answers random; a chunk in two shards would
     * cancel itself out when the answers are XORed.
     */
    static void require(int party, GenerationView served, Manifest manifest) {
        ShardCoverageCheck coverage = new ShardCoverageCheck(party, manifest);
        if (!served.base().block().equals(manifest.block())) {
            throw coverage.misbehaves("its base epoch is not the block that the manifest states");
        }
        if (!served.base().digest().equals(served.digest())) {
            throw coverage.misbehaves("its base epoch is not the snapshot that it serves");
        }
        served.shards().forEach(shard -> shard.ways().forEach(held -> coverage.mark(shard.id(), held)));
        coverage.requireAll();
    }

    private void mark(int shard, HeldWay held) {
        BitSet[] ways = seen.get(held.table());
        if (ways == null || held.way() >= ways.length) {
            throw misbehaves("shard " + shard + " holds " + name(held) + ", which the manifest does not have");
        }
        int chunksPerWay = manifest.table(held.table()).orElseThrow().geometry().chunksPerWay();
        for (ChunkSpan span : held.spans()) {
            if (span.end() > chunksPerWay) {
                throw misbehaves("shard " + shard + " holds chunks of " + name(held) + " beyond the last");
            }
            BitSet chunks = ways[held.way()];
            int repeated = chunks.nextSetBit(span.first());
            if (repeated >= 0 && repeated < span.end()) {
                throw misbehaves("chunk " + repeated + " of " + name(held) + " is in two shards");
            }
            chunks.set(span.first(), span.end());
        }
    }

    private void requireAll() {
        for (TableManifest table : manifest.tables()) {
            for (int way = 0; way < table.ways(); way++) {
                int missing = Objects.requireNonNull(seen.get(table.name()))[way].nextClearBit(0);
                if (missing < table.geometry().chunksPerWay()) {
                    throw misbehaves("chunk " + missing + " of way " + way + " of " + table.name() + " is in no shard");
                }
            }
        }
    }

    private static String name(HeldWay held) {
        return "way " + held.way() + " of " + held.table();
    }

    private MorphogenException misbehaves(String what) {
        return FailureReason.PARTY_MISBEHAVES
                .because("Party " + party + ": its cluster view is invalid: " + what + ".")
                .with("party", Integer.toString(party));
    }
}
