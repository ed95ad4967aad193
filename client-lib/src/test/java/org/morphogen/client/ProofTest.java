package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.party.FakeNode;
import org.morphogen.client.party.FakeSnapshot;
import org.morphogen.client.party.FakeState;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.Reaction;
import org.morphogen.client.party.TwoParties;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.client.proof.ProofRoot;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.fixture.Seeds;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.TrieKind;
import org.morphogen.trie.proof.ProofVerifier;

/** Accounts, slots and code with proofs, and what parties see of such lookups. */
final class ProofTest {
    private static final FakeState STATE = FakeState.of(51);
    private static final BlockInfo BLOCK = STATE.chain().head().epoch().block();

    private final long seed = Seeds.seed();
    private final Random random = new Random(seed);
    private TwoParties parties;

    @BeforeEach
    void start() {
        parties = TwoParties.start(STATE.snapshot(), new Layout(2, 1, 2));
        parties.both().forEach(party -> party.serve(STATE.chain()));
    }

    @AfterEach
    void stop() {
        parties.close();
    }

    @Test
    void provesAccountsThatExist() {
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            for (Map.Entry<Address, AccountLeaf> account : someAccounts()) {
                ProvenAccount found = client.account(account.getKey());

                assertThat(found.leaf()).contains(account.getValue());
                assertThat(found.asOf().block()).isEqualTo(BLOCK);
                assertThat(found.root()).isEqualTo(ProofRoot.BOTH_PARTIES);
                assertThat(ProofVerifier.verify(
                                BLOCK.stateRoot(), Bytes32.of(account.getKey().secretBytes()), found.proof()))
                        .hasValueSatisfying(value ->
                                assertThat(value).isEqualTo(account.getValue().trieValue()));
            }
        }
    }

    @Test
    void provesThatAnAccountDoesNotExist() {
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            ProvenAccount none = client.account(FakeSnapshot.randomAddress(random));

            assertThat(none.exists()).isFalse();
            assertThat(none.balance()).isEqualTo(BigInteger.ZERO);
            assertThat(none.proof()).isNotEmpty();
        }
    }

    @Test
    @Tag("slow")
    void provesSlotsOfSmallLargeAndDeepContracts() {
        Bytes32 unwritten = Bytes32.parse("f".repeat(64));
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            for (Address contract : contracts()) {
                Map<Bytes32, Bytes32> words = STATE.words(contract);
                List<Bytes32> slots =
                        new ArrayList<>(words.keySet().stream().limit(12).toList());
                slots.add(unwritten);

                ProvenAccount found = client.storage(contract, slots);

                assertThat(found.slots()).extracting(ProvenSlot::slot).isEqualTo(slots);
                for (ProvenSlot slot : found.slots()) {
                    assertThat(slot.value()).isEqualTo(words.getOrDefault(slot.slot(), Bytes32.ZERO));
                    Bytes32 key = TrieKind.ofEthereum().slotKey(slot.slot());
                    assertThat(ProofVerifier.verify(found.storageRoot(), key, slot.proof())
                                    .isPresent())
                            .isEqualTo(words.containsKey(slot.slot()));
                }
            }
            ProvenAccount none = client.storage(FakeSnapshot.randomAddress(random), List.of(unwritten));
            assertThat(none.slots()).extracting(ProvenSlot::value).containsExactly(Bytes32.ZERO);
        }
    }

    @Test
    void readsCodeOnceAndRemembersIt() {
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            assertThat(client.code(STATE.smallContract()).code())
                    .isEqualTo(STATE.code().bytes());
            assertThat(client.code(STATE.largeContract()).code())
                    .isEqualTo(STATE.code().bytes());
            assertThat(client.code(someAccounts().getFirst().getKey()).code()).isEmpty();
        }
    }

    @Test
    void whatIsSentDoesNotDependOnTheAccount() {
        Transcripts first = traffic(client -> client.account(STATE.smallContract()));
        assertThat(first.party0().nodes().getFirst()).isNotEmpty();
        assertThat(traffic(client -> client.account(STATE.deepContract()))).isEqualTo(first);
        for (Map.Entry<Address, AccountLeaf> account : someAccounts()) {
            assertThat(traffic(client -> client.account(account.getKey())))
                    .as("seed %d", seed)
                    .isEqualTo(first);
        }
        assertThat(traffic(client -> client.account(FakeSnapshot.randomAddress(random))))
                .as("seed %d", seed)
                .isEqualTo(first);
    }

    @Test
    void whatIsSentDoesNotDependOnTheSlot() {
        assertThat(STATE.chain().head().overflow().entries())
                .extracting(OverflowEntry::table)
                .contains("account-branches", "slot-branches");
        Transcripts first =
                traffic(client -> client.storage(FakeSnapshot.randomAddress(random), List.of(Bytes32.ZERO)));

        for (Address contract : contracts()) {
            for (Bytes32 slot : List.of(STATE.slotOf(contract), Bytes32.ZERO)) {
                assertThat(traffic(client -> client.storage(contract, List.of(slot))))
                        .as("seed %d, %d slots", seed, STATE.words(contract).size())
                        .isEqualTo(first);
            }
        }
    }

    @Test
    void whatIsSentDoesNotDependOnTheCode() {
        Transcripts first = traffic(client -> client.code(STATE.smallContract()));

        assertThat(traffic(client -> client.code(someAccounts().getFirst().getKey())))
                .isEqualTo(first);
        assertThat(traffic(client -> client.code(FakeSnapshot.randomAddress(random))))
                .isEqualTo(first);
    }

    @Test
    void aLieIsNoticedAndChangesNothingThatIsSent() {
        Transcripts honest = traffic(client -> client.account(STATE.smallContract()));
        byte[] change = new byte[16];
        change[random.nextInt(change.length)] = 1;
        parties.party1().nodes().forEach(node -> node.react(Reaction.adding(_ -> change)));
        for (Address asked : List.of(STATE.smallContract(), FakeSnapshot.randomAddress(random))) {
            Transcripts lied = traffic(client -> assertThat(
                            catchThrowableOfType(MorphogenException.class, () -> client.account(asked))
                                    .reason())
                    .isEqualTo(FailureReason.PROOF_INVALID));

            assertThat(lied).as("seed %d", seed).isEqualTo(honest);
        }
    }

    @Test
    void theFourthLieOfADayMeetsSilence() {
        parties.party0().nodes().forEach(node -> node.react(Reaction.adding(_ -> new byte[] {1})));
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            for (int i = 0; i < 3; i++) {
                assertFails(client, FailureReason.PROOF_INVALID);
            }
            int before = parties.queries();

            assertFails(client, FailureReason.PARTY_MISBEHAVES);
            assertThat(parties.queries()).isEqualTo(before);

            parties.party0().nodes().forEach(node -> node.react(Reaction.ANSWER));
            client.resume();
            assertThat(client.account(STATE.smallContract()).exists()).isTrue();
        }
    }

    @Test
    void checksAgainstTheHeaderThatTheApplicationTrusts() {
        try (MorphogenClient client = MorphogenClient.connect(parties.settings(), HeaderSource.of(BLOCK))) {
            assertThat(client.account(STATE.smallContract()).root()).isEqualTo(ProofRoot.HEADER);
        }
        HeaderSource other = (number, hash) -> Optional.of(Bytes32.ZERO);
        try (MorphogenClient client = MorphogenClient.connect(parties.settings(), other)) {
            assertFails(client, FailureReason.PARTY_MISBEHAVES);
        }
        try (MorphogenClient client = MorphogenClient.connect(parties.settings(), (number, hash) -> Optional.empty())) {
            assertFails(client, FailureReason.UNAVAILABLE);
        }
    }

    /** The parties may move on between two rounds; the client then asks anew, which shows nothing but that. */
    @Test
    void aQuestionBeginsAnewWhenItsBlockIsReplaced() {
        AtomicInteger refusals = new AtomicInteger(2);
        Reaction moved = Reaction.failing(FailureReason.EPOCH_REPLACED);
        for (FakeNode node : parties.party1().nodes()) {
            node.react((query, matrix, answers) -> {
                boolean refuse = query.getTable().endsWith("groups") && refusals.getAndDecrement() > 0;
                (refuse ? moved : Reaction.ANSWER).to(query, matrix, answers);
            });
        }
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            assertThat(client.account(STATE.smallContract()).exists()).isTrue();
        }
    }

    private static void assertFails(MorphogenClient client, FailureReason reason) {
        assertThat(catchThrowableOfType(MorphogenException.class, () -> client.account(STATE.smallContract()))
                        .reason())
                .isEqualTo(reason);
    }

    private static List<Address> contracts() {
        return List.of(STATE.oneSlotContract(), STATE.smallContract(), STATE.largeContract(), STATE.deepContract());
    }

    private List<Map.Entry<Address, AccountLeaf>> someAccounts() {
        List<Map.Entry<Address, AccountLeaf>> all =
                new ArrayList<>(STATE.accounts().entrySet());
        Collections.shuffle(all, random);
        return all.stream()
                .filter(account -> account.getValue().codeHash().equals(AccountLeaf.NO_CODE))
                .limit(8)
                .toList();
    }

    private Transcripts traffic(Consumer<MorphogenClient> lookup) {
        return Transcripts.ofNewClient(parties, lookup);
    }
}
