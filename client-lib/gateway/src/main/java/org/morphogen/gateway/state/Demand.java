package org.morphogen.gateway.state;

import java.util.Collection;
import java.util.function.ToIntFunction;
import org.morphogen.gateway.state.ScheduledCall.Owed;

/**
 * The burst that some calls would get by themselves.
 *
 * @param waves how many it has at least
 */
record Demand(Shape shape, int waves) {
    private static final int MAX_SMALL_CALLS = 8;
    private static final int MAX_SMALL_BYTES = 1024;

    static Demand of(Collection<ScheduledCall> calls) {
        boolean areNew = calls.stream().anyMatch(call -> call.owed != Owed.NOTHING);
        boolean haveCode = calls.stream().anyMatch(call -> call.owed == Owed.BURST_WITH_CODE);
        long listed = areNew ? sum(calls, call -> call.isOfPortfolio ? call.size.listed() : 0) : 0;
        if (!haveCode && (listed > CallSize.MAX_ORDINARY || needPortfolioWave(calls))) {
            long waves = Math.ceilDiv(listed, Shape.PORTFOLIO.places.slots());
            return new Demand(
                    Shape.PORTFOLIO,
                    Math.clamp(waves, 1, Shape.PORTFOLIO.lengths().last()));
        }
        boolean areMany = calls.size() > MAX_SMALL_CALLS || sum(calls, call -> call.size.dataBytes()) > MAX_SMALL_BYTES;
        Shape shape = Shape.of(areMany, haveCode);
        return new Demand(shape, areNew ? shape.leastLength : 1);
    }

    /** Returns whether calls wait for so many leaves of public contracts that the largest shape pays. */
    static boolean needPortfolioWave(Collection<ScheduledCall> calls) {
        return sum(calls, call -> call.isOfPortfolio ? call.listedNeeds : 0) > CallSize.MAX_ORDINARY;
    }

    private static long sum(Collection<ScheduledCall> calls, ToIntFunction<ScheduledCall> count) {
        return calls.stream().mapToInt(count).asLongStream().sum();
    }

    /** Returns how many waves these calls add to a burst of a shape that covers theirs. */
    int wavesIn(Shape running) {
        return shape.hasCode() ? running.leastLength : waves;
    }
}
