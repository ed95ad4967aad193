package org.morphogen.bench.geth;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.deploy.ethereum.LargeTraceBlock;

/**
 * Measures the time from a real geth's head to a party's.
 *
 * @param program geth's program
 * @param folder a new folder for all files
 */
public record GethBench(Path program, Path folder) {
    /** Longer than the archive waits for a block, so that it has packed the last one before the next is timed. */
    private static final Duration BETWEEN_BLOCKS = Duration.ofMillis(1500);

    /**
     * Times of blocks.
     *
     * @param gas what the last block of the subject has used
     */
    public record Times(Iterations iterations, long gas) {}

    /** Gives the same blocks of Amsterdam to two parties in turn. The baseline traces them; the subject reads their lists. */
    public Times listsAgainstTraces(int transactions, int warmUps, int iterations)
            throws IOException, InterruptedException {
        GethGenesis genesis = TokenTraffic.prepare(new GethGenesis().fork("amsterdam", 0));
        TokenTraffic traffic = new TokenTraffic();
        try (FollowedGeth traced = new FollowedGeth(program, folder.resolve("traced"), genesis, false);
                FollowedGeth listed = new FollowedGeth(program, folder.resolve("listed"), genesis, true)) {
            List<Long> tracedNanos = new ArrayList<>();
            List<Long> listedNanos = new ArrayList<>();
            for (int i = 0; i < warmUps + iterations; i++) {
                List<Map<String, Object>> block = traffic.block(transactions);
                tracedNanos.add(time(traced, block));
                listedNanos.add(time(listed, block));
            }
            return new Times(
                    new Iterations(
                            tracedNanos.subList(warmUps, warmUps + iterations),
                            listedNanos.subList(warmUps, warmUps + iterations)),
                    listed.gas());
        }
    }

    /** Times blocks of Osaka from a party's first on: the {@link LargeTraceBlock} as the subject, and ordinary ones. */
    public Times largeTrace(int transactions, int iterations) throws IOException, InterruptedException {
        GethGenesis genesis = LargeTraceBlock.prepare(TokenTraffic.prepare(new GethGenesis()));
        TokenTraffic traffic = new TokenTraffic();
        try (FollowedGeth traced = new FollowedGeth(program, folder.resolve("large"), genesis, false)) {
            List<Long> ordinaryNanos = new ArrayList<>();
            List<Long> largeNanos = new ArrayList<>();
            long gas = 0;
            for (int i = 0; i < iterations; i++) {
                largeNanos.add(time(traced, LargeTraceBlock.transactions()));
                gas = traced.gas();
                ordinaryNanos.add(time(traced, traffic.block(transactions)));
            }
            return new Times(new Iterations(ordinaryNanos, largeNanos), gas);
        }
    }

    static long time(FollowedGeth party, List<Map<String, Object>> block) throws InterruptedException {
        Thread.sleep(BETWEEN_BLOCKS);
        return party.nanosToHead(block);
    }
}
