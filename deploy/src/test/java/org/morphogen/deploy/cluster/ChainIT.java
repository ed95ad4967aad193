package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.Found;
import org.morphogen.client.lookup.LookupOutcome;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.recording.RecordedFeed;
import org.morphogen.deploy.ethereum.GenesisFileWriter;
import org.morphogen.deploy.genesis.ContractBlocks;
import org.morphogen.deploy.genesis.Genesis;
import org.morphogen.deploy.genesis.MainnetGenesis;
import org.morphogen.deploy.genesis.WorldState;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Keccak256;
import org.morphogen.row.BasicAccount;
import org.morphogen.snapshot.BlockInfo;

/** Two parties follow recorded blocks, some with contracts, on top of the genesis state. Each server is a process. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ChainIT {
    @TempDir
    private static Path folder = Path.of("");

    private RunningCluster cluster;
    private final WorldState state = state();
    private final Set<String> touched = new TreeSet<>();

    @BeforeAll
    void startCluster() throws IOException, InterruptedException {
        Path blocks = ContractBlocks.write(folder.resolve("blocks.jsonl"));
        replay(blocks);
        cluster = RunningCluster.startInJvmBut(
                Set.of("coordinator-0", "node-0b", "node-1a"), folder, 2, 1, "blockFile: " + blocks + "\n", "");
        cluster.publish(plan());
    }

    private static WorldState state() {
        try {
            return WorldState.of(Genesis.balances());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private SnapshotPlan plan() throws IOException {
        Path genesis = folder.resolve("genesis.json");
        GenesisFileWriter.write(genesis);
        return MainnetGenesis.statePlan(ContractBlocks.BASE, genesis, RunningCluster.CHUNK_ROWS);
    }

    /** Computes the accounts and slots after the last block, and checks them against the block's state root. */
    private void replay(Path blocks) throws InterruptedException {
        List<BlockInfo> applied = new ArrayList<>(List.of(ContractBlocks.BASE));
        try (RecordedFeed feed = new RecordedFeed(blocks)) {
            while (feed.next(applied, ChangeScope.ACCOUNTS_AND_SLOTS, Duration.ZERO)
                    instanceof FeedStep.Append append) {
                state.apply(append.changes());
                applied.add(append.changes().block());
                append.changes()
                        .accounts()
                        .forEach(change -> touched.add(change.address().toString()));
            }
        }
        assertThat(state.stateRoot()).isEqualTo(applied.getLast().stateRoot());
    }

    @AfterAll
    void stopCluster() throws IOException {
        cluster.close();
    }

    @Test
    @Order(1)
    void everyTouchedAccountAndSlotIsAsTheNodeSays() {
        for (int party = 0; party < 2; party++) {
            cluster.awaitHead(party, ContractBlocks.LAST);
        }
        try (MorphogenClient client = cluster.connect()) {
            assertRight(client);
        }
    }

    @Test
    @Order(2)
    void killedNodesAndCoordinatorsFindTheirEpochsAgain() {
        Kill.coordinator(cluster.party(0));
        cluster.killNode(1, 0);
        Kill.node(cluster.party(0), 1);
        cluster.party(0).startCoordinator();
        cluster.party(1).startNode(0);
        cluster.party(0).startNode(1);
        for (int party = 0; party < 2; party++) {
            cluster.awaitAllReplicasReady(party);
        }
        try (MorphogenClient client = cluster.connect()) {
            await().ignoreExceptionsInstanceOf(MorphogenException.class).untilAsserted(() -> assertRight(client));
        }
    }

    @Test
    @Order(3)
    void bothPartiesHoldTheSameAtEveryEpoch() throws Exception {
        Set<String> different = new TreeSet<>();
        for (long block = ContractBlocks.BASE.number(); block <= ContractBlocks.LAST; block++) {
            String digest =
                    cluster.digests(0, "--block=" + block).get("allChunks").asText();
            assertThat(digest)
                    .as("block %d", block)
                    .hasSize(64)
                    .isEqualTo(cluster.digests(1, "--block=" + block)
                            .get("allChunks")
                            .asText());
            different.add(digest);
        }
        assertThat(different).hasSize(13);
    }

    private void assertRight(MorphogenClient client) {
        assertThat(touched).hasSizeGreaterThan(100);
        List<LookupOutcome> lookups = client.lookupAll(
                MainnetGenesis.TABLE, touched.stream().map(Address::parse).toList());
        assertThat(lookups)
                .allMatch(lookup -> lookup.asOf().block().number() == ContractBlocks.LAST)
                .allMatch(Found.class::isInstance);
        assertThat(lookups)
                .extracting(lookup -> ((Found) lookup).value())
                .isEqualTo(touched.stream()
                        .map(state.accounts()::get)
                        .map(account -> new BasicAccount(account.balance(), account.nonce(), account.hasCode()))
                        .toList());
        assertThat(state.slots()).isNotEmpty();
        state.slots().forEach((address, words) -> {
            ProvenAccount contract = client.storage(Address.parse(address), List.copyOf(words.keySet()));
            assertThat(contract.codeHash())
                    .isEqualTo(Keccak256.of(client.code(Address.parse(address)).code()));
            contract.slots().forEach(slot -> assertThat(slot.value()).isEqualTo(words.get(slot.slot())));
        });
    }
}
