package org.morphogen.gateway.state;

import java.util.Collection;
import java.util.function.ToIntFunction;
import org.morphogen.gateway.state.ScheduledCall.RequiredBurst;

/**
 * The PIR traffic to schedule for a group of RPC calls: the size ({@code shape}) and number ({@code waves}) of the
 * batches of lookups.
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
     * Returns whether to use the PIR batch size with 256 slots. It pays off when portfolios (RPC requests for many
     * token balances or the like) still need many accounts or slots of well-known, preloaded contracts.
     */
    static boolean needPortfolioWave(Collection<ScheduledCall> calls) {
        return sum(calls, call -> call.isInPortfolio ? call.listedNeeds : 0) > CallSize.MAX_ORDINARY;
    }

    private static long sum(Collection<ScheduledCall> calls, ToIntFunction<ScheduledCall> count) {
        return calls.stream().mapToInt(count).asLongStream().sum();
    }

    /**
     * Returns how many waves (batches of PIR lookups) to reserve for RPC calls that join an ongoing series of batches
     * of size {@code running}.
     */
    int wavesIn(Shape running) {
        return shape.hasCode() ? running.minLength : waves;
    }
}
