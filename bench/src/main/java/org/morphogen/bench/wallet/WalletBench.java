package org.morphogen.bench.wallet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntConsumer;
import org.morphogen.bench.follow.FollowChainBench;
import org.morphogen.bench.follow.RealAccount;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.transport.Endpoint;

/** Runs a wallet's journeys through a gateway and two parties of real processes. Every result is checked. Not thread-safe. */
public final class WalletBench implements AutoCloseable {
    /** Ratio of all leaves to accounts, as on mainnet. */
    private static final int LEAVES_PER_ACCOUNT = 5;

    private static final int BLOCKS_A_MINUTE = 5;
    private static final Holdings OF_SESSION = new Holdings(List.of(0, 1, 2), 0, 20);
    private static final Holdings LARGE = Holdings.of(0, 200, 200);
    /** In a token that is not listed, and stands behind a proxy. */
    private static final Tokens.Holding UNLISTED = new Tokens.Holding(0, Tokens.ALL - 1);

    private Stage stage;

    /** How many nodes each party has, one for each shard, the size of their chunks, and what stands before them. */
    public record Nodes(int count, OptionalInt chunkRows, Front front) {
        public static final Nodes ONE = new Nodes(1, OptionalInt.empty(), (_, node) -> node.clients());
    }

    /** Returns where a gateway's requests for a node are to go. */
    public interface Front {
        Endpoint before(LocalCluster cluster, MeteredNode node) throws IOException;
    }

    /**
     * Starts both parties.
     *
     * @param folder must be new
     * @param kept where the state is kept for later runs
     * @param timeout how long a request may take before it counts as failed
     */
    public WalletBench(Path folder, Path kept, int leaves, Duration timeout, Nodes nodes, Fork fork)
            throws IOException, InterruptedException {
        Contracts contracts = Contracts.deploy();
        List<RealAccount> real = Tokens.accounts(contracts, leaves);
        Path state = Files.createDirectories(kept)
                .resolve("state-" + leaves + "-" + RealAccount.digest(real)
                        + (nodes.chunkRows().isPresent()
                                ? "-" + nodes.chunkRows().getAsInt()
                                : ""));
        int accounts = leaves / LEAVES_PER_ACCOUNT;
        int slots = leaves
                - accounts
                - real.stream().mapToInt(RealAccount::leafCount).sum();
        Meter meter = new Meter();
        FollowChainBench parties = new FollowChainBench(
                folder.resolve("cluster"),
                accounts,
                slots,
                0,
                nodes.count(),
                true,
                new FollowChainBench.Additions(
                        real,
                        Optional.of(state),
                        nodes.chunkRows(),
                        (cluster, party) -> meter.prepare(cluster, party, nodes)));
        Path settings = Files.writeString(folder.resolve("client.yaml"), meter.clientSettings());
        stage = new Stage(folder, settings, parties, meter, new Portfolio(contracts), timeout, fork);
    }

    /** Has all further blocks follow Amsterdam's rules. */
    public void activateAmsterdam() {
        stage = stage.under(Fork.AMSTERDAM);
    }

    /** Returns the parties, and the chain that they follow. */
    public FollowChainBench chain() {
        return stage.parties();
    }

    /** Returns how many bytes a pass scans. */
    public long passBytes() {
        return stage.parties().trieBytes();
    }

    /** Has the parties answer waves of several shapes, unmeasured: real ones have long compiled their code. */
    public void warmUp(GatewayBuild build) throws IOException, InterruptedException {
        new Itinerary(stage, build, Set.of(Journey.PORTFOLIO, Journey.CHECKER), new Costs((_, _) -> {})).withTraffic();
    }

    /** Plays journeys on loopback, other than the session. */
    public void play(GatewayBuild build, Set<Journey> journeys, Costs costs) throws IOException, InterruptedException {
        Itinerary itinerary = new Itinerary(stage, build, journeys, costs);
        itinerary.withTraffic();
        itinerary.onLoopbackOnly();
    }

    /** Plays journeys over a line, other than the session and those whose time the EVM or a clock decides. */
    public void play(GatewayBuild build, Set<Journey> journeys, Line line, Costs costs)
            throws IOException, InterruptedException {
        stage.meter().use(Optional.of(line));
        new Itinerary(stage, build, journeys, costs).withTraffic();
        stage.meter().use(Optional.empty());
    }

    /**
     * Runs a wallet on loopback, faster than in real time: it opens, refreshes once a minute, makes two new calls and
     * estimates a swap. All its balances change each minute.
     *
     * @param unplayed number of further minutes, which are counted with the cost of the last refresh
     */
    public void session(GatewayBuild build, int minutes, int unplayed, Costs costs)
            throws IOException, InterruptedException {
        session(build, minutes, unplayed, _ -> {}, costs);
    }

    /** Runs that wallet, and tells when it comes to each minute's requests, from 1. */
    public void session(GatewayBuild build, int minutes, IntConsumer clock, Costs costs)
            throws IOException, InterruptedException {
        session(build, minutes, 0, clock, costs);
    }

    /** Has a new wallet read enough balances for a wave of the largest shape. */
    public Cost largePortfolio(GatewayBuild build, Costs costs) throws IOException, InterruptedException {
        try (Visit visit = new Visit(stage, build, costs, Tokens.POPULAR)) {
            var _ = visit.readList();
            return visit.ask(stage.portfolio().byMulticall(LARGE));
        }
    }

    private void session(GatewayBuild build, int minutes, int unplayed, IntConsumer clock, Costs costs)
            throws IOException, InterruptedException {
        Portfolio portfolio = stage.portfolio();
        try (Visit visit = new Visit(stage, build, costs, Tokens.POPULAR);
                ViewMeter views = stage.meter().watchViews()) {
            Usage before = stage.meter().usage();
            List<Cost> all = new ArrayList<>(List.of(visit.readList(), visit.ask(portfolio.byMulticall(OF_SESSION))));
            for (int minute = 1; minute <= minutes; minute++) {
                for (int block = 1; block <= BLOCKS_A_MINUTE; block++) {
                    visit.nextBlock(block == BLOCKS_A_MINUTE ? portfolio.change(OF_SESSION) : List.of());
                }
                clock.accept(minute);
                all.add(visit.ask(portfolio.byMulticall(OF_SESSION)));
                costs.add(Journey.REFRESH, all.getLast());
                if (minute == Math.ceilDiv(minutes, 2)) {
                    all.add(visit.ask(portfolio.byToken(UNLISTED)));
                    all.add(visit.ask(portfolio.ofDapp(Journey.QUOTE, stage.fork()), false));
                    all.add(visit.ask(portfolio.ofDapp(Journey.SWAP, stage.fork()), false));
                }
            }
            costs.noteViews(views.bytes());
            Cost last = costs.of(Journey.REFRESH).getLast();
            costs.add(
                    Journey.SESSION,
                    new Cost(
                            all.stream().mapToLong(Cost::nanos).sum() + unplayed * last.nanos(),
                            stage.meter().usage().since(before).plus(unplayed, last.usage()),
                            all.stream().map(Cost::traffic).reduce(Traffic.NONE, Traffic::plus),
                            all.stream().mapToLong(Cost::evmNanos).sum() + unplayed * last.evmNanos(),
                            all.stream().flatMap(one -> one.problem().stream()).findFirst()));
        }
    }

    @Override
    public void close() throws IOException {
        stage.parties().close();
        stage.meter().close();
    }
}
