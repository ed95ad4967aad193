package org.morphogen.client.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.morphogen.fixture.Tier;
import org.morphogen.hash.Bytes32;

/** Verifies messages of other implementations: the executable specification's, mainnet's and the official cases. */
class LightClientStoreTest {
    private static final long LATE_SLOT = 1L << 30;
    private static final String NEEDS_SETS = "needs -DlightClient=FOLDER";

    @Test
    @Tag("sized")
    void followsTheSpecificationIntoGloasAndRefusesChangedFields() throws Exception {
        JsonNode vectors = Vectors.read(Vectors.FOLDER.resolve("fulu-to-gloas.json.gz"));

        LightClientStore store = replay(vectors, minimalChain(vectors.path("chain")), Tier.size(5, 1));

        assertThat(store.newest().slot()).isEqualTo(64);
    }

    @Test
    @Tag("long")
    @EnabledIfSystemProperty(named = "lightClient", matches = ".+", disabledReason = NEEDS_SETS)
    void followsMainnetByTheBuiltInConfigAndRefusesChangedFields() throws Exception {
        JsonNode vectors = Vectors.read(Path.of(System.getProperty("lightClient"), "mainnet-capella.json.gz"));

        LightClientStore store = replay(vectors, BeaconChain.of(1), 1);

        assertThat(store.newest().slot()).isEqualTo(7_109_431);
        assertThat(store.newest().executionHash())
                .hasToString(vectors.at("/updates/7/attested_header/execution/block_hash")
                        .asText());
    }

    @Test
    @Tag("long")
    @EnabledIfSystemProperty(named = "lightClient", matches = ".+", disabledReason = NEEDS_SETS)
    void passesTheOfficialCases() throws Exception {
        Process converter = new ProcessBuilder(
                        "node",
                        "../deploy/src/test/javascript/consensus/official-cases.mjs",
                        Path.of(System.getProperty("lightClient"), "sync").toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        JsonNode cases = Vectors.JSON.readTree(converter.getInputStream());

        assertThat(converter.waitFor()).isZero();
        assertThat(cases).hasSizeGreaterThanOrEqualTo(6);
        for (JsonNode one : cases) {
            BeaconChain chain = BeaconChain.of(
                    Vectors.CHAIN_ID, BeaconConfig.of(one.path("config")).keys());
            Bytes32 checkpoint = Bytes32.parse(one.path("checkpoint").asText());
            LightClientStore store =
                    new LightClientStore(chain, checkpoint, Message.of(one.path("bootstrap")), LATE_SLOT);
            assertThat(one.path("steps")).isNotEmpty();
            for (JsonNode step : one.path("steps")) {
                store.accept(
                        Message.of(step.path("update")),
                        step.path("currentSlot").asLong());

                assertThat(store.finalized().root())
                        .hasToString(step.at("/finalized/root").asText());
                assertThat(store.newest().root())
                        .hasToString(step.at("/optimistic/root").asText());
            }
        }
    }

    /** Accepts each message, after it has refused it with a change to every field, or to one in {@code stride}. */
    private static LightClientStore replay(JsonNode vectors, BeaconChain chain, int stride) throws SyncException {
        Message bootstrap = Message.of(vectors.path("bootstrap"));
        Bytes32 checkpoint = vectors.has("checkpoint")
                ? Bytes32.parse(vectors.path("checkpoint").asText())
                : BeaconHeader.read(bootstrap.field("header"), chain).root();
        for (JsonPointer field : fields(bootstrap.json(), stride)) {
            assertThatThrownBy(
                            () -> new LightClientStore(chain, checkpoint, changed(bootstrap.json(), field), LATE_SLOT),
                            "%s",
                            field)
                    .isInstanceOf(SyncException.class);
        }
        LightClientStore store = new LightClientStore(chain, checkpoint, bootstrap, LATE_SLOT);
        for (JsonNode update : vectors.path("updates")) {
            List<BeaconHeader> before = store.heads();
            for (JsonPointer field : fields(update, stride)) {
                assertThatThrownBy(() -> store.accept(changed(update, field), LATE_SLOT), "%s", field)
                        .isInstanceOf(SyncException.class);
            }
            assertThat(store.heads()).isEqualTo(before);

            store.accept(Message.of(update), LATE_SLOT);

            if (update.has("expected")) {
                assertThat(store.newest().executionHash())
                        .hasToString(update.path("expected").asText());
            }
        }
        return store;
    }

    /** The signature's slot is not signed: it only chooses committee and domain. Nor is a part with a branch of zeros. */
    private static List<JsonPointer> fields(JsonNode message, int stride) {
        JsonNode branch = message.path("next_sync_committee_branch");
        boolean lacksCommittee =
                branch.valueStream().allMatch(node -> node.asText().matches("0x0+"));
        List<JsonPointer> all = leaves(message, JsonPointer.empty())
                .filter(field -> !field.toString().matches("/expected|/signature_slot"))
                .filter(field -> !(lacksCommittee && field.toString().startsWith("/next_sync_committee/")))
                .toList();
        assertThat(all).hasSizeGreaterThan(10);
        return IntStream.range(0, all.size())
                .filter(i -> i % stride == 0)
                .mapToObj(all::get)
                .toList();
    }

    private static Stream<JsonPointer> leaves(JsonNode node, JsonPointer at) {
        if (node.isArray()) {
            return IntStream.range(0, node.size()).boxed().flatMap(i -> leaves(node.get(i), at.appendIndex(i)));
        }
        return node.isObject()
                ? node.propertyStream().flatMap(field -> leaves(field.getValue(), at.appendProperty(field.getKey())))
                : Stream.of(at);
    }

    private static Message changed(JsonNode message, JsonPointer field) {
        String text = message.at(field).asText();
        String other =
                text.equals("0x") ? "0x00" : text.substring(0, text.length() - 1) + (text.endsWith("0") ? "1" : "0");
        JsonNode copy = message.deepCopy();
        if (copy.at(field.head()) instanceof ArrayNode array) {
            array.set(field.last().getMatchingIndex(), other);
        } else {
            ((ObjectNode) copy.at(field.head())).put(field.last().getMatchingProperty(), other);
        }
        return Message.of(copy);
    }

    private static BeaconChain minimalChain(JsonNode chain) {
        Map<String, String> keys = new HashMap<>(Map.of(
                "PRESET_BASE", "minimal",
                "GENESIS_TIME", "0",
                "GENESIS_VALIDATORS_ROOT", chain.path("genesisRoot").asText()));
        for (JsonNode fork : chain.path("forks")) {
            String name = fork.path(0).asText().toUpperCase(Locale.ROOT);
            keys.put(name + "_FORK_EPOCH", Long.toString(fork.path(1).asLong() / 8));
            keys.put(name + "_FORK_VERSION", fork.path(2).asText());
        }
        return BeaconChain.of(Vectors.CHAIN_ID, keys);
    }
}
