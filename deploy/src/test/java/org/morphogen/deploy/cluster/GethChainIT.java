package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.coordinator.feed.block.RawBlock;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.deploy.ethereum.LargeTraceBlock;
import org.morphogen.fixture.Seeds;
import org.morphogen.hash.Bytes32;
import org.morphogen.protocol.v1.Problem;

/**
 * Two parties follow a real geth, one by access lists where there are any, and one by traces. It runs alone: beside other
 * clusters, geth cannot trace the block that overloads its tracers within their time limits.
 */
@Tag("slow")
@Tag("alone")
class GethChainIT {
    private static final int FORK_BLOCK = 30;
    private static final int SHORT_RUN = 15;
    private static final int LONG_RUN = 200;

    @TempDir
    private Path folder;

    private final RandomPrograms programs = new RandomPrograms(Seeds.seed());
    private final PragueBlocks prague = new PragueBlocks();
    private final GethGenesis genesis = prague.prepare(programs.prepare(HardTransactions.prepare(new GethGenesis())));

    @Test
    @Tag("long")
    void partiesFollowEveryBlockAcrossTheFork() throws Exception {
        genesis.fork("amsterdam", FORK_BLOCK).fork("bogota", 1_000_000);
        try (GethParties parties = new GethParties(folder, LargeTraceBlock.prepare(genesis)).follow()) {
            followLargeTrace(parties);
            followHardTransactions(parties, false);
            requireCreationBeyondMemory(parties, overloadTracers(parties, HardTransactions.OVERLOADS_TRACERS));
            followPrograms(parties, FORK_BLOCK - 3);
            GethChanges.requireListsAndBlocks(parties);
            assertThat(parties.status(0).getView().getMaxCodeBytes()).isZero();

            followPrograms(parties, FORK_BLOCK + SHORT_RUN);
            followHardTransactions(parties, true);
            followLongCode(parties);
            followReorg(parties);
            assertThat(parties.status(1)
                            .getView()
                            .getServing()
                            .getChangeListsList()
                            .getLast())
                    .as("the change list of a block with an access list")
                    .isEmpty();

            archivesKeepHeadersAndLists(parties);
            await().untilAsserted(
                            () -> assertThat(parties.status(0).getCondition().getProblemsList())
                                    .extracting(Problem::getKind)
                                    .containsExactly(Problem.Kind.FORK_UNKNOWN));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void everyStateRootIsReached(boolean amsterdam) throws Exception {
        if (amsterdam) {
            genesis.fork("amsterdam", 0);
        }
        try (GethParties parties = new GethParties(folder, LargeTraceBlock.prepare(genesis)).follow()) {
            followLargeTrace(parties);
            followHardTransactions(parties, amsterdam);
            parties.requireGethsProofs(prague.mine(parties.geth()));
            followPrograms(parties, parties.geth().head() + LONG_RUN);
            if (!amsterdam) {
                GethChanges.requireListsAndBlocks(parties);
            }
        }
    }

    /**
     * Before Amsterdam, geth copies 15 GiB for each of a party's two tracers, which takes a slow core longer than geth's default
     * limit. So the limit is raised as the manual advises, and the parties take turns, as if each had a geth of its own.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void theSlowestTransactionToTraceIsFollowed(boolean amsterdam) throws Exception {
        if (amsterdam) {
            genesis.fork("amsterdam", 0);
        }
        Path config = folder.resolve("geth.toml");
        Files.writeString(config, "[Node.HTTPTimeouts]\nWriteTimeout = 60000000000\n");
        try (GethParties parties = new GethParties(folder, genesis, "", Optional.empty(), "--config=" + config)) {
            parties.follow(0, parties.geth().url());
            long block = overloadTracers(parties, HardTransactions.OVERLOADS_ALL_TRACERS);
            parties.cluster().awaitHead(0, block);
            parties.follow(1, parties.geth().url());

            requireCreationBeyondMemory(parties, block);
        }
    }

    private static void followLargeTrace(GethParties parties) {
        parties.geth().mine(LargeTraceBlock.transactions());

        ProvenAccount last = parties.requireGethsProofs(List.of(LargeTraceBlock.contract(399)))
                .getFirst();

        assertThat(last.slots().getFirst().value()).isEqualTo(Bytes32.parse("%064x".formatted(17)));
    }

    /** Each in a block of its own, so that no repair mends another's fault. */
    private static void followHardTransactions(GethParties parties, boolean amsterdam) {
        Geth geth = parties.geth();
        long childNonce = Long.decode(geth.call("eth_getTransactionCount", HardTransactions.HIDES_A_CHILD, "latest")
                .asText());
        String child = HardTransactions.created(HardTransactions.HIDES_A_CHILD, childNonce);
        geth.mine(List.of(HardTransactions.call(HardTransactions.HIDES_A_CHILD)));
        String empty = HardTransactions.createdBeyondMemory(
                geth.mine(List.of(HardTransactions.call(HardTransactions.CREATES_BEYOND_MEMORY))));
        String destroyed = HardTransactions.created(Geth.SENDER, geth.nonce());
        geth.mine(List.of(HardTransactions.KEEPS_ITS_BALANCE));

        List<ProvenAccount> found = parties.requireGethsProofs(List.of(empty, destroyed, Geth.SENDER, child));

        assertThat(found.get(0).nonce()).isOne();
        assertThat(found.get(1).balance()).isEqualTo(amsterdam ? 3 : 0);
        assertThat(found.get(2).balance().bitLength()).isGreaterThan(128);
        assertThat(parties.requireGethsCode(child)).isEqualTo("0x33ff");
    }

    private static long overloadTracers(GethParties parties, String contract) {
        return parties.geth().mine(List.of(Map.of("to", contract, "gas", Anvil.hex(16_000_000))));
    }

    private static void requireCreationBeyondMemory(GethParties parties, long block) {
        assertThat(parties.requireGethsProofs(List.of(HardTransactions.createdBeyondMemory(block)))
                        .getFirst()
                        .nonce())
                .isOne();
    }

    private void followPrograms(GethParties parties, long lastBlock) {
        while (parties.geth().head() < lastBlock) {
            programs.mine(parties.geth());
        }
        parties.requireGethsProofs(programs.accounts());
    }

    private static void followLongCode(GethParties parties) {
        for (int bytes : new int[] {28_672, 65_536}) {
            String contract =
                    HardTransactions.created(Geth.SENDER, parties.geth().nonce());
            parties.geth().mine(List.of(HardTransactions.createsCode(bytes)));
            parties.awaitHead();

            assertThat(parties.requireGethsCode(contract)).hasSize(2 + 2 * bytes);
        }
    }

    private void followReorg(GethParties parties) throws IOException {
        long head = parties.geth().head();
        parties.rewindGeth(head - 2);
        followPrograms(parties, head + 1);
    }

    /** Each party hands the other the newest block with its header, and with its list if it has read that. */
    private static void archivesKeepHeadersAndLists(GethParties parties) {
        long head = parties.geth().head();
        String header =
                parties.geth().call("debug_getRawHeader", Anvil.hex(head)).asText();
        for (int party = 0; party < 2; party++) {
            RawBlock raw = parties.archived(party, head).raw();

            assertThat("0x"
                            + HexFormat.of()
                                    .formatHex(raw.header().orElseThrow().toByteArray()))
                    .isEqualTo(header);
            assertThat(raw.accessList().isPresent()).isEqualTo(party == 0);
        }
    }
}
