package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.client.BlockLookups;
import org.morphogen.client.MorphogenClient;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.QueryObserver;
import org.morphogen.client.proof.BinaryAccount;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.fixture.FolderArchive;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Two parties of an earlier release have followed a chain with the binary tree. This version goes on with their files, and
 * proves the values that geth had, before and after further blocks.
 */
class EarlierReleaseBinaryTreeIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String LATER_BLOCKS = "later-blocks.jsonl";
    private static final String VALUES = "values.json";

    /** Writes its input's third word to the slots from the first word up to the second. */
    private static final String FILLER = HardTransactions.address(0x5000);

    private static final String FILLER_CODE = "0x5f355b604035815560010180602035116002570000";
    private static final String DELEGATED = HardTransactions.address(0x5001);
    private static final String PAYEE = HardTransactions.address(0x5002);
    private static final List<Bytes32> SLOTS = IntStream.of(1, 63, 64, 256, 511, 512)
            .mapToObj(slot -> Bytes32.parse("%064x".formatted(slot)))
            .toList();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = "0.8.0")
    void goesOnWithTheTreeAndProvesGethsValues(String release) throws Exception {
        try (InputStream archive = Files.newInputStream(archiveOf(release))) {
            FolderArchive.read(archive, folder);
        }
        JsonNode values = JSON.readTree(folder.resolve(VALUES).toFile());
        // Only the release's nodes have the earlier blocks.
        String settings = "blockFile: " + folder.resolve(LATER_BLOCKS) + "\n";

        try (RunningCluster cluster = RunningCluster.startInJvmBut(Set.of(), folder, 1, 1, settings, "")) {
            for (int party = 0; party < 2; party++) {
                cluster.awaitHead(party, values.at("/later/number").asLong());
                cluster.awaitAllReplicasReady(party);
            }
            requireValues(cluster, values.required("stopped"));
            requireValues(cluster, values.required("later"));
        }
    }

    private static void requireValues(RunningCluster cluster, JsonNode values) {
        BlockInfo block = BlockInfo.parse(
                values.required("number").asLong(),
                values.required("hash").asText(),
                values.required("stateRoot").asText());
        try (MorphogenClient client = cluster.connect(HeaderSource.of(block), QueryObserver.NONE)) {
            BlockLookups lookups = client.atBlock(block.number());
            assertThat(values.required("accounts").properties()).isNotEmpty().allSatisfy(account -> {
                Address address = Address.parse(account.getKey());
                JsonNode expected = account.getValue();
                BinaryAccount found = lookups.binaryAccounts(List.of(new AccountSlots(address, SLOTS)))
                        .getFirst();
                assertThat(found.header().balance()).isEqualTo(Anvil.quantity(expected.required("balance")));
                assertThat(found.slots().stream().map(ProvenSlot::value))
                        .containsExactlyElementsOf(expected.required("slots")
                                .valueStream()
                                .map(word -> Bytes32.parse(word.asText()))
                                .toList());
                assertThat("0x"
                                + HexFormat.of()
                                        .formatHex(lookups.binaryCode(address).code()))
                        .isEqualTo(expected.required("code").asText());
            });
        }
    }

    /** Records this version's files, and what geth says of their blocks. CONTRIBUTING.md says when. */
    @Test
    @EnabledIfSystemProperty(named = "record.release", matches = ".+")
    @Tag("record")
    void record() throws Exception {
        GethGenesis genesis = new GethGenesis()
                .binaryTree()
                .contract(FILLER, FILLER_CODE, 70)
                .contract(DELEGATED, "0xef0100" + FILLER.substring(2), 0);
        try (GethParties parties = new GethParties(folder, genesis).follow()) {
            Geth geth = parties.geth();
            // With values of eight bytes, a full stem is a branch.
            fill(geth, 200, 520, Long.MAX_VALUE);
            geth.withdraw(PAYEE, 1);
            parties.awaitHead();
            parties.cluster().close();
            long stopped = geth.head();
            ObjectNode values = JSON.createObjectNode().set("stopped", valuesAtHead(parties));

            fill(geth, 60, 500, 0);
            geth.withdraw(PAYEE, 1);
            JSON.writeValue(folder.resolve(VALUES).toFile(), values.set("later", valuesAtHead(parties)));
            Launched recording = Launched.inJvm(
                    "record",
                    "--ethereum-node=" + geth.url(),
                    "--out=" + folder.resolve(LATER_BLOCKS),
                    "--after=" + stopped,
                    "--until=" + geth.head());
            assertThat(recording.code()).as(recording.err()).isZero();
        }
        FolderArchive.write(
                folder,
                file -> !file.startsWith("geth/") && !file.endsWith(".yaml"),
                archiveOf(System.getProperty("record.release")));
    }

    private static void fill(Geth geth, int first, int end, long value) {
        geth.mine(List.of(Map.of(
                "to", FILLER, "data", "0x%064x%064x%064x".formatted(first, end, value), "gas", Anvil.hex(60_000_000))));
    }

    private static ObjectNode valuesAtHead(GethParties parties) {
        Geth geth = parties.geth();
        BlockInfo head = parties.block(geth.head());
        ObjectNode values = JSON.createObjectNode()
                .put("number", head.number())
                .put("hash", head.hash().toString())
                .put("stateRoot", head.stateRoot().toString());
        for (String address : List.of(FILLER, DELEGATED, PAYEE, HardTransactions.address(0xdead))) {
            ObjectNode account = values.withObjectProperty("accounts").putObject(address);
            account.set("balance", geth.call("eth_getBalance", address, "latest"));
            account.set("code", geth.call("eth_getCode", address, "latest"));
            for (Bytes32 slot : SLOTS) {
                account.withArrayProperty("slots")
                        .add(geth.call("eth_getStorageAt", address, slot.toString(), "latest"));
            }
        }
        return values;
    }

    private static Path archiveOf(String release) {
        return Path.of("src/test/resources/releases", release + "-binary-tree.zip");
    }
}
