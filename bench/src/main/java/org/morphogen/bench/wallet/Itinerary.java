package org.morphogen.bench.wallet;

import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.hash.Hex;

/**
 * Plays the chosen journeys once. Each is a first call, of users whom its gateway has not read. Journeys share
 * a gateway only if their tokens differ, since one without a list would have the code cached.
 */
record Itinerary(Stage stage, GatewayBuild build, Set<Journey> chosen, Costs costs) {
    private static final int FEW = 20;
    private static final int MANY = 200;
    private static final int BATCH = 60;

    /** Plays those that a line makes slower. */
    void withTraffic() throws IOException, InterruptedException {
        if (hasAny(Journey.FIRST_START)) {
            starts();
        }
        if (hasAny(Journey.PORTFOLIO, Journey.CHECKER, Journey.MULTICALL, Journey.LENS, Journey.QUOTE)) {
            portfolios();
        }
        new LibraryJourneys(stage, build, costs).play(chosen);
        new DappJourneys(stage, build, costs).play(chosen);
        if (hasAny(Journey.THOUSAND)) {
            thousand();
        }
        if (hasAny(Journey.NONCE)) {
            nonce();
        }
        unlisted(Journey.UNLISTED, MANY);
        if (hasAny(Journey.BATCH, Journey.BALANCE, Journey.NEW_NETWORK, Journey.DISTURBED)) {
            plain();
        }
    }

    /** Plays those whose time the EVM or a clock decides. */
    void onLoopbackOnly() throws IOException, InterruptedException {
        if (hasAny(Journey.EVM_THOUSAND)) {
            evm();
        }
        if (hasAny(Journey.COVER_MINUTE)) {
            cover();
        }
        unlisted(Journey.UNLISTED_THOUSAND, Tokens.POPULAR);
    }

    private boolean hasAny(Journey... journeys) {
        return Stream.of(journeys).anyMatch(chosen::contains);
    }

    private Portfolio portfolio() {
        return stage.portfolio();
    }

    private Visit visit(int listed) throws IOException, InterruptedException {
        return Visit.withListRead(stage, build, costs, listed);
    }

    private void starts() throws IOException, InterruptedException {
        try (Visit visit = new Visit(stage, build, costs, Tokens.POPULAR)) {
            costs.add(Journey.FIRST_START, visit.readList());
            visit.restart();
            costs.add(Journey.LATER_START, visit.readList());
        }
    }

    private void portfolios() throws IOException, InterruptedException {
        try (Visit visit = visit(Tokens.POPULAR)) {
            Holdings few = new Holdings(List.of(visit.newUser(), visit.newUser(), visit.newUser()), 0, FEW);
            twice(visit, Journey.PORTFOLIO, Journey.PORTFOLIO_AGAIN, few, portfolio()::byMulticall);
            twice(visit, Journey.CHECKER, Journey.CHECKER_AGAIN, many(visit, 1), byNewChecker(visit));
            twice(visit, Journey.MULTICALL, Journey.MULTICALL_AGAIN, many(visit, 2), portfolio()::byMulticall);
            twice(visit, Journey.LENS, Journey.LENS_AGAIN, many(visit, 3), portfolio()::byLens);
            if (hasAny(Journey.QUOTE)) {
                costs.add(Journey.QUOTE, visit.ask(portfolio().ofDapp(Journey.QUOTE, stage.fork()), false));
            }
        }
    }

    private static Holdings many(Visit visit, int part) {
        return Holdings.of(visit.newUser(), part * MANY, MANY);
    }

    private void thousand() throws IOException, InterruptedException {
        try (Visit visit = visit(Tokens.POPULAR)) {
            Holdings all = Holdings.of(visit.newUser(), 0, Tokens.POPULAR);
            twice(visit, Journey.THOUSAND, Journey.THOUSAND_AGAIN, all, byNewChecker(visit));
        }
    }

    /** Asks for balances, and again after a block that changes all of them. */
    private void twice(Visit visit, Journey first, Journey again, Holdings holdings, Function<Holdings, Ask> ask)
            throws IOException, InterruptedException {
        if (!hasAny(first)) {
            return;
        }
        Cost cost = visit.ask(ask.apply(holdings));
        costs.add(first, cost);
        if (cost.problem().isPresent()) {
            costs.add(again, Cost.unplayed("the first run failed"));
            return;
        }
        visit.nextBlock(portfolio().change(holdings));
        costs.add(again, visit.ask(ask.apply(holdings)));
    }

    private void nonce() throws IOException, InterruptedException {
        try (Visit visit = visit(Tokens.POPULAR)) {
            costs.add(Journey.NONCE, visit.ask(beforeTransfer(visit, 0), false));
            costs.add(
                    Journey.NONCE_BESIDE,
                    visit.askBeside(firstTokens(visit, Tokens.POPULAR), beforeTransfer(visit, 1)));
        }
    }

    private List<Ask> beforeTransfer(Visit visit, int token) {
        return portfolio().beforeTransfer(visit.newUser(), visit.newUser(), token, stage.fork());
    }

    private void unlisted(Journey journey, int count) throws IOException, InterruptedException {
        if (hasAny(journey)) {
            try (Visit visit = visit(0)) {
                costs.add(journey, visit.ask(firstTokens(visit, count)));
            }
        }
    }

    private void evm() throws IOException, InterruptedException {
        try (Visit visit = visit(Tokens.ALL)) {
            // Otherwise the smaller call would pay for compiling the EVM, and flatter the ratio.
            Cost warmUp = visit.ask(firstTokens(visit, Tokens.POPULAR));
            if (warmUp.problem().isPresent()) {
                costs.add(Journey.EVM_THOUSAND, warmUp);
                costs.add(Journey.EVM_TWO_THOUSAND, Cost.unplayed("1,000 failed"));
                return;
            }
            costs.add(Journey.EVM_THOUSAND, visit.ask(firstTokens(visit, Tokens.POPULAR)));
            costs.add(Journey.EVM_TWO_THOUSAND, visit.ask(firstTokens(visit, Tokens.ALL)));
        }
    }

    private void cover() throws IOException, InterruptedException {
        try (Visit visit = new Visit(stage, build, costs, Tokens.POPULAR, "--cover=6")) {
            var _ = visit.readList();
            costs.add(Journey.COVER_MINUTE, visit.idle(Duration.ofMinutes(1)));
            Holdings few = new Holdings(List.of(visit.newUser(), visit.newUser(), visit.newUser()), 0, FEW);
            costs.add(Journey.COVER_PORTFOLIO, visit.ask(portfolio().byMulticall(few)));
            costs.add(Journey.COVER_NONCE, visit.ask(beforeTransfer(visit, FEW), false));
        }
    }

    private Ask firstTokens(Visit visit, int count) {
        return byNewChecker(visit).apply(Holdings.of(visit.newUser(), 0, count));
    }

    private Function<Holdings, Ask> byNewChecker(Visit visit) {
        int checker = visit.newChecker();
        return holdings -> portfolio().byChecker(checker, holdings);
    }

    private void plain() throws IOException, InterruptedException {
        try (Visit visit = visit(0)) {
            if (hasAny(Journey.BATCH)) {
                costs.add(
                        Journey.BATCH,
                        visit.ask(
                                IntStream.range(0, BATCH)
                                        .mapToObj(this::storage)
                                        .toList(),
                                true));
            }
            if (hasAny(Journey.BALANCE)) {
                costs.add(Journey.BALANCE, visit.ask(balance()));
            }
            if (hasAny(Journey.NEW_NETWORK)) {
                // The first read opens the connections to the nodes.
                Cost before = visit.ask(balance());
                stage.meter().changeNetwork();
                costs.add(Journey.NEW_NETWORK, visit.ask(balance()).orFailed(before.problem()));
            }
            if (hasAny(Journey.DISTURBED)) {
                costs.add(Journey.DISTURBED, visit.askDisturbed(balance()));
            }
        }
    }

    private Ask storage(int contract) {
        SlotChange slot = stage.parties().firstSlot(contract);
        return new Ask(
                "eth_getStorageAt",
                List.of(slot.address().toString(), slot.slot().toString(), "latest"),
                slot.after().orElseThrow().toString()::equals);
    }

    private Ask balance() {
        Map.Entry<AccountAddress, BigInteger> account = stage.parties().anyBalance();
        return Ask.of("eth_getBalance", account.getKey().toString(), Hex.of(account.getValue()));
    }
}
