package org.morphogen.bench.wallet;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.morphogen.bench.follow.FollowChainBench;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.gateway.rpc.Hex;

/** Runs a wallet's journeys through a gateway and two parties of real processes. Every result is checked. Not thread-safe. */
public final class WalletBench implements AutoCloseable {
    /** One leaf in so many is an account, as on mainnet. */
    private static final int LEAVES_PER_ACCOUNT = 5;

    private static final int CHANGED_ACCOUNTS = 100;
    private static final int CHANGED_SLOTS = 200;
    private static final int BLOCKS_A_MINUTE = 5;
    private static final int BATCH = 60;
    /** A wallet is not opened in the moment in which its gateway starts. */
    private static final Duration SETTLING = Duration.ofSeconds(3);

    private final Path folder;
    private final Path settings;
    private final Portfolio portfolio;
    private final Meter meter;
    private final FollowChainBench parties;
    private int gateways;

    /** What the journeys took with one build of the gateway. */
    public static final class Costs {
        private final Path launcher;
        private final Map<Journey, List<Journey.Cost>> all = new EnumMap<>(Journey.class);
        private long peakBytes;

        public Costs(Path launcher) {
            this.launcher = launcher;
        }

        public List<Journey.Cost> of(Journey journey) {
            return all.computeIfAbsent(journey, _ -> new ArrayList<>());
        }

        /** Returns the most memory that a gateway has taken with its EVM. */
        public long peakBytes() {
            return peakBytes;
        }
    }

    /**
     * Starts both parties.
     *
     * @param folder must be new
     * @param kept where the state is kept for later runs
     * @param line between the gateway and both parties; empty for loopback's speed
     */
    public WalletBench(Path folder, Path kept, int leaves, Optional<Line> line)
            throws IOException, InterruptedException {
        this.folder = folder;
        meter = new Meter(line);
        portfolio = new Portfolio(Files.createDirectories(kept).resolve("contracts.json"));
        int accounts = leaves / LEAVES_PER_ACCOUNT;
        parties = new FollowChainBench(
                folder.resolve("cluster"),
                accounts,
                leaves - accounts,
                0,
                1,
                true,
                new FollowChainBench.Additions(
                        portfolio.accounts(), Optional.of(kept.resolve("state-" + leaves)), meter::prepare));
        settings = Files.writeString(folder.resolve("client.yaml"), meter.clientSettings());
    }

    /** Returns how many bytes a pass scans. */
    public long passBytes() {
        return parties.trieBytes();
    }

    /** Runs the journeys under Osaka's rules, with a gateway that has seen nothing. */
    public void journeys(Costs costs) throws IOException, InterruptedException {
        Path own = newFolder();
        try (GatewayProcess gateway = start(costs, own)) {
            nextBlock(gateway);
            costs.of(Journey.FIRST_TIME).add(cost(gateway, portfolio.multicall()));
            note(costs, gateway);
        }
        try (GatewayProcess gateway = start(costs, own)) {
            costs.of(Journey.AFTER_RESTART).add(cost(gateway, portfolio.multicall()));
            var _ = cost(gateway, portfolio.separate(), false);
            nextBlock(gateway);
            costs.of(Journey.SEPARATE).add(cost(gateway, portfolio.separate(), false));
            costs.of(Journey.BATCH)
                    .add(cost(
                            gateway,
                            IntStream.range(0, BATCH).mapToObj(this::storage).toList(),
                            true));
            costs.of(Journey.PROXY).add(cost(gateway, portfolio.proxied()));
            costs.of(Journey.QUOTE).add(cost(gateway, portfolio.quote()));
            costs.of(Journey.BALANCE).add(cost(gateway, balance()));
            note(costs, gateway);
            try (BadRequests _ = new BadRequests(gateway.url())) {
                costs.of(Journey.DISTURBED).add(cost(gateway, balance()));
            }
        }
    }

    /**
     * Runs a wallet faster than in real time: it opens, refreshes once a minute, and makes two new calls. All its balances
     * change each minute.
     *
     * @param withAccessLists whether the blocks are of Amsterdam, and not of Osaka
     * @param unplayed so many further minutes are counted with the cost of the last refresh
     */
    public void session(Costs costs, int minutes, int unplayed, boolean withAccessLists)
            throws IOException, InterruptedException {
        long first = parties.addBlock(CHANGED_ACCOUNTS, CHANGED_SLOTS, List.of(), withAccessLists);
        try (GatewayProcess gateway = start(costs, newFolder())) {
            gateway.awaitBlock(first);
            long bytes = meter.bytes();
            double work = meter.work();
            List<Journey.Cost> all = new ArrayList<>(List.of(cost(gateway, portfolio.multicall())));
            for (int minute = 1; minute <= minutes; minute++) {
                for (int block = 1; block <= BLOCKS_A_MINUTE; block++) {
                    gateway.awaitBlock(parties.addBlock(
                            CHANGED_ACCOUNTS,
                            CHANGED_SLOTS,
                            block == BLOCKS_A_MINUTE ? portfolio.changeBalances() : List.of(),
                            withAccessLists));
                }
                all.add(cost(gateway, portfolio.multicall()));
                costs.of(Journey.REFRESH).add(all.getLast());
                if (minute == Math.ceilDiv(minutes, 2)) {
                    all.add(cost(gateway, portfolio.proxied()));
                    all.add(cost(gateway, portfolio.quote()));
                }
            }
            Journey.Cost last = costs.of(Journey.REFRESH).getLast();
            costs.of(Journey.HALF_HOUR)
                    .add(new Journey.Cost(
                            all.stream().mapToLong(Journey.Cost::nanos).sum() + unplayed * last.nanos(),
                            meter.bytes() - bytes + unplayed * last.bytes(),
                            meter.work() - work + unplayed * last.work(),
                            all.stream().flatMap(one -> one.problem().stream()).findFirst()));
            note(costs, gateway);
        }
    }

    /** Returns a folder that has nothing but the EVM, which takes npm a while to make. */
    private Path newFolder() throws IOException {
        Path before = folder.resolve("gateway-" + gateways);
        Path own = Files.createDirectories(folder.resolve("gateway-" + ++gateways));
        if (Files.exists(before)) {
            try (DirectoryStream<Path> scripts = Files.newDirectoryStream(before, "evm-*.mjs")) {
                for (Path script : scripts) {
                    Files.copy(script, own.resolve(script.getFileName()));
                }
            }
        }
        return own;
    }

    private GatewayProcess start(Costs costs, Path own) throws IOException, InterruptedException {
        GatewayProcess gateway = new GatewayProcess(costs.launcher, settings, own);
        Thread.sleep(SETTLING);
        return gateway;
    }

    private static void note(Costs costs, GatewayProcess gateway) throws IOException {
        costs.peakBytes = Math.max(costs.peakBytes, gateway.peakBytes());
    }

    private void nextBlock(GatewayProcess gateway) throws IOException, InterruptedException {
        gateway.awaitBlock(parties.addBlock(CHANGED_ACCOUNTS, CHANGED_SLOTS, List.of(), false));
    }

    private Portfolio.Ask storage(int contract) {
        SlotChange slot = parties.firstSlot(contract);
        return new Portfolio.Ask(
                "eth_getStorageAt",
                List.of(slot.address().toString(), slot.slot().toString(), "latest"),
                slot.after().orElseThrow().toString());
    }

    private Portfolio.Ask balance() {
        Map.Entry<AccountAddress, BigInteger> account = parties.anyBalance();
        return new Portfolio.Ask(
                "eth_getBalance", List.of(account.getKey().toString(), "latest"), Hex.of(account.getValue()));
    }

    private Journey.Cost cost(GatewayProcess gateway, Portfolio.Ask ask) throws IOException, InterruptedException {
        return cost(gateway, List.of(ask), false);
    }

    private Journey.Cost cost(GatewayProcess gateway, List<Portfolio.Ask> asks, boolean isBatch)
            throws IOException, InterruptedException {
        long bytes = meter.bytes();
        double work = meter.work();
        long begin = System.nanoTime();
        Optional<String> problem = gateway.ask(asks, isBatch);
        long nanos = System.nanoTime() - begin;
        gateway.awaitQuiet();
        return new Journey.Cost(nanos, meter.bytes() - bytes, meter.work() - work, problem);
    }

    @Override
    public void close() throws IOException {
        parties.close();
        meter.close();
    }
}
