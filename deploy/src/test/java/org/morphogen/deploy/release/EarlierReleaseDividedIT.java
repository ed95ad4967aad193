package org.morphogen.deploy.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.Found;
import org.morphogen.coordinator.building.SnapshotBuilder;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.TablePlan;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.table.MasterSeed;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.deploy.cluster.PartyParts;
import org.morphogen.fixture.FolderArchive;
import org.morphogen.fixture.Waits;
import org.morphogen.protocol.v1.Replica;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.Shard;
import org.morphogen.row.Account32;
import org.morphogen.row.BasicAccount;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.settings.ByteSize;
import org.morphogen.settings.SettingsFile;

/**
 * Two parties of an earlier release have divided each way among their nodes. This version keeps that placement, goes on
 * with the nodes' files, and answers through its entry nodes.
 */
class EarlierReleaseDividedIT {
    private static final int NODES = 4;
    private static final int REPLICAS = 2;
    private static final int BLOCKS_BEFORE = 5;
    private static final int BLOCKS = 8;
    /** Enough for several of the smallest chunks in each way. */
    private static final int FURTHER_ACCOUNTS = 1200;

    private static final String TABLE = "accounts";
    private static final String PLACEMENT = "placement-";

    private final SmallChain chain = new SmallChain(BLOCKS);
    private final ClosingStack running = new ClosingStack(e -> {
        throw new AssertionError(e);
    });

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        running.close();
    }

    @ParameterizedTest
    @ValueSource(strings = "0.8.0")
    void keepsThePlacementAndAnswersFromAllItsChunks(String release) throws IOException {
        try (InputStream archive = Files.newInputStream(archiveOf(release))) {
            FolderArchive.read(archive, folder);
        }
        // Only the release's nodes have the earlier blocks.
        LocalCluster cluster = start(chain.lines().subList(BLOCKS_BEFORE, BLOCKS));

        for (int party = 0; party < 2; party++) {
            ServedGeneration then = ServedGeneration.parseFrom(Files.readAllBytes(folder.resolve(PLACEMENT + party)));
            assertThat(awaitPlacement(cluster.party(party), BLOCKS)).isEqualTo(then);
            assertThat(then.getShardsList())
                    .as("the shards with a part of the first way")
                    .filteredOn(shard -> shard.getChunksList().stream().anyMatch(chunks -> chunks.getWay() == 0))
                    .hasSizeGreaterThan(1);
        }
        Map<String, BigInteger> balances = withFurtherAccounts(chain, 20);
        try (MorphogenClient client =
                MorphogenClient.connect(SettingsFile.load(cluster.clientSettings(), ClientSettings.class))) {
            List<Address> addresses =
                    balances.keySet().stream().map(Address::parse).toList();
            assertThat(client.atBlock(BLOCKS).lookupAll(TABLE, addresses))
                    .map(lookup -> ((BasicAccount) ((Found) lookup).value()).balance())
                    .containsExactlyElementsOf(balances.values());
        }
    }

    /** Records this version's files and records. CONTRIBUTING.md says when. */
    @Test
    @EnabledIfSystemProperty(named = "record.release", matches = ".+")
    @Tag("record")
    void record() throws IOException {
        Stream<String> rows = withFurtherAccounts(new SmallChain(0), FURTHER_ACCOUNTS).entrySet().stream()
                .map(account -> account.getKey() + "," + account.getValue());
        Path accounts = Files.write(
                folder.resolve("accounts.csv"),
                Stream.concat(Stream.of("address,balance"), rows).toList());
        SnapshotPlan plan = new SnapshotPlan(
                chain.first(),
                List.of(TablePlan.of(TABLE, new Account32(), accounts)),
                MasterSeed.of(chain.first()),
                LoadFactor.DEFAULT,
                OptionalInt.of(128));
        LocalCluster cluster = start(chain.lines().subList(0, BLOCKS_BEFORE));
        for (int number = 0; number < 2; number++) {
            LocalParty party = cluster.party(number);
            SnapshotBuilder.build(plan, party.snapshots().resolve("first"), BuildListener.SILENT);
            try (PartyAdminClient admin = new PartyAdminClient(party)) {
                admin.publish("first", _ -> {});
            }
            Files.write(
                    folder.resolve(PLACEMENT + number),
                    awaitPlacement(party, BLOCKS_BEFORE).toByteArray());
        }
        running.close();
        FolderArchive.write(
                folder,
                file -> file.startsWith(PLACEMENT) || (file.startsWith("party-") && !file.endsWith(".yaml")),
                archiveOf(System.getProperty("record.release")));
    }

    private static Map<String, BigInteger> withFurtherAccounts(SmallChain chain, int count) {
        Map<String, BigInteger> balances = new TreeMap<>(chain.balances());
        IntStream.rangeClosed(1, count).forEach(i -> balances.put("0xacc0%036x".formatted(i), BigInteger.valueOf(i)));
        return balances;
    }

    /** Starts both parties in this JVM, with what is in their folders and a file of these blocks. */
    private LocalCluster start(List<String> blocks) throws IOException {
        Path file = Files.write(folder.resolve("blocks.jsonl"), blocks);
        LocalCluster cluster = running.add(new LocalCluster(
                new ClusterPlan(TestLauncher.path(), folder, NODES, REPLICAS, new ByteSize(64 << 20))));
        for (int party = 0; party < 2; party++) {
            Files.writeString(
                    cluster.party(party).coordinatorSettings(), "blockFile: " + file + "\n", StandardOpenOption.APPEND);
            var _ = running.add(PartyParts.start(cluster.party(party), NODES));
        }
        cluster.awaitNodes();
        return cluster;
    }

    /** Waits until all replicas serve a block, and returns just which nodes hold which chunks. */
    private static ServedGeneration awaitPlacement(LocalParty party, long block) {
        try (PartyAdminClient admin = new PartyAdminClient(party)) {
            await("block " + block + " at party " + party.number())
                    .ignoreExceptions()
                    .until(() -> admin.status().getView().getServing().getHead().getBlockNumber() == block);
            admin.awaitAllReplicasReady(Waits.TIMEOUT);
            ServedGeneration.Builder placement = ServedGeneration.newBuilder();
            for (Shard shard : admin.status().getView().getServing().getShardsList()) {
                Shard.Builder holders = placement.addShardsBuilder().addAllChunks(shard.getChunksList());
                shard.getReplicasList()
                        .forEach(replica ->
                                holders.addReplicas(Replica.newBuilder().setNodeId(replica.getNodeId())));
            }
            return placement.build();
        }
    }

    private static Path archiveOf(String release) {
        return Path.of("src/test/resources/releases", release + "-divided.zip");
    }
}
