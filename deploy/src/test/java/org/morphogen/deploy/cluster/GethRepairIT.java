package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.Authority;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.FeedLimits;
import org.morphogen.coordinator.feed.FeedStep;
import org.morphogen.coordinator.feed.JsonRpcServer;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.coordinator.feed.live.JsonRpcFeed;
import org.morphogen.coordinator.feed.recording.CompressedBlock;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.fixture.Seeds;
import org.morphogen.fixture.Waits;

/** Blocks whose traces are incomplete: as release 0.3.0 kept them, and as other makes of client tell them. */
class GethRepairIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int FORK_BLOCK = 7;
    private static final String CHILD = HardTransactions.created(HardTransactions.HIDES_A_CHILD, 1);

    @TempDir
    private Path folder;

    private final Authority authority = new Authority(new Random(Seeds.seed()));
    private volatile boolean spoilsLists;

    @Test
    void partiesGoOnAndReplaceWhatWasKept() throws Exception {
        GethGenesis genesis = HardTransactions.prepare(new GethGenesis()).fork("amsterdam", FORK_BLOCK);
        try (GethParties parties = new GethParties(folder, genesis);
                JsonRpcServer otherMake =
                        new JsonRpcServer((method, params) -> asOtherMake(parties.geth(), method, params))) {
            Geth geth = parties.geth();
            // Once the child is paid, the bare trace reaches the state root, and lacks only its code.
            Map<String, Object> pays =
                    Map.of("data", "0x73" + CHILD.substring(2) + "ff", "value", "0x1", "gas", RandomPrograms.GAS);
            geth.mine(List.of(HardTransactions.call(HardTransactions.HIDES_A_CHILD), pays));
            geth.mine(List.of(HardTransactions.call(HardTransactions.CREATES_BEYOND_MEMORY)));
            recordingsAreComplete(geth);
            keepAsAnEarlyReleaseDid(parties);

            parties.follow(otherMake.url()).awaitHead();

            assertThat(parties.requireGethsCode(CHILD)).isEqualTo("0x33ff");
            assertThat(parties.archived(0, 1).codes()).contains(ContractCode.of(new byte[] {0x33, (byte) 0xff}));
            assertThat(addresses(parties.archived(0, 2))).contains(HardTransactions.createdBeyondMemory(2));
            assertThat(folder.resolve("party-1/snapshots/.blocks-coordinator-1/repaired"))
                    .isDirectoryContaining("glob:**/block-000000002-*");

            followWhatOtherMakesLeaveOut(parties);
            followWithoutLists(parties);
        }
    }

    /** Nobody checks the state roots of a recording while it is made. */
    private void recordingsAreComplete(Geth geth) throws IOException {
        Path file = folder.resolve("new.jsonl");

        Launched recorded =
                Launched.inJvm("record", "--ethereum-node=" + geth.url(), "--out=" + file, "--after=0", "--until=2");

        assertThat(recorded.code()).as(recorded.err()).isZero();
        assertThat(Files.readString(file)).contains(CHILD, HardTransactions.createdBeyondMemory(2), "0x33ff");
    }

    /** Party 0 gets an archive with the bare traces of both blocks, and party 1 a recording. */
    private void keepAsAnEarlyReleaseDid(GethParties parties) throws IOException, InterruptedException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (JsonRpcFeed feed = new JsonRpcFeed(parties.geth().url(), FeedLimits.DEFAULT)) {
            for (long parent = 0; parent < 2; parent++) {
                BlockChanges traced = ((FeedStep.Append)
                                feed.next(List.of(parties.block(parent)), ChangeScope.CHECKED_STATE, Waits.TIMEOUT))
                        .changes();
                assertThat(traced.codes()).isEmpty();
                assertThat(addresses(traced)).doesNotContain(HardTransactions.createdBeyondMemory(2));
                archive.writeBytes(CompressedBlock.of(new BlockChanges(
                                traced.block(),
                                traced.parentHash(),
                                traced.accounts(),
                                traced.slots(),
                                traced.credits(),
                                traced.codes()))
                        .bytes());
            }
        }
        Path blocks = Files.createDirectories(folder.resolve("party-0/snapshots/.blocks-coordinator-0"));
        Files.write(blocks.resolve("blocks-000000001.jsonl.gz"), archive.toByteArray());
        Path recording = folder.resolve("old.jsonl");
        Files.copy(new GZIPInputStream(new ByteArrayInputStream(archive.toByteArray())), recording);
        Files.writeString(
                parties.cluster().party(1).coordinatorSettings(),
                "blockFile: " + recording + "\n",
                StandardOpenOption.APPEND);
    }

    private void followWhatOtherMakesLeaveOut(GethParties parties) {
        Geth geth = parties.geth();
        String contract = HardTransactions.created(Geth.SENDER, geth.nonce());
        geth.mine(List.of(
                HardTransactions.createsCode(9_000), HardTransactions.call(HardTransactions.CREATES_BEYOND_MEMORY)));
        geth.mine(List.of(RandomPrograms.delegation(authority, contract, 0, HardTransactions.REVERTER)));

        parties.requireGethsProofs(List.of(contract, authority.address(), HardTransactions.CREATES_BEYOND_MEMORY));

        assertThat(parties.requireGethsCode(contract)).hasSize(2 + 2 * 9_000);
        assertThat(parties.requireGethsCode(authority.address())).startsWith("0xef0100");
    }

    private void followWithoutLists(GethParties parties) {
        Geth geth = parties.geth();
        while (geth.head() < FORK_BLOCK) {
            geth.withdraw(authority.address(), 1);
        }
        parties.awaitHead();
        spoilsLists = true;
        String destroyed = HardTransactions.created(Geth.SENDER, geth.nonce());
        geth.mine(List.of(HardTransactions.KEEPS_ITS_BALANCE));

        assertThat(parties.requireGethsProofs(List.of(destroyed)).getFirst().balance())
                .isEqualTo(3);
        assertThat(parties.archived(0, geth.head()).raw().accessList()).isEmpty();
    }

    /**
     * Answers as geth, with the shortcomings of others: no scripts as tracers (Besu), no hashes of code (reth), no authorities
     * (Nethermind). It serves no access list, and later a wrong one.
     */
    private Optional<JsonNode> asOtherMake(Geth geth, String method, JsonNode params) {
        if (method.equals("eth_getBlockAccessList")) {
            return Optional.empty();
        }
        if (method.startsWith("debug_db")) {
            return spoilsLists ? Optional.of(JSON.getNodeFactory().textNode("0xc0")) : Optional.empty();
        }
        boolean traces = method.startsWith("debug_trace");
        if (traces && !params.findValue("tracer").asText().endsWith("Tracer")) {
            throw new IllegalArgumentException("Invalid Tracer Type");
        }
        JsonNode result = geth.call(method, params.valueStream().toArray());
        if (traces) {
            for (String left : List.of("codeHash", authority.address())) {
                result.findParents(left).forEach(parent -> ((ObjectNode) parent).remove(left));
            }
        }
        return Optional.of(result);
    }

    private static List<String> addresses(BlockChanges block) {
        return block.accounts().stream()
                .filter(account -> account.after().isPresent())
                .map(account -> account.address().toString())
                .toList();
    }
}
