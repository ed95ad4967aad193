package org.morphogen.gateway.state;

import java.util.Collection;
import java.util.function.ToIntFunction;
import org.morphogen.gateway.state.ScheduledCall.RequiredBurst;

/**
 * The batch size (shape) and number of batches (waves) of PIR lookups that a group of calls would get on its own.
 *
 * @param waves the minimum number of waves
 */
record Demand(Shape shape, int waves) {
    private static final int MAX_SMALL_CALLS = 8;
    private static final int MAX_SMALL_BYTES = 1024;

    static Demand of(Collection<ScheduledCall> calls) {
        boolean areNew = calls.stream().anyMatch(call -> call.requiredBurst != RequiredBurst.NONE);
        boolean haveCode = calls.stream().anyMatch(call -> call.requiredBurst == RequiredBurst.WITH_CODE);
        long listed = areNew ? sum(calls, call -> call.isInPortfolio ? call.size.listed() : 0) : 0;
        if (!haveCode && (listed > CallSize.MAX_ORDINARY || needPortfolioWave(calls))) {
            long waves = Math.ceilDiv(listed, Shape.PORTFOLIO.capacity.slots());
            return new Demand(
                    Shape.PORTFOLIO,
                    Math.clamp(waves, 1, Shape.PORTFOLIO.lengths().last()));
        }
        boolean areMany = calls.size() > MAX_SMALL_CALLS || sum(calls, call -> call.size.dataBytes()) > MAX_SMALL_BYTES;
        Shape shape = Shape.of(areMany, haveCode);
        return new Demand(shape, areNew ? shape.minLength : 1);
    }

    /**
     * Returns whether bulk reads are waiting for enough values of public contracts to justify the largest batch of PIR
     * lookups.
     */
    static boolean needPortfolioWave(Collection<ScheduledCall> calls) {
        return sum(calls, call -> call.isInPortfolio ? call.listedNeeds : 0) > CallSize.MAX_ORDINARY;
    }

    private static long sum(Collection<ScheduledCall> calls, ToIntFunction<ScheduledCall> count) {
        return calls.stream().mapToInt(count).asLongStream().sum();
    }

    /**
     * Returns how many waves (batches of PIR lookups) to reserve when the calls join a burst with the batch size
     * {@code running}.
     */
    int wavesIn(Shape running) {
        return shape.hasCode() ? running.minLength : waves;
    }
}
