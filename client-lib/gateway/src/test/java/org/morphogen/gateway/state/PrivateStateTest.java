package org.morphogen.gateway.state;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.morphogen.gateway.state.FakeParties.ALICE;
import static org.morphogen.gateway.state.FakeParties.BOB;
import static org.morphogen.gateway.state.FakeParties.paid;
import static org.morphogen.gateway.state.FakeParties.word;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.proof.ProofVerifier;

class PrivateStateTest {
    private static final Leaf SLOT = Leaf.slot(ALICE, word(1));

    @TempDir
    private Path folder;

    private final FakeParties parties = new FakeParties();
    private PrivateState state;

    @BeforeEach
    void start() {
        state = new PrivateState(
                parties,
                folder.resolve("code"),
                Optional.of(folder.resolve("private/reads.json")),
                Duration.ofMillis(1));
    }

    @AfterEach
    void stop() {
        state.close();
    }

    private Map<Leaf, Value> read(BlockInfo block, Leaf... leaves) throws InterruptedException {
        try (Reading reading = state.open(CallProfile.of(List.of(leaves)))) {
            reading.at(block);
            Map<Leaf, Value> found = reading.read(List.of(leaves), List.of());
            reading.done(List.of(leaves));
            return found;
        } finally {
            await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(2)).until(() -> !state.isAsking());
        }
    }

    private List<Long> alice(BlockInfo block) throws InterruptedException {
        Map<Leaf, Value> found = read(block, Leaf.account(ALICE), SLOT);
        return List.of(
                requireNonNull(found.get(Leaf.account(ALICE)))
                        .account()
                        .balance()
                        .longValue(),
                new BigInteger(requireNonNull(found.get(SLOT)).word().bytes()).longValue());
    }

    @Test
    void aValueThatWasProvenOnceFollowsListsAndReorgsWithoutALookup() throws InterruptedException {
        List<BlockInfo> chain = new ArrayList<>(List.of(parties.genesis));
        assertThat(alice(parties.genesis)).containsOnly(1L);
        for (int i = 1; i <= 200; i++) {
            chain.add(parties.after(chain.getLast(), paid(i % 10 == 0 ? ALICE : BOB, 1000 + i)));
            state.follow(chain.getLast());
        }
        BlockInfo other = parties.after(parties.after(chain.get(198), paid(ALICE, 5)));

        assertThat(alice(chain.get(200))).containsOnly(1200L);
        assertThat(alice(chain.get(140))).containsOnly(1140L);
        assertThat(alice(chain.get(199))).containsOnly(1190L);
        assertThat(alice(other)).containsOnly(5L);
        assertThat(parties.waves).hasSize(1);
    }

    @Test
    void aListSparesNoFirstLookupAndNoProof() throws InterruptedException {
        alice(parties.genesis);
        BlockInfo next = parties.after(parties.genesis, paid(BOB, 9));

        read(next, Leaf.account(BOB));
        assertThat(parties.waves).hasSize(2);
        try (Reading reading = state.open(CallProfile.of(List.of(SLOT)))) {
            reading.at(next);
            assertThat(requireNonNull(reading.prove(List.of(SLOT)).get(SLOT))
                            .provenSlot()
                            .value())
                    .isEqualTo(word(2));
        }
        assertThat(parties.waves).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void trafficIsTheSameWhetherTheWalletIsPaidOrNot(boolean isPaid) throws InterruptedException {
        BlockInfo block = parties.genesis;
        state.follow(block);
        for (int i = 0; i < 3; i++) {
            alice(block);
            block = parties.after(block, paid(isPaid ? ALICE : BOB, 50 + i));
            state.follow(block);
        }

        assertThat(parties.seen).containsExactly(new WaveShape(8, 8, 0).toString(), "list 2", "list 3", "list 4");
    }

    @Test
    void withoutAListOrAfterALongGapAllThatIsRememberedIsProvenInOneBurst() throws InterruptedException {
        alice(parties.genesis);
        read(parties.genesis, Leaf.account(BOB));
        BlockInfo late = Stream.iterate(parties.genesis, parties::after)
                .skip(65)
                .findFirst()
                .orElseThrow();
        parties.seen.clear();

        assertThat(alice(late)).containsOnly(66L);
        read(late, Leaf.account(BOB));
        assertThat(parties.seen).hasSize(1);
        parties.hasLists = false;
        assertThat(alice(parties.after(late, paid(ALICE, 9)))).containsOnly(67L);
    }

    @Test
    void aSlotTakesNoPlaceForAnAccountThatIsProvenAtThatBlock() throws InterruptedException {
        read(
                parties.genesis,
                IntStream.range(0, 16).mapToObj(i -> Leaf.slot(ALICE, word(i))).toArray(Leaf[]::new));

        assertThat(parties.waves.stream().map(wave -> wave.known().size())).containsExactly(0, 1);
        assertThat(parties.waves.stream().flatMap(wave -> wave.leaves().getFirst().slots().stream()))
                .hasSize(16)
                .doesNotHaveDuplicates();
    }

    @Test
    void aWrongSealEndsNoBurstAndCostsAPauseAndAReplica() throws InterruptedException {
        parties.fault = wave -> new ProvenWave(wave.asOf(), false, Map.of(), Map.of(), Map.of());
        assertThatThrownBy(() -> read(parties.genesis, Leaf.code(ALICE))).hasMessageContaining("wrong seal");
        assertThat(state.problem()).get().asString().contains("wrong seal");
        int replica = parties.waves.getFirst().replica();
        assertThat(parties.waves).hasSize(8).allMatch(wave -> wave.replica() == replica);

        parties.fault = UnaryOperator.identity();
        state.resume();

        assertThat(requireNonNull(read(parties.genesis, Leaf.code(ALICE)).get(Leaf.code(ALICE)))
                        .code())
                .isEqualTo(FakeParties.CODE);
        assertThat(parties.waves.subList(8, 16))
                .allMatch(wave -> wave.replica() == replica + 1 && wave.shape().codes() == 1);
        assertThat(state.problem()).isEmpty();
    }

    @Test
    void aProofThatFailsIsNotAskedForAgainAndCausesNoPause() throws InterruptedException {
        parties.fault =
                wave -> new ProvenWave(wave.asOf(), true, Map.of(), Map.of(), Map.of(ALICE, ProofVerifier.invalid()));
        for (int again = 0; again < 2; again++) {
            assertThatThrownBy(() -> read(parties.genesis, Leaf.code(ALICE)))
                    .isInstanceOfSatisfying(
                            MorphogenException.class,
                            e -> assertThat(e.reason()).isEqualTo(FailureReason.PROOF_INVALID));
        }

        assertThat(parties.waves).hasSize(8);
        assertThat(state.isPaused()).isFalse();
        assertThat(state.problem()).get().asString().contains("lies");
    }

    @Test
    void aCallThatWasRefusedIsStillNew() throws InterruptedException {
        parties.fault = _ -> {
            throw FailureReason.BUSY.because("No.");
        };
        assertThatThrownBy(() -> read(parties.genesis, Leaf.code(ALICE))).hasMessageContaining("No.");
        assertThat(parties.waves).hasSize(10);
        parties.fault = UnaryOperator.identity();

        read(parties.genesis, Leaf.code(ALICE));

        assertThat(parties.waves).hasSize(18).allMatch(wave -> wave.shape().codes() == 1);
    }

    @Test
    void aPartyThatPretendsAReorgCausesNoSilentRetry() {
        parties.fault = _ -> {
            throw FailureReason.EPOCH_REPLACED.because("Gone.");
        };

        assertThatThrownBy(() -> read(parties.genesis, Leaf.code(ALICE)))
                .isInstanceOfSatisfying(
                        MorphogenException.class, e -> assertThat(e.reason()).isEqualTo(FailureReason.UNAVAILABLE));
    }

    @Test
    void whatWasReadOutlastsARestartForTheOwnerAlone() throws IOException, InterruptedException {
        read(parties.genesis, Leaf.code(ALICE));
        state.close();
        start();
        parties.seen.clear();

        assertThat(requireNonNull(read(parties.genesis, Leaf.code(ALICE)).get(Leaf.code(ALICE)))
                        .code())
                .isEqualTo(FakeParties.CODE);
        assertThat(parties.seen).containsExactly(new WaveShape(8, 8, 0).toString());
        assertThat(Files.getPosixFilePermissions(folder.resolve("private/reads.json")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "[]",
                "null",
                "\u0000\u0001",
                "{\"targets\":[1],\"reads\":{}}",
                "{\"targets\":[],\"reads\":{\"0x1\":[\"x\"]}}"
            })
    void aDamagedHistoryMakesCallsNew(String content) throws IOException {
        RememberedReads history =
                new RememberedReads(Optional.of(Files.writeString(folder.resolve("reads.json"), content)));

        assertThat(history.isNew(CallProfile.of(List.of(Leaf.code(ALICE))))).isTrue();
    }

    private static CallProfile call(String to, String data) {
        return CallProfile.ofCall(
                JsonNodeFactory.instance.objectNode().put("to", to).put("data", data));
    }

    @Test
    void callsInsideAMulticallCount() {
        String token = "0x" + "AB".repeat(20);
        String words = LongStream.of(32, 1, 32).mapToObj(n -> word(n).hex()).collect(Collectors.joining())
                + "00".repeat(12) + "ab".repeat(20) + word(1).hex() + word(96).hex() + word(4).hex() + "70a08231"
                + "00".repeat(28);

        assertThat(call("0x01", "0x82ad56cb" + words).targets())
                .hasSize(2)
                .endsWith(call(token, "0x70a08231ff").targets().getFirst());
        assertThat(call("0x01", "0x82ad56cb" + words.substring(0, 200)).targets())
                .hasSize(1);
        assertThat(call("0x01", "0x82ad56cb" + "f".repeat(640)).targets()).hasSize(1);
    }
}
