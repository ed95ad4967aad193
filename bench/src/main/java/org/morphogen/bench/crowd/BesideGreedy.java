package org.morphogen.bench.crowd;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.morphogen.bench.crowd.Script.Action;
import org.morphogen.bench.crowd.Script.Wave;
import org.morphogen.bench.measure.Spread;
import org.morphogen.coordinator.building.state.StateTables;

/**
 * What honest wallets get beside {@link GreedyCallers}. Times are in milliseconds.
 *
 * @param idle the smallest wave of the script that reads accounts and slots, on the idle party
 * @param busy the same beside them, each time by another wallet
 * @param burstIdle the script's first burst, without its plain reads and pauses
 * @param burstBusy the same beside them
 * @param portfolioIdle the wave of a portfolio of 200 tokens
 * @param portfolioBusy the same beside callers that fill the queue with small queries, each time by another wallet
 */
public record BesideGreedy(
        Spread idle,
        Spread busy,
        double burstIdle,
        double burstBusy,
        Spread portfolioIdle,
        Spread portfolioBusy,
        Trial.Troubles troubles) {
    private static final int WAVES = 15;
    private static final int PORTFOLIOS = 3;
    private static final Duration PAUSE = Duration.ofMillis(500);
    /** The greedy callers have filled the queue by then, and used up their credit. */
    private static final Duration LEAD_IN = Duration.ofSeconds(20);

    static BesideGreedy measure(Target target, Script script, Wave portfolio) throws InterruptedException {
        Wave smallest = script.waves().stream()
                .filter(wave -> wave.reads(StateTables.ACCOUNT_GROUPS) && wave.reads(StateTables.SLOT_GROUPS))
                .min(Comparator.comparingLong(Wave::keys))
                .orElseThrow();
        List<Wave> burst = script.actions().getFirst().waves();
        Tally all = new Tally();
        // A node remembers what the crowds' addresses have asked for, so each wallet here takes an unused one.
        AtomicInteger unused = new AtomicInteger(CrowdBench.MAX_WALLETS);
        Spread idle = each(WAVES, unused, target, List.of(smallest), all);
        double burstIdle = millis(unused.getAndIncrement(), target, burst, all);
        Spread portfolioIdle = each(PORTFOLIOS, unused, target, List.of(portfolio), all);
        Spread busy;
        double burstBusy;
        try (GreedyCallers _ = new GreedyCallers(
                GreedyCallers.Kind.MIXED, unused.getAndAdd(GreedyCallers.ADDRESSES), target, script)) {
            Thread.sleep(LEAD_IN);
            busy = each(WAVES, unused, target, List.of(smallest), all);
            burstBusy = millis(unused.getAndIncrement(), target, burst, all);
        }
        try (GreedyCallers _ = new GreedyCallers(
                GreedyCallers.Kind.SMALL, unused.getAndAdd(GreedyCallers.ADDRESSES), target, script)) {
            Thread.sleep(LEAD_IN);
            Spread portfolioBusy = each(PORTFOLIOS, unused, target, List.of(portfolio), all);
            return new BesideGreedy(idle, busy, burstIdle, burstBusy, portfolioIdle, portfolioBusy, all.troubles());
        }
    }

    private static Spread each(int wallets, AtomicInteger unused, Target target, List<Wave> waves, Tally all)
            throws InterruptedException {
        List<Double> millis = new ArrayList<>();
        for (int wallet = 0; wallet < wallets; wallet++) {
            millis.add(millis(unused.getAndIncrement(), target, waves, all));
            Thread.sleep(PAUSE);
        }
        return Spread.of(millis);
    }

    private static double millis(int number, Target target, List<Wave> waves, Tally all) throws InterruptedException {
        int before = all.waves().size();
        try (ReplayingWallet wallet = new ReplayingWallet(number, target, all)) {
            wallet.play(new Action(List.of(), waves), () -> true);
        }
        return all.waves().stream()
                        .skip(before)
                        .mapToDouble(Tally.TimedWave::nanos)
                        .sum()
                / 1e6;
    }
}
