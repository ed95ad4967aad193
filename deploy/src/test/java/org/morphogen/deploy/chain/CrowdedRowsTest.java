package org.morphogen.deploy.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.client.ClientSettings;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.Absent;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.Found;
import org.morphogen.client.lookup.LookupOutcome;
import org.morphogen.coordinator.admin.cli.admin.AdminCommand;
import org.morphogen.deploy.cluster.ClusterPlan;
import org.morphogen.deploy.cluster.LocalCluster;
import org.morphogen.deploy.cluster.LocalParty;
import org.morphogen.deploy.cluster.PartyAdminClient;
import org.morphogen.deploy.cluster.PartyParts;
import org.morphogen.epoch.Overflow;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Keccak256;
import org.morphogen.protocol.v1.PartyStatus;
import org.morphogen.protocol.v1.Problem;
import org.morphogen.row.BasicAccount;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.settings.ByteSize;
import org.morphogen.settings.SettingsFile;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;
import picocli.CommandLine;

/**
 * A stranger creates accounts whose addresses were searched so that all of their rows are among the same few. They must
 * not stop the parties, and clients must find them.
 */
@Tag("slow")
class CrowdedRowsTest {
    private static final long SEED = 20261217;
    private static final int ACCOUNTS = 300;
    /** In each way, the chosen accounts lie among this many rows. */
    private static final int CROWDED = 16;

    private static final int CHOSEN = 80;

    @TempDir
    private Path folder;

    private final GeneratedChain chain = new GeneratedChain(SEED, ACCOUNTS);
    private final List<PartyParts> parties = new ArrayList<>();
    private GeneratedChainServer ethereum;
    private LocalCluster cluster;

    @BeforeEach
    void start() throws Exception {
        ethereum = new GeneratedChainServer(chain);
        cluster = new LocalCluster(new ClusterPlan(Path.of("..", "morphogen"), folder, 1, 1, new ByteSize(64 << 20)));
        for (int number = 0; number < 2; number++) {
            PartyParts party = new PartyParts(cluster.party(number), ethereum.url());
            parties.add(party);
            party.startZooKeeper();
            party.startCoordinator();
            party.startNode(0);
            Progress.publish(party.party(), chain, 1);
        }
    }

    @AfterEach
    void stop() {
        parties.forEach(PartyParts::close);
        cluster.close();
        ethereum.close();
    }

    @Test
    void chosenAccountsStopNoBlockAndAreFound() {
        List<String> chosen = chosen();
        try (MorphogenClient client = connect()) {
            chain.append(values(chosen, 1));
            assertThat(isOverflowing()).isTrue();
            assertRight(client, chosen);

            Map<String, Optional<BasicAccount>> changes = values(chosen.subList(0, CHOSEN / 2), 2);
            chosen.subList(0, CHOSEN / 8).forEach(address -> changes.put(address, Optional.empty()));
            chain.append(changes);
            assertThat(isOverflowing()).isTrue();
            assertRight(client, chosen);

            parties.getFirst().stopLast();
            parties.getFirst().startNode(0);
            assertThat(isOverflowing()).isTrue();
            try (MorphogenClient another = connect()) {
                assertRight(another, chosen);
            }

            chain.rewind(1);
            for (int block = 0; block < 3; block++) {
                chain.append(new GeneratedChain.Plan(10, 2, 2));
            }
            assertThat(isOverflowing()).isFalse();
            assertRight(client, chosen);

            chain.append(values(chosen, 3));
            assertThat(isOverflowing()).isTrue();
            serveSaved();
            assertThat(isOverflowing()).isTrue();
            assertRight(client, chosen, chain.last());
        }
    }

    /** Has one party load what it serves anew, from a snapshot whose keys do not all have a row. */
    private void serveSaved() {
        LocalParty party = parties.getFirst().party();
        assertThat(new CommandLine(new AdminCommand())
                        .execute("--coordinator=" + party.coordinator(), "save", "crowded"))
                .isEqualTo(ExitCode.OK);
        assertThat(party.snapshots().resolve("crowded").resolve(Manifest.OVERFLOW_FILE))
                .isNotEmptyFile();
        try (PartyAdminClient admin = new PartyAdminClient(party)) {
            admin.publish("crowded", progress -> {});
        }
        chain.append(new GeneratedChain.Plan(10, 2, 2));
    }

    private MorphogenClient connect() {
        return MorphogenClient.connect(SettingsFile.load(cluster.clientSettings(), ClientSettings.class)
                .withMaxAge(Duration.ZERO));
    }

    /** Searches for addresses all of whose rows are among the first of their way. */
    private List<String> chosen() {
        TableAddressing addressing = SnapshotDirectory.open(
                        cluster.party(0).snapshots().resolve("first"))
                .manifest()
                .table(Progress.TABLE)
                .orElseThrow()
                .addressing();
        Random random = new Random(SEED);
        List<String> chosen = new ArrayList<>();
        while (chosen.size() < CHOSEN) {
            byte[] address = new byte[20];
            random.nextBytes(address);
            byte[] key = Keccak256.of(address).bytes();
            if (IntStream.range(0, addressing.ways()).allMatch(way -> addressing.row(way, key) < CROWDED)) {
                chosen.add("0x" + HexFormat.of().formatHex(address));
            }
        }
        return chosen;
    }

    private static Map<String, Optional<BasicAccount>> values(List<String> addresses, long nonce) {
        Map<String, Optional<BasicAccount>> values = new HashMap<>();
        addresses.forEach(address ->
                values.put(address, Optional.of(new BasicAccount(BigInteger.valueOf(values.size()), nonce, false))));
        return values;
    }

    /** Waits until both parties are at the newest block and say whether keys have no row there. Returns that. */
    private boolean isOverflowing() {
        List<PartyStatus> at = statuses();
        Progress.assertSameChunks(at.getFirst(), at.getLast(), "seed " + SEED);
        boolean overflowing =
                !Progress.window(at.getFirst()).getLast().overflow().equals(Overflow.EMPTY.digest());
        await().until(() -> statuses().stream().allMatch(status -> reportsIt(status) == overflowing));
        return overflowing;
    }

    private List<PartyStatus> statuses() {
        return parties.stream()
                .map(party -> Progress.awaitHead(party.party(), chain.last(), "seed " + SEED))
                .toList();
    }

    private static boolean reportsIt(PartyStatus status) {
        return status.getCondition().getProblemsList().stream()
                .anyMatch(problem -> problem.getKind() == Problem.Kind.OVERFLOW_USED);
    }

    /** Looks the accounts up at the newest block and at the snapshot's, and compares them with the chain. */
    private void assertRight(MorphogenClient client, List<String> addresses) {
        assertRight(client, addresses, chain.last(), chain.base());
    }

    private void assertRight(MorphogenClient client, List<String> addresses, GeneratedChain.Block... blocks) {
        await().ignoreExceptionsInstanceOf(MorphogenException.class)
                .until(() -> client.newest().block().equals(chain.last().info()));
        for (GeneratedChain.Block block : blocks) {
            long number = block.info().number();
            List<LookupOutcome> answers = client.atBlock(number)
                    .lookupAll(
                            Progress.TABLE,
                            addresses.stream().map(Address::parse).toList());
            assertThat(answers).hasOnlyElementsOfTypes(Found.class, Absent.class);
            assertThat(answers.stream()
                            .map(answer ->
                                    answer instanceof Found found ? Optional.of(found.value()) : Optional.empty())
                            .toList())
                    .as("block %d, seed %d", number, SEED)
                    .isEqualTo(addresses.stream()
                            .map(address -> chain.at(address, number))
                            .toList());
        }
    }
}
