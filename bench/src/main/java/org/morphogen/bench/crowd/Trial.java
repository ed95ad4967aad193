package org.morphogen.bench.crowd;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What one crowd has caused.
 *
 * @param slowdowns each wave's time over that of a lone wave of its shape, ascending; infinite for one that has failed
 * @param work of each node: the bytes that it has scanned times their keys, a second, for queries that it has answered
 * @param headDelay the longest time from a block to the party's head
 * @param checkedAnswers how many answers were asked for again on the idle party, and were equal
 */
public record Trial(
        int wallets,
        List<Double> slowdowns,
        List<Double> work,
        Duration headDelay,
        Load load,
        int checkedAnswers,
        Troubles troubles) {
    /** A party carries a crowd while the p99 of a wave's time, divided by a lone wave's, is at most this. */
    public static final double MAX_SLOWDOWN = 3;

    static final Duration BLOCK_TIME = Duration.ofSeconds(12);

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

    /** Returns the slowdown that this share of the waves does not exceed. */
    public double slowdown(double share) {
        return slowdowns.get((int) Math.ceil(share * slowdowns.size()) - 1);
    }

    public boolean isCarried() {
        return slowdown(0.99) <= MAX_SLOWDOWN && troubles.failures() == 0 && headDelay.compareTo(BLOCK_TIME) <= 0;
    }

    public double totalWork() {
        return work.stream().mapToDouble(Double::doubleValue).sum();
    }

    /** Returns the busiest node's work over the mean. */
    public double imbalance() {
        return work.stream().mapToDouble(Double::doubleValue).max().orElseThrow() * work.size() / totalWork();
    }
}
