package org.morphogen.bench.crowd;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.morphogen.bench.crowd.Script.Action;

/** Wallets that replay a script in a closed loop. One thread uses it. */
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

    /** The wallets begin at evenly spaced waves, so that even a short trial has the whole script's mix. */
    void start(Script script, Duration length) {
        long end = System.nanoTime() + length.toNanos();
        BooleanSupplier goesOn = () -> System.nanoTime() - end < 0;
        for (int number = 0; number < wallets.size(); number++) {
            ReplayingWallet wallet = wallets.get(number);
            List<Action> first = script.from(number * script.waves().size() / wallets.size());
            playing.add(threads.submit(() -> {
                for (List<Action> actions = first; goesOn.getAsBoolean(); actions = script.actions()) {
                    for (Action action : actions) {
                        wallet.play(action, goesOn);
                    }
                }
                return wallet;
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
