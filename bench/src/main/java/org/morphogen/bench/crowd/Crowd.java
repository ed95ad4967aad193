package org.morphogen.bench.crowd;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.morphogen.bench.crowd.Script.Action;

/** Wallets that are at all points of a script. One thread uses it. */
final class Crowd implements AutoCloseable {
    private final List<ReplayingWallet> wallets;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> playing = new ArrayList<>();

    /** Connects the wallets to the coordinator. */
    Crowd(int size, Target target, Tally tally) {
        wallets = IntStream.range(0, size)
                .mapToObj(number -> new ReplayingWallet(number, target, tally))
                .toList();
    }

    void awaitViews() throws InterruptedException {
        for (ReplayingWallet wallet : wallets) {
            wallet.awaitView();
        }
    }

    /**
     * Returns a wallet's actions within some time, each at a random time from now. Actions are spread evenly over the
     * wallets, so that a short trial has the load of its crowd, and not by chance a tenth less. A wallet has the same
     * in every crowd.
     */
    static List<Action> actionsOf(int wallet, Script script, Duration length) {
        long period = Script.LENGTH.toNanos();
        SplittableRandom random = new SplittableRandom(wallet);
        return script.actions().stream()
                .filter(one -> (one.at().toNanos() + wallet * length.toNanos()) % period < length.toNanos())
                .map(one ->
                        new Action(Duration.ofNanos(random.nextLong(length.toNanos())), one.plainReads(), one.waves()))
                .sorted(Comparator.comparing(Action::at))
                .toList();
    }

    /** Lets the wallets play for some time, whether or not the party keeps up. */
    void start(Script script, Duration length) {
        long begin = System.nanoTime();
        for (int number = 0; number < wallets.size(); number++) {
            ReplayingWallet wallet = wallets.get(number);
            List<Action> actions = actionsOf(number, script, length);
            playing.add(threads.submit(() -> {
                for (Action action : actions) {
                    TimeUnit.NANOSECONDS.sleep(begin + action.at().toNanos() - System.nanoTime());
                    wallet.play(action, () -> System.nanoTime() - begin < length.toNanos());
                }
                return actions;
            }));
        }
    }

    /** Waits for the waves that are still on their way. */
    void awaitEnd() throws InterruptedException, ExecutionException {
        for (Future<?> one : playing) {
            one.get();
        }
    }

    @Override
    public void close() {
        wallets.forEach(ReplayingWallet::close);
        threads.shutdownNow();
    }
}
