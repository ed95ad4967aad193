package org.morphogen.deploy.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.Found;
import org.morphogen.client.lookup.LookupOutcome;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.NodeMemory;
import org.morphogen.deploy.cluster.PartyParts;
import org.morphogen.node.epoch.LiveChunk;
import org.morphogen.node.generation.HeldGenerations;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.row.Account32;
import org.morphogen.settings.ByteSize;
import org.morphogen.settings.SettingsFile;
import org.morphogen.snapshot.ChunkId;

/**
 * Rows change in the memory of nodes that do not check them. The leaders find out by asking all replicas the same.
 * Party 0 can ask the other party who is right, party 1 cannot.
 */
@Tag("slow")
class WrongRowsTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261224);
    private static final int ACCOUNTS = 2_000;
    private static final int LOOKUPS = 24;
    private static final ChunkId CHUNK = new ChunkId(Progress.TABLE, 1, 0);
    private static final int ROW = 77;
    private static final int BALANCE_AT = 8;

    @TempDir
    private Path folder;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final GeneratedChain chain = new GeneratedChain(SEED, ACCOUNTS);
    private final List<List<HeldGenerations>> nodes = List.of(new ArrayList<>(), new ArrayList<>());
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<LocalParty> parties = new ArrayList<>();

    private void start(int replicas) throws Exception {
        GeneratedChainServer ethereum = new GeneratedChainServer(chain);
        opened.add(ethereum);
        LocalCluster cluster = new LocalCluster(
                new ClusterPlan(Path.of("..", "morphogen"), folder, replicas, replicas, new ByteSize(64 << 20)));
        parties.addAll(List.of(cluster.party(0), cluster.party(1)));
        opened.add(cluster);
        append(
                cluster.party(0).coordinatorSettings(),
                "otherParty: { coordinators: [\"" + cluster.party(1).coordinator() + "\"] }\n");
        for (int number = 0; number < 2; number++) {
            append(cluster.party(number).coordinatorSettings(), "compareEvery: 100ms\n");
            PartyParts parts = new PartyParts(cluster.party(number), ethereum.url());
            opened.add(parts);
            parts.startZooKeeper();
            parts.startCoordinator();
            for (int node = 0; node < replicas; node++) {
                append(cluster.party(number).nodeSettings(node), "checkRate: 0\n");
                nodes.get(number).add(NodeMemory.generations(parts.startNode(node)));
            }
            Progress.publish(cluster.party(number), chain, replicas);
        }
        for (int block = 0; block < 3; block++) {
            chain.append(new GeneratedChain.Plan(20, 5, 5));
        }
        assertAllRight();
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
    }

    @Test
    void theWrongReplicaTakesItsRowsAnew() throws Exception {
        start(2);
        int wrong = random.nextInt(2);
        assertHeals(1, wrong, row -> row[random.nextInt(row.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE)));
        assertHeals(0, wrong, WrongRowsTest::changeBalance);
    }

    /** The other party vouches for the wrong replica. If the sound one copied from that, the party would have no right rows left. */
    @Test
    void aLyingPartyCostsASoundReplicaNoRows() throws Exception {
        start(2);
        change(1, 0, WrongRowsTest::changeBalance);
        change(1, 1, WrongRowsTest::changeBalance);
        change(0, 1, WrongRowsTest::changeBalance);
        HeldGenerations sound = nodes.getFirst().getFirst();
        await().until(() -> sound.damagedChunks() == 1);
        awaitDifferences("shard 0");
        assertThat(sound.damagedChunks()).isOne();
        assertThat(sound.wrongChunks()).isZero();

        change(0, 1, WrongRowsTest::changeBalance);
        awaitDifferences("party 1");
    }

    /** While a party has no other replica, nothing shows which party is right. */
    @Test
    void theStatusSaysThatTheOtherPartyHasOtherRows() throws Exception {
        start(1);
        change(0, 0, WrongRowsTest::changeBalance);
        awaitDifferences("party 1");
        change(0, 0, WrongRowsTest::changeBalance);
        awaitDifferences();
    }

    private void assertHeals(int party, int wrong, Consumer<byte[]> change) {
        HeldGenerations wrongNode = nodes.get(party).get(wrong);
        HeldGenerations rightNode = nodes.get(party).get(1 - wrong);
        Optional<LiveChunk> before = chunk(wrongNode);
        change(party, wrong, change);
        await("party %d, seed %d".formatted(party, SEED))
                .until(() -> chunk(wrongNode).isPresent() && !chunk(wrongNode).equals(before));
        assertAllRight();
        assertThat(rightNode.damagedChunks()).as("seed %d", SEED).isZero();
        assertThat(wrongNode.damagedChunks()).as("seed %d", SEED).isEqualTo(1);
    }

    private void awaitDifferences(String... subjects) {
        await("differences, seed " + SEED)
                .untilAsserted(() -> assertThat(status(0).getCondition().getProblemsList())
                        .filteredOn(problem -> problem.getKind() == Problem.Kind.ROWS_DIFFER)
                        .extracting(Problem::getSubject)
                        .containsExactly(subjects));
    }

    private PartyStatus status(int party) {
        return Progress.awaitHead(parties.get(party), chain.last(), "seed " + SEED);
    }

    /** Compares the rows of all nodes, and what clients find with the chain. */
    private void assertAllRight() {
        Progress.assertSameChunks(status(0), status(1), "seed " + SEED);
        try (MorphogenClient client =
                MorphogenClient.connect(SettingsFile.load(folder.resolve("client.yaml"), ClientSettings.class))) {
            long block = chain.last().info().number();
            List<String> accounts = chain.some(random, LOOKUPS, block);
            List<LookupOutcome> answers = client.atBlock(block)
                    .lookupAll(
                            Progress.TABLE,
                            accounts.stream().map(Address::parse).toList());
            assertThat(answers.stream()
                            .map(answer ->
                                    answer instanceof Found found ? Optional.of(found.value()) : Optional.empty())
                            .toList())
                    .as("seed %d", SEED)
                    .isEqualTo(accounts.stream()
                            .map(address -> chain.at(address, block))
                            .toList());
        }
    }

    /** Changes a row without its seal showing it. A second call undoes the first. */
    private static void changeBalance(byte[] row) {
        row[BALANCE_AT] ^= 1;
        new Account32().seal().write(CHUNK.way(), ROW, row, 0, row.length);
    }

    private void change(int party, int node, Consumer<byte[]> change) {
        int rowBytes = new Account32().rowBytes();
        NodeMemory.change(nodes.get(party).get(node), CHUNK, rows -> {
            byte[] row = Arrays.copyOfRange(rows, ROW * rowBytes, (ROW + 1) * rowBytes);
            change.accept(row);
            System.arraycopy(row, 0, rows, ROW * rowBytes, rowBytes);
        });
    }

    private static Optional<LiveChunk> chunk(HeldGenerations node) {
        return node.find(1).flatMap(held -> held.chunk(CHUNK));
    }

    private static void append(Path settings, String lines) throws Exception {
        Files.writeString(settings, lines, StandardOpenOption.APPEND);
    }
}
