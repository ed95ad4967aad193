package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.party.FakeParty;
import org.morphogen.client.party.FakeState;
import org.morphogen.client.party.FakeTable;
import org.morphogen.client.party.ForgedRow;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.Reaction;
import org.morphogen.client.party.TwoParties;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.trie.Nibbles;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.TrieId;

/**
 * A party lies in one table of a question for slots or code. The client must believe nothing wrong, and send what it sends to
 * honest parties, whatever was asked.
 */
final class LyingAboutProofsTest {
    private static final FakeState STATE = FakeState.of(52);
    private static final Address GUESS = STATE.smallContract();
    private static final Address ABSENT = Address.of(new byte[20]);
    private static final Reaction BLIND_LIE = Reaction.adding(_ -> new byte[] {1});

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

    /** An absent account needs nothing from the tables of slots, and must fail all the same. */
    @ParameterizedTest
    @ValueSource(strings = {"account-branches", "account-groups", "slot-branches", "slot-groups"})
    void aBlindLieBreaksEveryQuestionForSlots(String table) {
        Transcripts honest = traffic(slotOf(GUESS));

        react(parties.party1(), BLIND_LIE.onlyIn(table));

        assertRefused(slotOf(GUESS), honest);
        assertRefused(slotOf(ABSENT), honest);
    }

    /** An absent account needs no page of code, and must fail all the same. */
    @ParameterizedTest
    @ValueSource(strings = {"account-branches", "account-groups", "code"})
    void aBlindLieBreaksEveryQuestionForCode(String table) {
        Transcripts honest = traffic(codeOf(GUESS));

        react(parties.party1(), BLIND_LIE.onlyIn(table));

        assertRefused(codeOf(GUESS), honest);
        assertRefused(codeOf(ABSENT), honest);
    }

    @Test
    void aLieThatFitsAGuessedRowSparesThatRowAloneAndChangesNothingThatIsSent() {
        Transcripts honest = traffic(slotOf(GUESS));

        react(
                parties.party1(),
                ForgedRow.withAnotherItem(table("slot-groups"), topOf(GUESS)).blindly());

        assertThat(traffic(slotOf(GUESS))).isEqualTo(honest);
        assertRefused(slotOf(STATE.oneSlotContract()), honest);
        assertRefused(slotOf(ABSENT), honest);
    }

    @Test
    void aWrongWordInAGuessedRowIsRefusedDespiteItsSeal() {
        Transcripts honest = traffic(slotOf(GUESS));

        react(
                parties.party1(),
                ForgedRow.withWrongContent(table("slot-groups"), topOf(GUESS)).blindly());

        assertRefused(slotOf(GUESS), honest);
        assertRefused(slotOf(ABSENT), honest);
    }

    /** The second round is planned from this branch before the storage root is known that shows it to be wrong. */
    @Test
    void aWrongBranchInAGuessedRowIsRefusedDespiteItsSeal() {
        Transcripts honest = traffic(slotOf(GUESS));
        ForgedRow forged = ForgedRow.withWrongContent(table("slot-branches"), topOf(STATE.largeContract()));

        parties.both().forEach(party -> react(party, forged.withLuck()));

        assertRefused(slotOf(STATE.largeContract()), honest);
        assertThat(traffic(slotOf(GUESS))).isEqualTo(honest);
    }

    @Test
    void aWrongPageInAGuessedRowIsRefusedDespiteItsSeal() {
        Transcripts honest = traffic(codeOf(GUESS));
        byte[] firstPage = Arrays.copyOf(Keccak256.of(STATE.code().bytes()).bytes(), Bytes32.LENGTH + 1);
        ForgedRow forged = ForgedRow.withWrongContent(table("code"), firstPage);

        parties.both().forEach(party -> react(party, forged.withLuck()));

        assertRefused(codeOf(GUESS), honest);
        assertThat(traffic(codeOf(ABSENT))).isEqualTo(honest);
    }

    @Test
    void liesAboutSlotsAndCodeCountTowardsTheSameSilence() {
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            react(parties.party0(), BLIND_LIE.onlyIn("slot-groups"));
            assertFails(slotOf(GUESS), client, FailureReason.PROOF_INVALID);
            react(parties.party0(), BLIND_LIE.onlyIn("code"));
            assertFails(codeOf(GUESS), client, FailureReason.PROOF_INVALID);
            assertFails(codeOf(ABSENT), client, FailureReason.PROOF_INVALID);
            int before = parties.queries();

            assertFails(slotOf(GUESS), client, FailureReason.PARTY_MISBEHAVES);
            assertFails(codeOf(GUESS), client, FailureReason.PARTY_MISBEHAVES);
            assertThat(parties.queries()).isEqualTo(before);
        }
    }

    private static Consumer<MorphogenClient> slotOf(Address account) {
        Bytes32 slot = account.equals(ABSENT) ? Bytes32.ZERO : STATE.slotOf(account);
        return client -> client.storage(account, List.of(slot));
    }

    private static Consumer<MorphogenClient> codeOf(Address account) {
        return client -> client.code(account);
    }

    private static FakeTable table(String name) {
        return STATE.snapshot().table(name);
    }

    /** Returns the key of the top piece of a contract's storage, which is the same for a group and a branch. */
    private static byte[] topOf(Address contract) {
        return PieceKey.group(TrieId.storageOf(Bytes32.of(contract.secretBytes())), Nibbles.NONE)
                .bytes();
    }

    private static void react(FakeParty party, Reaction reaction) {
        party.nodes().forEach(node -> node.react(reaction));
    }

    private void assertRefused(Consumer<MorphogenClient> question, Transcripts honest) {
        assertThat(traffic(client -> assertFails(question, client, FailureReason.PROOF_INVALID)))
                .isEqualTo(honest);
    }

    private static void assertFails(Consumer<MorphogenClient> question, MorphogenClient client, FailureReason reason) {
        assertThatThrownBy(() -> question.accept(client))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(reason));
    }

    private Transcripts traffic(Consumer<MorphogenClient> question) {
        return Transcripts.ofNewClient(parties, question);
    }
}
