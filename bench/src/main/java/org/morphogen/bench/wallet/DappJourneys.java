package org.morphogen.bench.wallet;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Plays calls that reach contracts which are not listed. Each dapp gets a new gateway. */
record DappJourneys(Stage stage, GatewayBuild build, Costs costs) {
    private static final int TOKEN_BEHIND_PROXY = 3;
    /** The EVM of a real wallet has run a list of about this length, and so is compiled. */
    private static final int LISTED = 200;

    void play(Set<Journey> chosen) throws IOException, InterruptedException {
        if (chosen.contains(Journey.TOKEN)) {
            tokens();
        }
        for (Journey journey :
                List.of(Journey.SWAP, Journey.UNLISTED_QUOTE, Journey.TWO_POOL_QUOTE, Journey.SAFE, Journey.WITHDRAW)) {
            if (chosen.contains(journey)) {
                try (Visit visit = visit()) {
                    costs.add(journey, ask(visit, journey));
                }
            }
        }
        if (chosen.contains(Journey.BORROW)) {
            aroundRestart(Journey.BORROW, Journey.BORROW_AGAIN);
        }
        if (chosen.contains(Journey.AAVE_PAGE)) {
            aroundRestart(Journey.AAVE_PAGE, Journey.AAVE_PAGE_AGAIN);
        }
    }

    /** These share a gateway, since they share no code. A listed token would bring the proxy's. */
    private void tokens() throws IOException, InterruptedException {
        Portfolio portfolio = stage.portfolio();
        try (Visit visit = Visit.withListRead(stage, build, costs, 0)) {
            costs.add(Journey.TOKEN, visit.ask(portfolio.byToken(new Tokens.Holding(0, 0))));
            costs.add(Journey.PROXY, visit.ask(portfolio.byToken(new Tokens.Holding(1, TOKEN_BEHIND_PROXY))));
            costs.add(Journey.BEACON, ask(visit, Journey.BEACON));
        }
    }

    private void aroundRestart(Journey first, Journey again) throws IOException, InterruptedException {
        try (Visit visit = visit()) {
            Cost cost = ask(visit, first);
            costs.add(first, cost);
            visit.restart();
            var _ = visit.readList();
            costs.add(again, ask(visit, first).orFailed(cost.problem()));
        }
    }

    private Visit visit() throws IOException, InterruptedException {
        return Visit.withListRead(stage, build, costs, LISTED);
    }

    private Cost ask(Visit visit, Journey journey) throws IOException, InterruptedException {
        return visit.ask(stage.portfolio().ofDapp(journey, stage.fork()), false);
    }
}
