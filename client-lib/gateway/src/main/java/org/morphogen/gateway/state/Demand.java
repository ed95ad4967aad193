package org.morphogen.gateway.state;

import java.util.Collection;
import java.util.function.ToIntFunction;
import org.morphogen.gateway.state.ScheduledCall.RequiredBurst;

/**
 * The batches of PIR lookups that a group of RPC calls needs. {@code shape} is the size of each batch.
 *
 * @param waves the minimum number of batches
 * @param hasFollowUp whether one small batch must follow them, as {@link FollowUp} explains
 */
record Demand(Shape shape, int waves, boolean hasFollowUp) {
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
                    Math.clamp(waves, 1, Shape.PORTFOLIO.lengths().last()),
                    FollowUp.isRequired(calls, Shape.PORTFOLIO));
        }
        boolean areMany = calls.size() > MAX_SMALL_CALLS || sum(calls, call -> call.size.dataBytes()) > MAX_SMALL_BYTES;
        Shape shape = Shape.of(areMany, haveCode);
        return new Demand(shape, areNew ? shape.minLength : 1, FollowUp.isRequired(calls, shape));
    }

    /**
     * Returns whether to use the largest PIR batches, which hold 256 slots. These batches pay off when bulk reads, such
     * as token balance scans, still lack many accounts or slots of well-known contracts.
     */
    static boolean needPortfolioWave(Collection<ScheduledCall> calls) {
        return sum(calls, call -> call.isInPortfolio ? call.listedNeeds : 0) > CallSize.MAX_ORDINARY;
    }

    private static long sum(Collection<ScheduledCall> calls, ToIntFunction<ScheduledCall> count) {
        return calls.stream().mapToInt(count).asLongStream().sum();
    }

    /**
     * Returns how many PIR batches to reserve for RPC calls that join an ongoing series of batches. {@code running} is
     * the size of each batch in that series.
     */
    int wavesIn(Shape running) {
        return shape.hasCode() ? running.minLength : waves;
    }
}
