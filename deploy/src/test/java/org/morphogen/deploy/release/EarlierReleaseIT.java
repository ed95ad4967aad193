package org.morphogen.deploy.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.morphogen.client.BlockLookups;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.coordinator.admin.cli.admin.AdminCommand;
import org.morphogen.coordinator.building.SnapshotBlock;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.Kill;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.deploy.cluster.PartyParts;
import org.morphogen.fixture.FolderArchive;
import org.morphogen.fixture.Tier;
import org.morphogen.party.process.ChildProcess;
import org.morphogen.protocol.v1.BlockArchiveServiceGrpc;
import org.morphogen.protocol.v1.FetchBlockRequest;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.runtime.disk.WorkFolder;
import org.morphogen.settings.ByteSize;
import org.morphogen.settings.SettingsFile;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.Manifest;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;
import picocli.CommandLine;

/**
 * Two parties of each earlier release were stopped in the middle of their work. This version goes on with their files and
 * their records in ZooKeeper, and gives the clients of that release the same answers.
 */
class EarlierReleaseIT {
    private static final int SAVED_BLOCK = 3;
    private static final int BLOCKS_BEFORE = 5;
    private static final int BLOCKS = 8;
    /** So short that nodes write their chunks anew, and yet has the last block that was recorded. */
    private static final String WINDOW = "windowEpochs: 4\n";

    private static final String QUERIES = "queries";
    private static final String ARCHIVED_BLOCKS = "archived-blocks";
    private static final String BACKUP = "party-1-block-" + BLOCKS_BEFORE;

    @TempDir
    private Path folder;

    private final SmallChain chain = new SmallChain(BLOCKS);

    @Test
    void goesOnWhereTheFirstReleaseStopped() throws Exception {
        unzip("0.2.0");
        try (LocalCluster cluster = start(chain.lines(), "")) {
            requireSameAnswers(cluster);
            requireNewestState(cluster);
        }
    }

    /** The short form leaves out those whose kinds of files the others also have. */
    static List<String> releases() {
        return Tier.IS_LONG
                ? List.of("0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0")
                : List.of("0.3.0", "0.5.0", "0.8.0");
    }

    @ParameterizedTest
    @MethodSource("releases")
    @Tag("sized")
    void goesOnWithArchivesSavedEpochsBackupsAndRounds(String release) throws Exception {
        unzip(release);
        boolean hasChangeLists = !List.of("0.3.0", "0.4.0").contains(release);
        Optional<RecordedChangeList> changeList = hasChangeLists
                ? Optional.of(RecordedChangeList.read(
                        folder.resolve("party-0/snapshots"), chain.blocks().get(BLOCKS_BEFORE)))
                : Optional.empty();
        // Only the release's archives have the earlier blocks.
        List<String> later = chain.lines().subList(BLOCKS_BEFORE, BLOCKS);
        try (PrunedExecutionClient ethereum = new PrunedExecutionClient(chain.blocks(), BLOCKS);
                LocalCluster cluster = start(later, settings(ethereum))) {
            requireSameAnswers(cluster);
            assertThat(archivedBlocks(cluster.party(0))).isEqualTo(Files.readString(folder.resolve(ARCHIVED_BLOCKS)));
            requireNewestState(cluster);
            changeList.ifPresent(stored -> stored.requireServedBy(cluster.party(0)));
            try (MorphogenClient client = connect(cluster)) {
                RecordedRounds.requireReadable(client);
            }

            try (PartyParts _ = withoutNodeDataAndRecords(cluster.party(0));
                    PartyParts _ = withoutNodeDataAndRecords(cluster.party(1))) {
                cluster.awaitNodes();
                admin(cluster.party(0), "publish", "saved");
                admin(cluster.party(1), "restore", BACKUP);
                awaitHead(cluster.party(0), BLOCKS);
                awaitHead(cluster.party(1), BLOCKS);
                requireNewestState(cluster);
                // Party 0 has applied that block again, so this version has made the change list.
                changeList.ifPresent(stored -> stored.requireServedBy(cluster.party(0)));
            }
        }
    }

    private void unzip(String release) throws IOException {
        try (InputStream archive =
                Objects.requireNonNull(EarlierReleaseIT.class.getResourceAsStream("/releases/" + release + ".zip"))) {
            FolderArchive.read(archive, folder);
        }
    }

    private void requireSameAnswers(LocalCluster cluster) throws Exception {
        for (int party = 0; party < 2; party++) {
            awaitHead(cluster.party(party), BLOCKS);
            RecordedQueries then = RecordedQueries.read(folder.resolve(QUERIES + party));
            assertThat(then.answers()).isNotEmpty().allMatch(answer -> answer.hasRows());
            assertThat(RecordedQueries.ask(cluster.party(party).node(0), then.requests())
                            .answers())
                    .isEqualTo(then.answers());
        }
    }

    private void requireNewestState(LocalCluster cluster) {
        try (MorphogenClient client = connect(cluster)) {
            BlockLookups newest = client.atBlock(BLOCKS);
            assertThat(balances(newest)).isEqualTo(chain.balances());
            assertThat(newest.storage(Address.parse(SmallChain.CONTRACT), List.of(SmallChain.SLOT))
                            .slots()
                            .getFirst()
                            .value())
                    .isEqualTo(chain.word());
        }
    }

    /** Returns the recorded blocks as a coordinator sends them to the other party, a line each. */
    private String archivedBlocks(LocalParty party) throws IOException {
        ManagedChannel channel = GrpcChannels.channel(party.coordinator(), TlsSettings.NONE, Runnable::run);
        try {
            StringBuilder lines = new StringBuilder();
            for (BlockInfo parent : chain.blocks().subList(0, BLOCKS_BEFORE)) {
                ByteArrayOutputStream compressed = new ByteArrayOutputStream();
                BlockArchiveServiceGrpc.newBlockingStub(channel)
                        .fetch(FetchBlockRequest.newBuilder()
                                .setParentNumber(parent.number())
                                .setParentHash(ByteString.copyFrom(parent.hash().bytes()))
                                .build())
                        .forEachRemaining(
                                part -> compressed.writeBytes(part.getData().toByteArray()));
                try (InputStream line = new GZIPInputStream(new ByteArrayInputStream(compressed.toByteArray()))) {
                    lines.append(new String(line.readAllBytes(), StandardCharsets.UTF_8));
                }
            }
            return lines.toString();
        } finally {
            channel.shutdownNow();
        }
    }

    private static PartyParts withoutNodeDataAndRecords(LocalParty party) throws IOException {
        party.processes().forEach(ChildProcess::kill);
        WorkFolder.remove(party.nodeData(0));
        WorkFolder.remove(party.zooKeeperData());
        return PartyParts.start(party, 1);
    }

    private static void admin(LocalParty party, String... command) {
        String[] arguments = Stream.concat(Stream.of("--coordinator=" + party.coordinator()), Stream.of(command))
                .toArray(String[]::new);
        assertThat(new CommandLine(new AdminCommand()).execute(arguments)).isZero();
    }

    private Map<String, BigInteger> balances(BlockLookups block) {
        List<String> addresses = List.copyOf(chain.balances().keySet());
        List<ProvenAccount> accounts = block.accounts(addresses.stream()
                .map(address -> new AccountSlots(Address.parse(address), List.of()))
                .toList());
        Map<String, BigInteger> balances = new HashMap<>();
        for (int i = 0; i < addresses.size(); i++) {
            balances.put(addresses.get(i), accounts.get(i).balance());
        }
        return balances;
    }

    /** Records this version's files, records and messages. CONTRIBUTING.md says when. */
    @Test
    @EnabledIfSystemProperty(named = "record.release", matches = ".+")
    @Tag("record")
    void record() throws Exception {
        Path genesis = Files.writeString(folder.resolve("genesis.json"), chain.genesis());
        SnapshotPlan plan = SnapshotPlan.ofState(
                new SnapshotBlock.Given(chain.first()),
                new StatePlan(TableInput.file(genesis), Optional.empty(), Optional.empty(), true));
        List<Queue<QueryRequest>> sent = List.of(new ConcurrentLinkedQueue<>(), new ConcurrentLinkedQueue<>());
        Files.createDirectory(folder.resolve("backups"));
        for (int party = 0; party < 2; party++) {
            // The archive takes blocks from such a file as it would from traces.
            Files.write(Files.createDirectories(archive(party)).resolve("given.jsonl"), chain.lines());
        }
        try (PrunedExecutionClient ethereum = new PrunedExecutionClient(chain.blocks(), 0);
                LocalCluster cluster = start(List.of(), settings(ethereum) + "  every: 1s\n  keep: 1\n")) {
            for (int party = 0; party < 2; party++) {
                SnapshotBuilder.build(plan, cluster.party(party).snapshots().resolve("first"), BuildListener.SILENT);
                admin(cluster.party(party), "publish", "first");
            }
            ethereum.advanceTo(BLOCKS_BEFORE);
            awaitHead(cluster.party(0), BLOCKS_BEFORE);
            awaitHead(cluster.party(1), BLOCKS_BEFORE);
            admin(cluster.party(0), "save", "saved", "--block=" + SAVED_BLOCK);
            await("a backup").until(() -> Files.exists(folder.resolve("backups/" + BACKUP + "/" + Manifest.FILE)));
            for (int party = 0; party < 2; party++) {
                Path archive = archive(party);
                await("the archive").ignoreExceptions().until(() -> blocksIn(archive) == BLOCKS_BEFORE);
            }
            Files.writeString(folder.resolve(ARCHIVED_BLOCKS), archivedBlocks(cluster.party(0)));
            try (MorphogenClient client = MorphogenClient.connect(
                    SettingsFile.load(cluster.clientSettings(), ClientSettings.class),
                    chain::stateRoot,
                    (party, node, request) -> sent.get(party).add(request))) {
                client.storage(Address.parse(SmallChain.CONTRACT), List.of(SmallChain.SLOT));
            }
            try (MorphogenClient client = connect(cluster)) {
                RecordedRounds.publish(client);
            }
            for (int party = 0; party < 2; party++) {
                RecordedQueries.ask(cluster.party(party).node(0), new ArrayList<>(sent.get(party)))
                        .write(folder.resolve(QUERIES + party));
                Kill.coordinator(cluster.party(party));
                Kill.node(cluster.party(party), 0);
                RecordedRounds.keepForever(cluster.party(party));
            }
        }
        FolderArchive.write(
                folder,
                file -> !file.endsWith(".yaml")
                        && !file.contains("/logs/")
                        && !file.endsWith(".json.part")
                        && !file.endsWith("given.jsonl"),
                Path.of("src/test/resources/releases/" + System.getProperty("record.release") + ".zip"));
    }

    private Path archive(int party) {
        return folder.resolve("party-%1$d/snapshots/.blocks-coordinator-%1$d".formatted(party));
    }

    private static long blocksIn(Path archive) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(archive.resolve("blocks-000000001.jsonl.gz")))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().count();
        }
    }

    /** Returns settings that end inside those of backups. */
    private String settings(PrunedExecutionClient ethereum) {
        return "recoverFrom: none\nethereumNode: %s\nrounds:\n  memory: 8MiB\nbackups:\n  to: %s\n"
                .formatted(ethereum.url(), folder.resolve("backups"));
    }

    /** Starts both parties with what is in their folders, and a file of these blocks. */
    private LocalCluster start(List<String> blocks, String settings) throws IOException {
        Path file = Files.write(folder.resolve("blocks.jsonl"), blocks);
        LocalCluster cluster =
                new LocalCluster(new ClusterPlan(TestLauncher.path(), folder, 1, 1, new ByteSize(64 << 20)));
        try {
            for (int party = 0; party < 2; party++) {
                Files.writeString(
                        cluster.party(party).coordinatorSettings(),
                        WINDOW + (blocks.isEmpty() ? "" : "blockFile: " + file + "\n") + settings,
                        StandardOpenOption.APPEND);
                Files.writeString(
                        cluster.party(party).nodeSettings(0), WINDOW + "deltaLog: 1KiB\n", StandardOpenOption.APPEND);
            }
            cluster.launch();
            cluster.awaitNodes();
            return cluster;
        } catch (RuntimeException | IOException e) {
            cluster.close();
            throw e;
        }
    }

    private static void awaitHead(LocalParty party, long block) {
        try (PartyAdminClient admin = new PartyAdminClient(party)) {
            await("block " + block + " at party " + party.number())
                    .ignoreExceptions()
                    .until(() -> admin.status().getView().getServing().getHead().getBlockNumber() == block);
        }
    }

    private static MorphogenClient connect(LocalCluster cluster) {
        return MorphogenClient.connect(SettingsFile.load(cluster.clientSettings(), ClientSettings.class));
    }
}
