package org.morphogen.deploy.demo;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.deploy.demo.DemoReport.ChainLine;
import org.morphogen.deploy.demo.DemoReport.ChangedAccount;
import org.morphogen.deploy.demo.DemoReport.LookupLine;
import org.morphogen.deploy.demo.DemoReport.ProcessLine;
import org.morphogen.deploy.demo.DemoReport.TokenBalance;
import org.morphogen.deploy.ethereum.GenesisFileWriter;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.settings.SettingsFile;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.transport.Endpoint;
import org.morphogen.trie.AccountLeaf;

/**
 * Runs the demo: starts two parties, publishes a snapshot of Ethereum's genesis state at both, and looks accounts up.
 * Closing it ends all processes.
 */
final class Demo implements AutoCloseable {
    private static final String SNAPSHOT = "genesis";

    /** Number of rows in each chunk. It is small, so that even this small table is spread over all nodes. */
    private static final int CHUNK_ROWS = 128;

    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

    private final ClusterPlan plan;
    private final DemoPrinter story;
    private final ChainChoice choice;
    private final LocalCluster cluster;

    /** The real shards of both parties, each on one node. */
    private final List<Shard> shards = new ArrayList<>();

    private @Nullable DemoChain openChain;
    private Optional<DemoEndpoint> endpoint = Optional.empty();
    private Optional<LyingParty> liar = Optional.empty();
    private Optional<DemoPage> page = Optional.empty();
    private boolean closed;

    Demo(ClusterPlan plan, ChainChoice choice, DemoPrinter story) {
        this.plan = plan;
        this.choice = choice;
        this.story = story;
        this.cluster = new LocalCluster(plan);
    }

    LocalCluster cluster() {
        return cluster;
    }

    List<String> coordinators() {
        return List.of(
                cluster.party(0).coordinator().toString(),
                cluster.party(1).coordinator().toString());
    }

    /** Returns the URLs at which the TypeScript client reaches party 0 and party 1. */
    List<String> webUrls() {
        return List.of(webUrl(cluster.party(0).web()), webUrl(cluster.party(1).web()));
    }

    DemoReport run() {
        long startNanos = System.nanoTime();
        story.printTitle();
        cluster.launchAllButCoordinators();
        story.printProgress("Starting two parties and a test chain");
        ChainChoice.Chosen chosen = closeAtEnd(choice.open(plan.folder(), cluster::freeEndpoint));
        DemoChain chain = chosen.chain();
        story.printProgress("Building each party's snapshot");
        follow(chain);
        cluster.launchCoordinators();
        List<SnapshotDirectory> snapshots = List.of(build(cluster.party(0), chain), build(cluster.party(1), chain));
        List<String> digests =
                snapshots.stream().map(snapshot -> snapshot.digest().hex()).toList();
        Manifest manifest = snapshots.getFirst().manifest();
        story.printData(manifest, digests, chain.genesis().isPresent());
        cluster.awaitNodes();
        story.printProgress("Loading the snapshots into the nodes");
        publish(cluster.party(0));
        publish(cluster.party(1));
        List<ProcessLine> processes = cluster.processes().stream()
                .map(process -> new ProcessLine(process.name(), process.pid()))
                .toList();
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        story.printClusters(manifest, processes, plan.nodesPerParty(), seconds);
        story.printChain(chosen);
        chain.begin();
        ConcurrentLinkedQueue<ReceivedMessage> seen = new ConcurrentLinkedQueue<>();
        try (MorphogenClient client = connect(chain, seen)) {
            List<LookupLine> lookups = ask(client, chain.base().number(), seen);
            story.printNewBlocksTitle();
            NewBlockLookups sequel = new NewBlockLookups(client, chain, story);
            List<ChangedAccount> changed = new ArrayList<>(sequel.lookUpWhileBlocksArrive());
            changed.addAll(sequel.lookUpAtBlocks());
            List<TokenBalance> tokens = sequel.lookUpTokens();
            story.printLookupCount(sequel.lookups());
            boolean lieNoticed = isLieNoticed(chain);
            story.printLie(lieNoticed);
            keepGoing(chain);
            DemoReport report = new DemoReport(
                    MainnetGenesis.ACCOUNTS,
                    manifest.block().stateRoot().toString(),
                    digests,
                    processes,
                    new ChainLine(chain.description(), chosen.why(), chain.node()),
                    lookups,
                    haveSameShape(lookups),
                    changed,
                    tokens,
                    lieNoticed);
            story.printSummary(report);
            return report;
        }
    }

    /** Returns the account that a wallet can send from, if the chain has one. */
    synchronized Optional<DemoWallet> wallet() {
        return Optional.ofNullable(openChain).flatMap(DemoChain::wallet);
    }

    /** Starts a gateway for wallets after the demo has run. The demo closes it. */
    synchronized DemoEndpoint openEndpoint() throws InterruptedException {
        DemoChain chain = Optional.ofNullable(openChain).orElseThrow();
        ClientSettings settings = SettingsFile.load(cluster.clientSettings(), ClientSettings.class);
        DemoEndpoint opened = new DemoEndpoint(settings, chain, plan, cluster.freeEndpoint());
        endpoint = Optional.of(opened);
        return opened;
    }

    /**
     * Serves the page for browsers after the demo has run, and returns its address. Fails with UNAVAILABLE if it cannot be made
     * here.
     */
    synchronized URI openPage() {
        DemoChain chain = Optional.ofNullable(openChain).orElseThrow();
        LyingParty lying = new LyingParty(1, cluster.party(1).coordinator(), cluster::freeEndpoint);
        liar = Optional.of(lying);
        DemoToken token = chain.token();
        DemoPage opened = new DemoPage(
                PageFiles.find(plan.launcher(), plan.folder().resolve("page")),
                cluster.freeEndpoint(),
                new DemoPage.Questions(
                        webUrls().stream().map(List::of).toList(),
                        List.of(webUrl(lying.web())),
                        DemoAccount.ALL.stream()
                                .map(account -> new DemoPage.Named(account.description(), account.address()))
                                .toList(),
                        new DemoPage.Token(
                                token.contract(), token.holder(), token.slot().toString(), token.decimals())),
                chain);
        page = Optional.of(opened);
        return opened.url();
    }

    private static String webUrl(Endpoint coordinator) {
        return "http://" + coordinator;
    }

    /**
     * Remembers the chain, so that {@link #close} closes it. Closes the chain at once if the demo was closed meanwhile.
     */
    private synchronized ChainChoice.Chosen closeAtEnd(ChainChoice.Chosen chosen) {
        openChain = chosen.chain();
        if (closed) {
            chosen.chain().close();
            throw FailureReason.UNAVAILABLE.because("The demo was stopped.");
        }
        return chosen;
    }

    /** Adds the chain to the settings of both coordinators, so that both parties follow it, and names the other party. */
    private void follow(DemoChain chain) {
        for (int party = 0; party < 2; party++) {
            String other = "otherParty:\n  coordinators: [\""
                    + cluster.party(1 - party).coordinator() + "\"]\n";
            append(cluster.party(party).coordinatorSettings(), chain.setting() + "\n" + other);
        }
    }

    /** Has the chain make blocks by itself, or else has the user's clients accept its last block at any age. */
    private void keepGoing(DemoChain chain) {
        chain.keepGoing()
                .ifPresentOrElse(
                        interval ->
                                story.printBlockInterval(interval, chain.node().orElseThrow()),
                        () -> append(cluster.clientSettings(), "maxAge: 0s\n"));
    }

    private static void append(Path settings, String lines) {
        try {
            Files.writeString(settings, lines, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("Cannot write " + settings + ".")
                    .causedBy(e);
        }
    }

    /** Builds the party's snapshot from a genesis file, as its operator would. */
    private SnapshotDirectory build(LocalParty party, DemoChain chain) {
        return SnapshotBuilder.build(
                        MainnetGenesis.statePlan(
                                chain.base(), chain.genesis().orElseGet(this::genesis), OptionalInt.of(CHUNK_ROWS)),
                        party.snapshots().resolve(SNAPSHOT),
                        BuildListener.SILENT)
                .snapshot();
    }

    private Path genesis() {
        Path file = plan.folder().resolve("genesis.json");
        try {
            if (!Files.exists(file)) {
                GenesisFileWriter.write(file);
            }
            return file;
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("Cannot write " + file + ".")
                    .causedBy(e);
        }
    }

    private void publish(LocalParty party) {
        try (PartyAdminClient admin = new PartyAdminClient(party)) {
            admin.publish(SNAPSHOT, progress -> {});
            admin.awaitAllReplicasReady(READY_TIMEOUT);
            shards.addAll(admin.status().getView().getServing().getShardsList());
        }
    }

    /** On a slow machine, one party may be many blocks behind while the story is told. */
    private ClientSettings ofAnyAge() {
        return SettingsFile.load(cluster.clientSettings(), ClientSettings.class).withMaxAge(Duration.ZERO);
    }

    private MorphogenClient connect(DemoChain chain, ConcurrentLinkedQueue<ReceivedMessage> seen) {
        return MorphogenClient.connect(
                ofAnyAge(),
                chain.headers(),
                (party, node, request) ->
                        seen.add(ReceivedMessage.of(party, cluster.party(party).nodeAt(node), request)));
    }

    /** Looks accounts up in the genesis state, while the parties apply the blocks after it. */
    private List<LookupLine> ask(MorphogenClient client, long base, ConcurrentLinkedQueue<ReceivedMessage> seen) {
        List<LookupLine> lines = new ArrayList<>();
        for (DemoAccount question : DemoAccount.ALL) {
            seen.clear();
            long startNanos = System.nanoTime();
            ProvenAccount lookup = client.atBlock(base).account(Address.parse(question.address()));
            double millis = (System.nanoTime() - startNanos) / (double) TimeUnit.MILLISECONDS.toNanos(1);
            LookupLine line = line(
                    question,
                    lookup,
                    millis,
                    seen.stream().sorted(ReceivedMessage.ORDER).toList());
            story.printLookup(line);
            lines.add(line);
        }
        return lines;
    }

    private LookupLine line(DemoAccount question, ProvenAccount lookup, double millis, List<ReceivedMessage> seen) {
        Optional<BigInteger> balance = lookup.leaf().map(AccountLeaf::balance);
        return new LookupLine(
                question.address(),
                question.description(),
                balance.map(BigInteger::toString),
                lookup.leaf().map(leaf -> Long.toString(leaf.nonce())),
                lookup.asOf().block().number(),
                balance.equals(question.balance()),
                millis,
                seen,
                scannedChunks(seen));
    }

    private Map<String, Integer> scannedChunks(List<ReceivedMessage> seen) {
        Set<String> tables = seen.stream().map(ReceivedMessage::table).collect(Collectors.toSet());
        Map<String, Integer> chunks = new TreeMap<>();
        shards.forEach(shard -> shard.getChunksList().stream()
                .filter(way -> tables.contains(way.getTable()))
                .flatMap(way -> way.getRangesList().stream())
                .forEach(range -> chunks.merge(shard.getReplicas(0).getNodeId(), range.getCount(), Integer::sum)));
        return chunks;
    }

    private boolean isLieNoticed(DemoChain chain) {
        return LyingParty.isCaught(
                cluster,
                ofAnyAge(),
                chain.headers(),
                client ->
                        client.account(Address.parse(DemoAccount.ALL.getFirst().address())));
    }

    private static boolean haveSameShape(List<LookupLine> lookups) {
        return lookups.stream()
                        .map(line ->
                                line.seen().stream().map(ReceivedMessage::shape).toList())
                        .distinct()
                        .count()
                == 1;
    }

    @Override
    public void close() {
        choice.close();
        Optional<DemoChain> chain;
        synchronized (this) {
            closed = true;
            chain = Optional.ofNullable(openChain);
            endpoint.ifPresent(DemoEndpoint::close);
            endpoint = Optional.empty();
            page.ifPresent(DemoPage::close);
            liar.ifPresent(LyingParty::close);
        }
        chain.ifPresent(DemoChain::close);
        cluster.close();
    }
}
