package org.morphogen.bench.crowd;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.morphogen.bench.crowd.Script.Action;
import org.morphogen.bench.crowd.Script.Wave;
import org.morphogen.bench.measure.Spread;

/**
 * What honest wallets get beside {@link GreedyCallers}. Times are in milliseconds.
 *
 * @param idle the smallest wave of the script on the idle party
 * @param busy the same beside them, each time by another wallet
 * @param burstIdle the script's first burst, without its plain reads and pauses
 * @param burstBusy the same beside them
 */
public record BesideGreedy(Spread idle, Spread busy, double burstIdle, double burstBusy, Trial.Troubles troubles) {
    private static final int WAVES = 15;
    private static final Duration PAUSE = Duration.ofMillis(500);
    /** The greedy callers have filled the queue by then, and used up their credit. */
    private static final Duration LEAD_IN = Duration.ofSeconds(20);

    static BesideGreedy measure(Target target, Script script) throws InterruptedException {
        Wave smallest = script.actions().stream()
                .flatMap(action -> action.waves().stream())
                .min(Comparator.comparingLong(Wave::keys))
                .orElseThrow();
        List<Wave> burst = script.actions().getFirst().waves();
        Tally all = new Tally();
        Spread idle = each(target, smallest, all);
        double burstIdle = millis(WAVES, target, burst, all);
        try (GreedyCallers _ = new GreedyCallers(WAVES + 1, target, script)) {
            Thread.sleep(LEAD_IN);
            Spread busy = each(target, smallest, all);
            return new BesideGreedy(idle, busy, burstIdle, millis(WAVES, target, burst, all), all.troubles());
        }
    }

    private static Spread each(Target target, Wave wave, Tally all) throws InterruptedException {
        List<Double> millis = new ArrayList<>();
        for (int wallet = 0; wallet < WAVES; wallet++) {
            millis.add(millis(wallet, target, List.of(wave), all));
            Thread.sleep(PAUSE);
        }
        return Spread.of(millis);
    }

    private static double millis(int number, Target target, List<Wave> waves, Tally all) throws InterruptedException {
        int before = all.waves().size();
        try (ReplayingWallet wallet = new ReplayingWallet(number, target, all)) {
            wallet.play(new Action(Duration.ZERO, List.of(), waves), () -> true);
        }
        return all.waves().stream()
                        .skip(before)
                        .mapToDouble(Tally.TimedWave::nanos)
                        .sum()
                / 1e6;
    }
}
