package org.morphogen.bench.follow;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.math.BigInteger;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.PartySettings;
import org.morphogen.coordinator.building.BuildReport;
import org.morphogen.coordinator.building.SnapshotBlock;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.BlockPart;
import org.morphogen.protocol.v1.ClusterView;
import org.morphogen.protocol.v1.ClusterViewServiceGrpc;
import org.morphogen.protocol.v1.GetBlockRequest;
import org.morphogen.protocol.v1.GetChangeListRequest;
import org.morphogen.protocol.v1.WatchViewRequest;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/**
 * Measures how long it takes until a new block is a party's head. Runs a party of real processes that follows a
 * generated chain, and a client that watches the party's view.
 */
public final class FollowChainBench implements AutoCloseable {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);
    private static final long HEAD_SECONDS = 300;
    private static final int MAX_PAUSE_MILLIS = 1000;
    private static final String SNAPSHOT = "made";

    /** The system counts processor time in steps of 10 ms, so it is read after several blocks. */
    private static final int SERIES_BLOCKS = 3;
    /** More than the tables take for an account or a slot. */
    private static final long BYTES_PER_LEAF = 100;

    private final GeneratedChain chain;
    private final Map<AccountAddress, RealAccount> real;
    private final SimulatedEthereumNode ethereum;
    private final LocalCluster cluster;
    private final List<LocalParty> parties;
    private final Manifest manifest;
    private final long trieBytes;
    private final String size;
    private final PartyFootprint footprint;
    private final ManagedChannel view;
    private final BlockingQueue<Long> heads = new LinkedBlockingQueue<>();
    private final SplittableRandom random = new SplittableRandom(2);
    private final HttpClient http = HttpClient.newHttpClient();

    /**
     * Starts the party, or both, with a snapshot of a whole state.
     *
     * @param folder must be new
     * @param accounts number of accounts
     * @param slots number of storage slots, distributed among contracts as on mainnet
     * @param prepared number of further contracts for {@link #preparedBlocks}
     * @param nodes number of shard nodes of each party
     * @param questions whether to start both parties, so that a client can ask them
     */
    public FollowChainBench(Path folder, int accounts, int slots, int prepared, int nodes, boolean questions)
            throws IOException, InterruptedException {
        this(
                folder,
                accounts,
                slots,
                prepared,
                nodes,
                questions,
                new Additions(List.of(), Optional.empty(), (_, _) -> {}));
    }

    /**
     * What a benchmark adds to the usual parties.
     *
     * @param accounts further accounts of the state
     * @param snapshot where the snapshot is kept for later runs with the same state
     * @param chunkRows the size of the snapshot's chunks, if they are not to be the largest
     */
    public record Additions(
            List<RealAccount> accounts, Optional<Path> snapshot, OptionalInt chunkRows, Preparation preparation) {

        public Additions(List<RealAccount> accounts, Optional<Path> snapshot, Preparation preparation) {
            this(accounts, snapshot, OptionalInt.empty(), preparation);
        }
    }

    /** May change a party's settings before it starts. */
    public interface Preparation {
        void prepare(LocalCluster cluster, LocalParty party) throws IOException;
    }

    public FollowChainBench(
            Path folder, int accounts, int slots, int prepared, int nodes, boolean questions, Additions more)
            throws IOException, InterruptedException {
        GeneratedState state = GeneratedState.of(accounts, slots, prepared);
        long leaves = accounts
                + IntStream.range(0, state.contracts()).mapToLong(state::slots).sum()
                + more.accounts().stream().mapToLong(RealAccount::leafCount).sum();
        ByteSize memory = new ByteSize((256L << 20) + BYTES_PER_LEAF * leaves / nodes);
        cluster = new LocalCluster(new ClusterPlan(ClusterPlan.ownLauncher(), folder, nodes, 1, memory));
        parties = questions ? List.of(cluster.party(0), cluster.party(1)) : List.of(cluster.party(0));
        Path export = folder.resolve("state");
        Path kept = more.snapshot().orElse(cluster.party(0).snapshots().resolve(SNAPSHOT));
        boolean isKept = Files.exists(kept);
        if (!isKept) {
            state.write(Files.newOutputStream(export), more.accounts());
        }
        long begin = System.nanoTime();
        SnapshotDirectory snapshot = isKept ? SnapshotDirectory.open(kept) : build(export, kept, more.chunkRows());
        long built = System.nanoTime();
        Files.deleteIfExists(export);
        real = Maps.uniqueIndex(more.accounts(), RealAccount::address);
        chain = new GeneratedChain(state, snapshot);
        ethereum = new SimulatedEthereumNode(chain.first());
        for (LocalParty party : parties) {
            link(snapshot, party.snapshots().resolve(SNAPSHOT));
            more.preparation().prepare(cluster, party);
            publish(party, nodes);
        }
        long tableBytes = snapshot.manifest().tables().stream()
                .mapToLong(FollowChainBench::bytes)
                .sum();
        manifest = snapshot.manifest();
        trieBytes = tableBytes - bytes(snapshot.manifest().table("code").orElseThrow());
        size = String.format(
                Locale.ROOT,
                "%.1f M leaves: built in %.1f s, %.1f bytes per leaf, published in %.1f s",
                leaves / 1e6,
                (built - begin) / 1e9,
                (double) tableBytes / leaves,
                (System.nanoTime() - built) / 1e9);
        footprint = new PartyFootprint(cluster.party(0), nodes);
        view = GrpcChannels.channel(cluster.party(0).coordinator(), TlsSettings.NONE, Thread::startVirtualThread);
        ClusterViewServiceGrpc.newStub(view).watch(WatchViewRequest.getDefaultInstance(), new Heads());
        awaitHead(1);
    }

    private static SnapshotDirectory build(Path state, Path into, OptionalInt chunkRows) throws IOException {
        BuildReport built = SnapshotBuilder.build(
                new SnapshotPlan(
                        new SnapshotBlock.WithRootOfState(1, Bytes32.ZERO),
                        Optional.of(new StatePlan(TableInput.file(state), Optional.empty(), Optional.empty(), false)),
                        List.of(),
                        Optional.empty(),
                        LoadFactor.DEFAULT,
                        chunkRows,
                        Manifest.DEFAULT_RENEW_BLOCKS),
                into,
                BuildListener.SILENT);
        return built.snapshot();
    }

    private static long bytes(TableManifest table) {
        return table.ways() * table.geometry().rowsPerWay() * table.rowBytes();
    }

    /** Hard-links the snapshot into the party's directory, unless it is there already. */
    public static void link(SnapshotDirectory snapshot, Path into) throws IOException {
        Path from = snapshot.folder();
        if (Files.exists(into)) {
            return;
        }
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = into.resolve(from.relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.createLink(target, file);
                }
            }
        }
    }

    private void publish(LocalParty party, int nodes) throws IOException {
        // Probes would count as the wallet's queries, and blocks come only when the benchmark makes them.
        Files.writeString(
                party.coordinatorSettings(),
                "ethereumNode: " + ethereum.url() + "\nprobe: {parties: none}\nmaxBlockAge: 0\n",
                StandardOpenOption.APPEND);
        party.start();
        try (PartyAdminClient admin = new PartyAdminClient(party)) {
            admin.awaitNodes(nodes, READY_TIMEOUT);
            admin.publish(SNAPSHOT, progress -> {});
            admin.awaitAllReplicasReady(READY_TIMEOUT);
        }
    }

    public LocalCluster cluster() {
        return cluster;
    }

    /** Returns how large the state is, and how long it took to build and publish it. */
    public String size() {
        return size;
    }

    /** Returns the bytes of a block in {@link #blocksToHead}, and the most memory that the first party's processes took. */
    public String footprint() throws IOException {
        return footprint.text();
    }

    /**
     * Adds blocks to the chain. After each one a client asks both parties for accounts, slots and code, and the answers
     * must be right. Returns the times of the questions by their kind, in milliseconds.
     */
    public Map<String, List<Double>> questions(int accounts, int slots, int blocks) throws InterruptedException {
        Map<String, List<Double>> millis = new LinkedHashMap<>();
        try (StateReads questions = new StateReads(chain, clientSettings())) {
            for (int block = 0; block < blocks; block++) {
                ethereum.publish(chain.next(accounts, slots));
                questions.ask();
            }
            for (StateReads.Kind kind : StateReads.Kind.values()) {
                millis.put(kind.text(), questions.millis(kind));
            }
        }
        return millis;
    }

    /**
     * Has the party build its next generation from its own tables and serve it, while blocks come. Returns how long each
     * step took.
     */
    public String renewal(int accounts, int slots) throws InterruptedException {
        try (PartyAdminClient admin = new PartyAdminClient(cluster.party(0))) {
            long head = admin.status().getView().getServing().getHead().getBlockNumber();
            return new RenewalTimes(admin, head + 1, () -> ethereum.publish(chain.next(accounts, slots))).toString();
        }
    }

    private ClientSettings clientSettings() {
        return ClientSettings.of(
                PartySettings.onLoopback(List.of(cluster.party(0).coordinator())),
                PartySettings.onLoopback(List.of(cluster.party(1).coordinator())));
    }

    /** Returns how many bytes the tables of accounts and slots have at both parties together. */
    public long trieBytes() {
        return parties.size() * trieBytes;
    }

    /** Adds a block of Osaka, or of Amsterdam, that also writes to these slots of real accounts. Returns its number. */
    public long addBlock(int accounts, int slots, List<SlotChange> more, boolean withAccessList) {
        Map<RealAccount, List<SlotChange>> writes = more.stream()
                .collect(Collectors.groupingBy(
                        one -> Objects.requireNonNull(real.get(one.address())),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return ethereum.publish(chain.next(accounts, slots, writes, withAccessList));
    }

    /** Adds a block with nothing but these changes, and returns its number. */
    public long addBlock(List<AccountUpdate> updates, boolean withAccessList) {
        return ethereum.publish(chain.next(updates, withAccessList));
    }

    /** Returns a table's size at one party. */
    public long tableBytes(String name) {
        return bytes(manifest.table(name).orElseThrow());
    }

    /** Returns the first slot of a made contract, with the word that it has now. */
    public SlotChange firstSlot(int contract) {
        return new SlotChange(
                GeneratedState.address(contract),
                GeneratedState.slot(0),
                Optional.of(chain.word(new GeneratedChain.Slot(contract, 0))));
    }

    /** Returns the address and balance of some made account. */
    public Map.Entry<AccountAddress, BigInteger> anyBalance() {
        int account = chain.anyAccount(false);
        return Map.entry(GeneratedState.address(account), chain.account(account).balance());
    }

    /** Returns web pages that ask both parties. */
    public BrowserReads pageQuestions() {
        return new BrowserReads(chain, parties.stream().map(LocalParty::web).toList());
    }

    /**
     * Adds blocks to the generated chain, and measures the time until each one is the party's head. The next block
     * follows some time after the previous one became the head.
     *
     * @param accounts number of accounts that each block changes
     * @param slots number of storage slots that each block changes
     * @return as the baseline, the time to fetch the same block from the execution client without any processing
     */
    public Iterations blocksToHead(int accounts, int slots, int warmUps, int rounds) throws Exception {
        List<Long> fetchNanos = new ArrayList<>();
        List<Long> headNanos = new ArrayList<>();
        for (int round = -warmUps; round < rounds; round++) {
            GeneratedChain.Block block = chain.next(accounts, slots);
            // Pauses for a random time, so that blocks arrive at any time between two polls of the execution client.
            Thread.sleep(random.nextInt(MAX_PAUSE_MILLIS));
            long begin = System.nanoTime();
            awaitHead(ethereum.publish(block));
            long head = System.nanoTime();
            fetch();
            if (round >= 0) {
                headNanos.add(head - begin);
                fetchNanos.add(System.nanoTime() - head);
            }
            footprint.blockTaken();
        }
        return new Iterations(fetchNanos, headNanos);
    }

    /**
     * What a coordinator spends on blocks for wallets.
     *
     * @param processorTime for one block; the baseline has no list made, and nothing fetched
     * @param listBytes as sent, like {@code blockBytes}
     */
    public record WalletCost(Iterations processorTime, long listBytes, long blockBytes) {}

    /**
     * Measures the coordinator's processor time for blocks whose change list, body and receipts a client fetches. The baseline is
     * blocks of Amsterdam, for which no list is made; the party must have {@code accessLists: false}, so that both are traced.
     */
    public WalletCost walletCost(int accounts, int slots, int warmUps, int rounds) throws InterruptedException {
        ProcessHandle coordinator = cluster.party(0).processes().stream()
                .filter(process -> process.name().endsWith("coordinator"))
                .flatMap(process -> ProcessHandle.of(process.pid()).stream())
                .findFirst()
                .orElseThrow();
        List<Long> without = new ArrayList<>();
        List<Long> with = new ArrayList<>();
        long listBytes = 0;
        long blockBytes = 0;
        for (int series = -2 * warmUps; series < 2 * rounds; series++) {
            // The order alternates, since the compiler makes later blocks cheaper.
            boolean forWallets = Math.floorMod(series + 1, 4) >= 2;
            List<GeneratedChain.Block> blocks = Stream.generate(
                            () -> chain.next(accounts, slots, Map.of(), !forWallets))
                    .limit(SERIES_BLOCKS)
                    .toList();
            blocks.forEach(ethereum::supply);
            Duration before = coordinator.info().totalCpuDuration().orElseThrow();
            for (GeneratedChain.Block block : blocks) {
                awaitHead(ethereum.publish(block));
                if (forWallets) {
                    var stub = ClusterViewServiceGrpc.newBlockingStub(view);
                    ByteString hash = ByteString.copyFrom(block.info().hash().bytes());
                    listBytes = received(stub.getChangeList(
                            GetChangeListRequest.newBuilder().setBlockHash(hash).build()));
                    blockBytes = received(stub.getBlock(GetBlockRequest.newBuilder()
                            .setBlockNumber(block.info().number())
                            .setBlockHash(hash)
                            .build()));
                }
            }
            Duration spent = coordinator.info().totalCpuDuration().orElseThrow().minus(before);
            if (series >= 0) {
                (forWallets ? with : without).add(spent.toNanos() / SERIES_BLOCKS);
            }
        }
        return new WalletCost(new Iterations(without, with), listBytes, blockBytes);
    }

    private static long received(Iterator<BlockPart> parts) {
        long bytes = 0;
        while (parts.hasNext()) {
            bytes += parts.next().getData().size();
        }
        if (bytes == 0) {
            throw new IllegalStateException("the coordinator lacks a list or a block");
        }
        return bytes;
    }

    /** Adds a block that joins the groups of all prepared contracts, and one that splits them. Returns what they took. */
    public String preparedBlocks() throws IOException, InterruptedException {
        StringJoiner text = new StringJoiner("; ");
        for (boolean split : new boolean[] {false, true}) {
            GeneratedChain.Block block = chain.nextOfPrepared(split);
            long begin = System.nanoTime();
            awaitHead(ethereum.publish(block));
            text.add(String.format(
                    Locale.ROOT,
                    "%s the adversarial groups: %.1f s, %.0f MB",
                    split ? "splitting" : "joining",
                    (System.nanoTime() - begin) / 1e9,
                    footprint.blockTaken() / 1e6));
        }
        return text.toString();
    }

    private void fetch() throws IOException, InterruptedException {
        for (String request : ethereum.requests()) {
            http.send(
                    HttpRequest.newBuilder(ethereum.url())
                            .POST(HttpRequest.BodyPublishers.ofString(request))
                            .build(),
                    HttpResponse.BodyHandlers.ofByteArray());
        }
    }

    /** Waits until a block that was just added is party 0's head. */
    public void awaitHead(long number) throws InterruptedException {
        while (true) {
            Long head = heads.poll(HEAD_SECONDS, TimeUnit.SECONDS);
            if (head == null) {
                throw new IllegalStateException("block " + number + " did not become the head");
            }
            if (head == number) {
                return;
            }
        }
    }

    @Override
    public void close() {
        view.shutdownNow();
        cluster.close();
        ethereum.close();
        chain.close();
    }

    private final class Heads implements StreamObserver<ClusterView> {
        @Override
        public void onNext(ClusterView seen) {
            heads.add(seen.getServing().getHead().getBlockNumber());
        }

        @Override
        public void onError(Throwable failed) {
            // Does nothing: no further head arrives, so awaitHead fails after its timeout.
        }

        @Override
        public void onCompleted() {
            // Does nothing: no further head arrives, so awaitHead fails after its timeout.
        }
    }
}
