package org.morphogen.bench.crowd;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What one crowd has caused.
 *
 * @param work of each node: the bytes that it has scanned times their keys, a second, for queries that it has answered
 * @param headDelay the longest time from a block to the party's head
 * @param checkedAnswers how many answers were asked for again on the idle party, and were equal
 */
public record Trial(
        int wallets,
        Throughput throughput,
        List<Double> work,
        Duration headDelay,
        Load load,
        int checkedAnswers,
        Troubles troubles) {
    public static final Duration BLOCK_TIME = Duration.ofSeconds(12);

    /**
     * What the crowd has taken of the machine.
     *
     * @param busy the share of the time in which the busiest node's threads were scanning
     * @param residentBytes the most that the nodes had in memory beside their rows
     * @param clientCores the processor time of the wallets and the simulated execution client, a second
     */
    public record Load(double busy, long residentBytes, double clientCores) {}

    /** What went wrong. A refusal is a BUSY after which the wallet asked again. */
    public record Troubles(int refusals, int failures, Optional<String> firstFailure) {}

    public double totalWork() {
        return work.stream().mapToDouble(Double::doubleValue).sum();
    }

    /** Returns the busiest node's work over the mean. */
    public double imbalance() {
        return work.stream().mapToDouble(Double::doubleValue).max().orElseThrow() * work.size() / totalWork();
    }
}
