package org.morphogen.bench.wallet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.morphogen.coordinator.feed.account.SlotChange;

/**
 * A wallet's use of a gateway that begins with an empty folder. A gateway that leaves a request unanswered is restarted, so that
 * later journeys do not pay for it. Not thread-safe.
 */
final class Visit implements AutoCloseable {
    /** A wallet is not opened in the moment in which its gateway starts. */
    private static final Duration SETTLING = Duration.ofSeconds(3);
    /** Long enough for the parties to have a block. */
    private static final Duration HEAD_START = Duration.ofSeconds(1);

    private final Stage stage;
    private final GatewayBuild build;
    private final Costs costs;
    private final List<String> flags;
    private final Path folder;
    private final Path list;
    private GatewayProcess gateway;
    private Optional<String> listProblem = Optional.empty();
    private int users;
    private int checkers;

    private interface Action {
        Answer run() throws IOException, InterruptedException;
    }

    private record Answer(long nanos, long endedAt, Optional<String> problem) {}

    /**
     * Starts a gateway whose list has the first {@code listed} tokens.
     *
     * @param costs gets the gateway's memory
     * @param flags further ones for the gateway
     */
    Visit(Stage stage, GatewayBuild build, Costs costs, int listed, String... flags)
            throws IOException, InterruptedException {
        this.stage = stage;
        this.build = build;
        this.costs = costs;
        this.flags = List.of(flags);
        folder = stage.gateways().create();
        list = Files.write(
                stage.folder().resolve("list-" + listed + ".txt"),
                stage.portfolio().list(listed));
        gateway = start();
    }

    /** Returns a visit whose gateway has read a list with the first {@code listed} tokens. */
    static Visit withListRead(Stage stage, GatewayBuild build, Costs costs, int listed, String... flags)
            throws IOException, InterruptedException {
        Visit visit = new Visit(stage, build, costs, listed, flags);
        var _ = visit.readList();
        return visit;
    }

    private GatewayProcess start() throws IOException, InterruptedException {
        long block = stage.addBlock(List.of());
        GatewayProcess started = new GatewayProcess(build, stage.settings(), list, folder, stage.timeout(), flags);
        stage.gateways().keepEvm(folder);
        started.awaitBlock(block);
        Thread.sleep(SETTLING);
        return started;
    }

    /** Starts the gateway anew, with the same folder. */
    void restart() throws IOException, InterruptedException {
        close();
        gateway = start();
    }

    /** Stops the gateway for at least two blocks, of which the first has these writes. */
    void restartAfter(int blocks, List<SlotChange> writes) throws IOException, InterruptedException {
        close();
        // A start adds the last block.
        for (int block = 1; block < blocks; block++) {
            var _ = stage.addBlock(block == 1 ? writes : List.of());
        }
        gateway = start();
    }

    /** Brings the wallet into use, which has the gateway read its list. If that fails, so do all later journeys. */
    Cost readList() throws IOException, InterruptedException {
        listProblem = Optional.empty();
        Cost cost = measure(() -> timed(List.of(stage.portfolio().listedBalance()), false));
        listProblem = cost.problem().map(why -> "the first request: " + why);
        return cost;
    }

    /** Returns a user of whom this gateway has not heard. */
    int newUser() {
        return users++;
    }

    /** Returns a checker that this gateway has not called. */
    int newChecker() {
        return checkers++;
    }

    /** Adds a block with these writes, and waits until the gateway has it. */
    void nextBlock(List<SlotChange> writes) throws IOException, InterruptedException {
        recover();
        gateway.awaitBlock(stage.addBlock(writes));
    }

    Cost ask(Ask ask) throws IOException, InterruptedException {
        return ask(List.of(ask), false);
    }

    /** Sends requests at once, each by itself or all as a batch. */
    Cost ask(List<Ask> asks, boolean isBatch) throws IOException, InterruptedException {
        recover();
        return measure(() -> timed(asks, isBatch));
    }

    /** Sends requests while another one loads, and a block has come. The time is theirs; the rest includes the load. */
    Cost askBeside(Ask load, List<Ask> asks) throws IOException, InterruptedException {
        recover();
        return measure(() -> {
            CompletableFuture<Optional<String>> loading = gateway.ask(List.of(load), false);
            gateway.awaitBurstOr(loading);
            var _ = stage.addBlock(List.of());
            Thread.sleep(HEAD_START);
            Optional<String> tooLate = loading.isDone() ? Optional.of("the load finished too early") : Optional.empty();
            Answer answer = timed(asks, false);
            Optional<String> ofLoad = loading.join().map(why -> "the load: " + why);
            return new Answer(
                    answer.nanos(),
                    answer.endedAt(),
                    answer.problem().or(() -> ofLoad).or(() -> tooLate));
        });
    }

    /** Sends a request beside {@link BadRequests}. From then on, the gateway's memory does not count. */
    Cost askDisturbed(Ask ask) throws IOException, InterruptedException {
        recover();
        gateway.freezePeak();
        try (BadRequests _ = new BadRequests(gateway.url())) {
            return ask(ask);
        }
    }

    /** Asks nothing for a time, which begins when a wave of cover traffic has ended. */
    Cost idle(Duration time) throws IOException, InterruptedException {
        gateway.awaitBurstOr(new CompletableFuture<>());
        gateway.awaitQuiet();
        return measure(() -> {
            Thread.sleep(time);
            return new Answer(time.toNanos(), System.nanoTime(), Optional.empty());
        });
    }

    private void recover() throws IOException, InterruptedException {
        if (gateway.hasUnanswered()) {
            restart();
            var _ = readList();
        }
    }

    private Answer timed(List<Ask> asks, boolean isBatch) {
        long begin = System.nanoTime();
        Optional<String> problem = gateway.ask(asks, isBatch).join();
        long end = System.nanoTime();
        return new Answer(end - begin, end, problem);
    }

    private Cost measure(Action action) throws IOException, InterruptedException {
        Usage before = stage.meter().usage();
        long evmNanos = gateway.evmNanos();
        stage.meter().waves().clear();
        Answer answer = action.run();
        if (!gateway.hasUnanswered()) {
            gateway.awaitQuiet();
        }
        return new Cost(
                        answer.nanos(),
                        stage.meter().usage().since(before),
                        stage.traffic(answer.endedAt()),
                        Math.max(0, gateway.evmNanos() - evmNanos),
                        answer.problem())
                .orFailed(listProblem);
    }

    @Override
    public void close() throws IOException {
        try (GatewayProcess ending = gateway) {
            costs.notePeak(ending.peakBytes());
        }
    }
}
