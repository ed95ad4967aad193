package org.morphogen.bench.launch;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.morphogen.bench.measure.Goal;
import org.morphogen.bench.measure.Result;
import org.morphogen.bench.measure.Spread;
import org.morphogen.bench.measure.Unit;
import org.morphogen.bench.wallet.Journey;
import org.morphogen.bench.wallet.WalletBench;

/**
 * Turns what a wallet's journeys took into results.
 *
 * @param withAccessLists what the session took on a chain with access lists
 * @param other what they took with another build of the gateway
 */
record WalletResults(
        WalletBench.Costs own,
        WalletBench.Costs withAccessLists,
        Optional<WalletBench.Costs> other,
        double passNanos,
        long passBytes) {
    List<Result> all() {
        Stream.of(Journey.values())
                .flatMap(journey -> Stream.concat(own.of(journey).stream(), withAccessLists.of(journey).stream()))
                .flatMap(cost -> cost.problem().stream())
                .findFirst()
                .ifPresent(why -> {
                    throw new IllegalStateException("a request of the wallet has failed: " + why);
                });
        List<Result> results = new ArrayList<>();
        for (Journey journey : EnumSet.range(Journey.FIRST_TIME, Journey.DISTURBED)) {
            results.add(Result.ratio(
                    journey.text(),
                    spread(own, journey, cost -> cost.nanos() / passNanos),
                    journey.passes(),
                    detail(journey)));
            if (journey.megabytes().isPresent()) {
                results.add(new Result(
                        "  its bytes",
                        spread(own, journey, cost -> cost.bytes() / 1e6),
                        Unit.MEGABYTES,
                        journey.megabytes(),
                        ""));
            }
        }
        results.add(new Result(
                Journey.REFRESH.text(),
                spread(own, Journey.REFRESH, cost -> cost.nanos() / 1e9),
                Unit.SECONDS,
                Optional.of(Goal.atMost(0.3)),
                detail(Journey.REFRESH)));
        results.add(Result.ratio(
                "the session: keys times rows scanned",
                spread(own, Journey.HALF_HOUR, cost -> cost.work() / passBytes),
                Optional.empty(),
                detail(Journey.HALF_HOUR)));
        results.add(Result.ratio(
                "  the most keys a row for one of its refreshes",
                Spread.of(List.of(own.of(Journey.REFRESH).stream()
                        .mapToDouble(cost -> cost.work() / passBytes)
                        .max()
                        .orElseThrow())),
                Optional.of(Goal.atMost(0)),
                ""));
        double withLists =
                spread(withAccessLists, Journey.HALF_HOUR, Journey.Cost::work).median();
        results.add(Result.ratio(
                "  its keys over those with access lists",
                spread(own, Journey.HALF_HOUR, cost -> cost.work() / withLists),
                Optional.of(Goal.atMost(1.1)),
                "with access lists: " + detail(withAccessLists, Journey.HALF_HOUR)));
        other.ifPresent(costs -> {
            results.add(share("  the other build's over this", costs, Journey.Cost::work, 20));
            results.add(share("  the other build's bytes over these", costs, cost -> cost.bytes(), 5));
        });
        results.add(new Result(
                "gateway and EVM, most resident memory",
                Spread.of(List.of(own.peakBytes() / 1e6)),
                Unit.MEGABYTES,
                Optional.of(Goal.atMost(400)),
                other.map(costs -> "the other build: " + costs.peakBytes() / 1_000_000 + " MB")
                        .orElse("")));
        return results;
    }

    private Result share(String name, WalletBench.Costs costs, ToDoubleFunction<Journey.Cost> figure, double goal) {
        double ours = spread(own, Journey.HALF_HOUR, figure).median();
        return Result.ratio(
                name,
                spread(costs, Journey.HALF_HOUR, cost -> figure.applyAsDouble(cost) / ours),
                Optional.of(Goal.atLeast(goal)),
                "");
    }

    private static Spread spread(WalletBench.Costs costs, Journey journey, ToDoubleFunction<Journey.Cost> figure) {
        return Spread.of(costs.of(journey).stream().map(figure::applyAsDouble).toList());
    }

    private String detail(Journey journey) {
        return detail(own, journey)
                + other.map(costs -> "; the other build: " + detail(costs, journey))
                        .orElse("");
    }

    private String detail(WalletBench.Costs costs, Journey journey) {
        return String.format(
                Locale.ROOT,
                "%.2f s, %.1f MB, %.0f keys a row%s",
                spread(costs, journey, cost -> cost.nanos() / 1e9).median(),
                spread(costs, journey, cost -> cost.bytes() / 1e6).median(),
                spread(costs, journey, cost -> cost.work() / passBytes).median(),
                costs.of(journey).stream()
                        .flatMap(cost -> cost.problem().stream())
                        .findFirst()
                        .map(why -> ", FAILED: " + why)
                        .orElse(""));
    }
}
