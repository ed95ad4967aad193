package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.coordinator.building.SnapshotBlock;
import org.morphogen.coordinator.building.SnapshotPlan;
import org.morphogen.coordinator.building.StatePlan;
import org.morphogen.coordinator.building.cuckoo.LoadFactor;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.feed.BlockSource;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.following.archive.RemoteArchives;
import org.morphogen.deploy.TestLauncher;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.settings.ByteSize;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.snapshot.Manifest;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.GrpcChannels;
import org.morphogen.transport.TlsSettings;

/** A geth, and two parties in this JVM that serve its genesis. Party 0 reads access lists; party 1 traces every block. */
final class GethParties implements AutoCloseable {
    private static final List<Bytes32> SLOTS = IntStream.range(0, RandomPrograms.SLOTS)
            .mapToObj(slot -> Bytes32.parse("%064x".formatted(slot)))
            .toList();

    private final RunningCluster cluster;
    private final Path gethFolder;
    private final Endpoint listen;
    private final List<String> options;
    private Geth geth;

    GethParties(Path folder, GethGenesis genesis) throws IOException, InterruptedException {
        this(folder, genesis, "", Optional.empty());
    }

    GethParties(Path folder, GethGenesis genesis, String settings, Optional<Long> loadCheckBlocks, String... options)
            throws IOException, InterruptedException {
        this(folder, TestLauncher.path(), Set.of(), genesis, settings, loadCheckBlocks, options);
    }

    /**
     * @param processes the servers that {@code launcher} starts, which may be of another version
     * @param settings further lines for both coordinators
     * @param options further flags for geth
     */
    GethParties(
            Path folder,
            Path launcher,
            Set<String> processes,
            GethGenesis genesis,
            String settings,
            Optional<Long> loadCheckBlocks,
            String... options)
            throws IOException, InterruptedException {
        this(
                new ClusterPlan(launcher, folder, 1, 1, new ByteSize(64 << 20)),
                OptionalInt.empty(),
                processes,
                genesis,
                settings,
                loadCheckBlocks,
                options);
    }

    /** Starts parties of several nodes, whose tables have the smallest chunks. */
    GethParties(ClusterPlan plan, Set<String> processes, GethGenesis genesis, String settings)
            throws IOException, InterruptedException {
        this(plan, OptionalInt.of(128), processes, genesis, settings, Optional.empty());
    }

    private GethParties(
            ClusterPlan plan,
            OptionalInt chunkRows,
            Set<String> processes,
            GethGenesis genesis,
            String settings,
            Optional<Long> loadCheckBlocks,
            String... options)
            throws IOException, InterruptedException {
        this.options =
                Stream.concat(Stream.of("--gcmode=archive"), Stream.of(options)).toList();
        gethFolder = plan.folder().resolve("geth");
        Path state = Geth.init(program(), gethFolder, genesis);
        ByteSize memory = new ByteSize(Math.max(plan.nodeMemory().bytes(), 4 * Files.size(state)));
        cluster = RunningCluster.startInJvmBut(
                processes,
                new ClusterPlan(plan.launcher(), plan.folder(), plan.nodesPerParty(), plan.replicas(), memory),
                settings,
                "");
        try {
            listen = cluster.freeEndpoint();
            geth = startGeth();
            cluster.publish(new SnapshotPlan(
                    new SnapshotBlock.FoundByNode(),
                    Optional.of(
                            new StatePlan(TableInput.file(state), Optional.empty(), Optional.of(geth.url()), false)),
                    List.of(),
                    Optional.empty(),
                    LoadFactor.DEFAULT,
                    chunkRows,
                    Manifest.DEFAULT_RENEW_BLOCKS,
                    loadCheckBlocks));
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Adds 80,000 accounts of one wei, with which a way of their groups has several chunks of 128 rows. */
    static GethGenesis withManyAccounts(GethGenesis genesis) {
        IntStream.range(0, 80_000).forEach(number -> genesis.account(madeAccount(number), BigInteger.ONE));
        return genesis;
    }

    static String madeAccount(int number) {
        return "0xacc0%036x".formatted(number);
    }

    /** Returns geth's program, or skips the test. */
    static Path program() {
        assumeTrue(Geth.program().isPresent(), "needs geth, which ./morphogen test --all installs where Go is");
        return Geth.program().orElseThrow();
    }

    /** In archive mode, so that parties that lag on a busy machine still find the state that they need. */
    private Geth startGeth() throws IOException {
        return Geth.start(program(), gethFolder, listen, options.toArray(String[]::new));
    }

    /** Makes geth forget its blocks after this one. It mines on another parent only after a restart. */
    void rewindGeth(long block) throws IOException {
        geth.call("debug_setHead", Anvil.hex(block));
        geth.call("debug_clearTxpool");
        geth.close();
        Files.deleteIfExists(Geth.data(gethFolder).resolve("geth/transactions.rlp"));
        geth = startGeth();
    }

    Geth geth() {
        return geth;
    }

    RunningCluster cluster() {
        return cluster;
    }

    GethParties follow() throws IOException {
        return follow(geth.url());
    }

    GethParties follow(URI client) throws IOException {
        follow(0, client);
        follow(1, client);
        return this;
    }

    void follow(int party, URI client) throws IOException {
        String settings = (party == 1 ? "accessLists: false\n" : "") + "ethereumNode: \"" + client + "\"\n";
        Files.writeString(cluster.party(party).coordinatorSettings(), settings, StandardOpenOption.APPEND);
        cluster.restartCoordinator(party);
    }

    /**
     * Waits until both parties have geth's newest block, so that each state root was reached, and compares their digests.
     *
     * @return what each party served when their windows were equal
     */
    List<ServedGeneration> awaitHead() {
        long block = geth.head();
        cluster.awaitHead(0, block);
        cluster.awaitHead(1, block);
        // After a renewal, the parties switch generations at different moments.
        return await("equal windows")
                .pollDelay(Duration.ZERO)
                .until(
                        () -> List.of(
                                status(0).getView().getServing(),
                                status(1).getView().getServing()),
                        both -> both.get(0).getWindowList().equals(both.get(1).getWindowList()));
    }

    BlockInfo block(long number) {
        JsonNode block = geth.call("eth_getBlockByNumber", Anvil.hex(number), false);
        return BlockInfo.parse(
                number, block.get("hash").asText(), block.get("stateRoot").asText());
    }

    /** Returns a block as a party hands it to the other one, once it has archived it. */
    BlockChanges archived(int party, long number) {
        try (RemoteArchives archives =
                new RemoteArchives(to -> GrpcChannels.channel(to, TlsSettings.NONE, Runnable::run))) {
            BlockSource archive =
                    archives.of(List.of(cluster.party(party).coordinator())).getFirst();
            BlockInfo parent = block(number - 1);
            return await().until(() -> archive.after(parent), Optional::isPresent)
                    .orElseThrow();
        }
    }

    PartyStatus status(int party) {
        try (PartyAdminClient admin = new PartyAdminClient(cluster.party(party))) {
            return admin.status();
        }
    }

    /** Reads accounts and their first slots at the head, and compares their proofs with geth's. */
    List<ProvenAccount> requireGethsProofs(List<String> addresses) {
        awaitHead();
        cluster.awaitAllReplicasReady(0);
        cluster.awaitAllReplicasReady(1);
        try (MorphogenClient client = cluster.connect()) {
            List<ProvenAccount> found = client.atBlock(geth.head())
                    .accounts(addresses.stream()
                            .map(address -> new AccountSlots(Address.parse(address), SLOTS))
                            .toList());
            for (int i = 0; i < addresses.size(); i++) {
                JsonNode expected = geth.call(
                        "eth_getProof",
                        addresses.get(i),
                        SLOTS.stream().map(Bytes32::toString).toList(),
                        "latest");
                assertThat(hex(found.get(i).proof()))
                        .as(addresses.get(i))
                        .isEqualTo(texts(expected.get("accountProof")));
                assertThat(found.get(i).slots().stream().map(slot -> hex(slot.proof())))
                        .as("slots of %s", addresses.get(i))
                        .containsExactlyElementsOf(expected.get("storageProof")
                                .valueStream()
                                .map(slot -> texts(slot.get("proof")))
                                .toList());
            }
            return found;
        }
    }

    /** Reads code at the head, and compares it with geth's. */
    String requireGethsCode(String address) {
        try (MorphogenClient client = cluster.connect()) {
            String code = hex(List.of(client.atBlock(geth.head())
                            .code(Address.parse(address))
                            .code()))
                    .getFirst();
            assertThat(code)
                    .isEqualTo(geth.call("eth_getCode", address, "latest").asText());
            return code;
        }
    }

    private static List<String> hex(List<byte[]> all) {
        return all.stream().map(bytes -> "0x" + HexFormat.of().formatHex(bytes)).toList();
    }

    private static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    @Override
    public void close() {
        try (cluster) {
            geth.close();
        }
    }
}
