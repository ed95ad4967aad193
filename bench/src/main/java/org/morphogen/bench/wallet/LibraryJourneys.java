package org.morphogen.bench.wallet;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Plays portfolios as wallet libraries really request them: cut into pieces, with names, and with tokens that are not listed. */
record LibraryJourneys(Stage stage, GatewayBuild build, Costs costs) {
    private static final int MANY = 200;
    private static final int OTHERS = 5;
    private static final int SINGLES = 100;
    private static final int BLOCKS_AWAY = 10;
    /** Stored values are carried from a multiple of 32 blocks, and the parties have no header of the snapshot's block 0. */
    private static final int FIRST_RESTORABLE_BLOCK = 32;

    void play(Set<Journey> chosen) throws IOException, InterruptedException {
        if (chosen.contains(Journey.VIEM)) {
            cut();
        }
        if (chosen.contains(Journey.ONE_OTHER)) {
            // Tokens 3 to 22 are listed, and token 23 stands behind a proxy.
            alone(Journey.ONE_OTHER, 23, stage.portfolio().byViem(Holdings.of(0, 3, 21)));
        }
        if (chosen.contains(Journey.MIXED)) {
            mixed();
        }
        if (chosen.contains(Journey.SINGLES)) {
            singles();
        }
        if (chosen.contains(Journey.RELOAD)) {
            reload();
        }
    }

    private void cut() throws IOException, InterruptedException {
        Portfolio portfolio = stage.portfolio();
        try (Visit visit = Visit.withListRead(stage, build, costs, 3 * MANY)) {
            costs.add(Journey.UNCUT, visit.ask(portfolio.byMulticall(Holdings.of(0, 0, MANY))));
            costs.add(Journey.VIEM, visit.ask(portfolio.byViem(Holdings.of(1, MANY, MANY)), false));
            costs.add(Journey.NAMING_LENS, visit.ask(portfolio.byNamingLens(Holdings.of(2, 2 * MANY, MANY))));
        }
    }

    private void singles() throws IOException, InterruptedException {
        List<Ask> asks = Holdings.of(0, 0, SINGLES).all().stream()
                .map(stage.portfolio()::byToken)
                .toList();
        try (Visit visit = Visit.withListRead(stage, build, costs, SINGLES)) {
            costs.add(Journey.SINGLES, visit.ask(asks, true));
        }
    }

    private void mixed() throws IOException, InterruptedException {
        Portfolio portfolio = stage.portfolio();
        int listed = MANY - OTHERS;
        try (Visit visit = Visit.withListRead(stage, build, costs, listed)) {
            costs.add(Journey.LISTED_PART, visit.ask(portfolio.byMulticall(Holdings.of(0, 0, listed))));
            costs.add(Journey.OTHER_PART, visit.ask(portfolio.byMulticall(Holdings.of(0, listed, OTHERS))));
        }
        alone(Journey.MIXED, listed, List.of(portfolio.byMulticall(Holdings.of(0, 0, MANY))));
        alone(Journey.MIXED_BY_VIEM, listed, portfolio.byViem(Holdings.of(0, 0, MANY)));
    }

    /** Uses a gateway of its own, since one that has read these tokens has their code. */
    private void alone(Journey journey, int listed, List<Ask> asks) throws IOException, InterruptedException {
        try (Visit visit = Visit.withListRead(stage, build, costs, listed)) {
            costs.add(journey, visit.ask(asks, false));
        }
    }

    private void reload() throws IOException, InterruptedException {
        long head;
        do {
            head = stage.addBlock(List.of());
        } while (head < FIRST_RESTORABLE_BLOCK);
        Holdings holdings = Holdings.of(0, 0, MANY);
        try (Visit visit = Visit.withListRead(stage, build, costs, MANY, "--remember-values")) {
            Cost first = visit.ask(stage.portfolio().byMulticall(holdings));
            visit.restartAfter(BLOCKS_AWAY, stage.portfolio().change(holdings));
            var _ = visit.readList();
            costs.add(
                    Journey.RELOAD,
                    visit.ask(stage.portfolio().byMulticall(holdings)).orFailed(first.problem()));
        }
    }
}
