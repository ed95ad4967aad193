package org.morphogen.bench.wallet;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.morphogen.bench.measure.ProcessMemory;
import org.morphogen.hash.Hex;

/** A gateway as users start it, and a wallet's connection to it. Not thread-safe. */
final class GatewayProcess implements AutoCloseable {
    private static final Pattern URL = Pattern.compile("RPC URL for wallets: (\\S+)");
    private static final Pattern DASHBOARD = Pattern.compile("/dashboard/\\w+");
    private static final String ASKING = "morphogen_gateway_asking";
    private static final Duration MIN_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL = Duration.ofMillis(50);
    /** Longer than the time between two bursts. */
    private static final int QUIET_POLLS = 8;

    private final Process process;
    private final URI url;
    private final WalletConnection wallet;
    private final String metricsPath;
    private final Duration timeout;
    private Optional<Long> frozenPeak = Optional.empty();

    private interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    /**
     * Starts it, and waits until its EVM runs.
     *
     * @param list of public contracts
     * @param timeout how long a request may take
     */
    GatewayProcess(GatewayBuild build, Path settings, Path list, Path folder, Duration timeout, List<String> flags)
            throws IOException, InterruptedException {
        this.timeout = timeout;
        Path log = folder.resolve("gateway.log");
        List<String> command = new ArrayList<>(List.of(
                build.launcher().toString(),
                "gateway",
                "--config=" + settings,
                "--listen=127.0.0.1:0",
                "--max-age=0",
                "--chain-id=1",
                "--folder=" + folder,
                "--public-contracts=" + list,
                "--exit-with=" + ProcessHandle.current().pid()));
        command.addAll(flags);
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        await("the gateway", () -> URL.matcher(Files.readString(log)).find() || !process.isAlive());
        String printed = Files.readString(log);
        url = URI.create(URL.matcher(printed)
                .results()
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the gateway exited: " + printed))
                .group(1));
        wallet = new WalletConnection(url);
        await("the EVM", () -> !wallet.page("/readyz").matches("(?s).*(EVM|no block yet).*"));
        // Release 0.8.0, which may be the other build, has its metrics beside the RPC URL.
        metricsPath = wallet.page("/metrics").contains(ASKING) ? "/metrics" : dashboardPath(log) + "/metrics";
    }

    private String dashboardPath(Path log) throws IOException, InterruptedException {
        await("the dashboard", () -> DASHBOARD.matcher(Files.readString(log)).find());
        return DASHBOARD
                .matcher(Files.readString(log))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }

    URI url() {
        return url;
    }

    private void await(String what, Condition condition) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (!condition.holds()) {
            if (System.nanoTime() - begin > Math.max(MIN_TIMEOUT.toNanos(), timeout.toNanos())) {
                throw new IllegalStateException("timed out waiting for " + what);
            }
            Thread.sleep(POLL);
        }
    }

    void awaitBlock(long number) throws IOException, InterruptedException {
        List<Ask> ask = List.of(new Ask("eth_blockNumber", List.of(), Hex.of(number)::equals));
        await(
                "block " + number,
                () -> wallet.ask(ask, false, MIN_TIMEOUT).join().isEmpty());
    }

    /** Waits until a burst runs, or a request has ended. */
    void awaitBurstOr(CompletableFuture<?> request) throws IOException, InterruptedException {
        await("the burst", () -> request.isDone() || !isQuiet());
    }

    /** Waits until no burst runs. */
    void awaitQuiet() throws IOException, InterruptedException {
        int[] quiet = {0};
        await("the end of the burst", () -> {
            quiet[0] = isQuiet() ? quiet[0] + 1 : 0;
            return quiet[0] == QUIET_POLLS;
        });
    }

    private boolean isQuiet() throws IOException, InterruptedException {
        return wallet.page(metricsPath).contains(ASKING + " 0");
    }

    /** As {@link WalletConnection#ask}. */
    CompletableFuture<Optional<String>> ask(List<Ask> asks, boolean isBatch) {
        return wallet.ask(asks, isBatch, timeout);
    }

    /** As {@link WalletConnection#reply}. */
    JsonNode reply(String method, List<Object> parameters) {
        return wallet.reply(method, parameters, timeout);
    }

    /** Returns whether it has ended, or may still work on a request that the wallet gave up. */
    boolean hasUnanswered() {
        return wallet.hasUnanswered();
    }

    /** Returns the processor time that its EVM has taken. */
    long evmNanos() {
        return process.descendants()
                .flatMap(child -> child.info().totalCpuDuration().stream())
                .mapToLong(Duration::toNanos)
                .sum();
    }

    /** Returns the most memory that the gateway has taken, plus the most that its EVM has; 0 once it has ended. */
    long peakBytes() throws IOException {
        if (frozenPeak.isPresent() || !process.isAlive()) {
            return frozenPeak.orElse(0L);
        }
        long bytes = ProcessMemory.peak(process.pid());
        for (ProcessHandle child : process.descendants().toList()) {
            bytes += ProcessMemory.peak(child.pid());
        }
        return bytes;
    }

    /** Leaves the memory that it takes from now on out of {@link #peakBytes}. */
    void freezePeak() throws IOException {
        frozenPeak = Optional.of(peakBytes());
    }

    @Override
    public void close() {
        wallet.close();
        process.destroy();
        process.onExit().join();
    }
}
