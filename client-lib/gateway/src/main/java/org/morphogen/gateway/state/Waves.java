package org.morphogen.gateway.state;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.Wave;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.head.Parties;
import org.morphogen.snapshot.BlockInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fills a wave, sends it, and keeps what it has proved. Secret; guarded by the {@link WaveStream}, but for sending. */
final class Waves {
    private static final Logger LOG = LoggerFactory.getLogger(Waves.class);
    private static final int MAX_PREFETCHED = 512;

    private final Parties parties;
    private final ListFollower lists;
    private final StateCache cache;
    private final RememberedReads remembered;
    private final SpotChecks spotChecks;

    /** @param leaves the accounts and slots that have a place, the spot-checked ones included */
    record Filled(BlockInfo block, Wave wave, Set<Leaf> leaves, Set<Leaf> spotChecked) {}

    Waves(Parties parties, ListFollower lists, StateCache cache, RememberedReads remembered) {
        this.parties = parties;
        this.lists = lists;
        this.cache = cache;
        this.remembered = remembered;
        this.spotChecks = new SpotChecks(cache);
    }

    /** Returns an empty wave, in which these leaves will get no place. */
    WaveFiller filler(WaveShape shape, BlockInfo block, Set<Leaf> excluded) {
        return new WaveFiller(shape, block, cache, excluded);
    }

    /** @param prefetches whether spare places take what the last requests read */
    Filled fill(WaveFiller filler, Stream<PendingRead> reads, boolean prefetches, int replica) {
        List<PendingRead> served = reads.filter(read -> read.failure.isEmpty())
                .sorted(Comparator.comparingInt(read -> read.needs.size()))
                .toList();
        served.forEach(read -> filler.offer(read.needs, read.withProofs));
        served.forEach(read -> filler.offer(read.guesses, false));
        List<Leaf> recent = remembered.newest(MAX_PREFETCHED);
        if (prefetches) {
            filler.offer(recent, false);
        }
        Set<Leaf> spotChecked = spotChecks.fill(filler, filler.block(), recent);
        return new Filled(filler.block(), filler.wave(replica), filler.leaves(), spotChecked);
    }

    /** Fails with a MorphogenException if an answer is missing. */
    ProvenWave send(BlockInfo block, Wave wave) {
        ProvenWave proven = parties.wave(block, wave);
        // The parties name a block by its hash, and could state another root for it than was vouched for.
        if (!proven.asOf().block().equals(block)) {
            throw FailureReason.PARTY_MISBEHAVES.because(
                    "Both parties state another state root for block " + block.number() + " than before.");
        }
        return proven;
    }

    /** Keeps what a wave with right seals has proved. */
    void keep(Filled filled, ProvenWave proven) {
        if (spotChecks.findsFault(filled.wave(), proven)) {
            lists.distrust();
        }
        cache.add(filled.wave(), proven, filled.spotChecked());
    }

    /** Logs a bug without its text, which may hold what was asked for, and returns what calls are told. */
    static MorphogenException internal(RuntimeException bug) {
        LOG.error("A wave failed with {} at {}", bug.getClass().getName(), List.of(bug.getStackTrace()));
        return FailureReason.INTERNAL.because("The gateway failed; its log says where.");
    }
}
