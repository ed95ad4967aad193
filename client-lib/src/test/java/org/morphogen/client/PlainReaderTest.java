package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.party.FakeState;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.PlainReaction;
import org.morphogen.client.party.TwoParties;
import org.morphogen.client.proof.PlainReader;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.protocol.v1.PlainItems;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.transport.KeyInWays;
import org.morphogen.trie.AccountLeaf;

/** Plain reads give the state if one party does, and leave private lookups alone. */
final class PlainReaderTest {
    private static final FakeState STATE = FakeState.withCollidingTags(43);
    private static final Bytes32 CODE = Keccak256.of(STATE.code().bytes());
    private static final List<String> TABLES =
            List.of("account-branches", "account-groups", "slot-branches", "slot-groups", "code");

    private static final PlainReaction WITHHOLD =
            PlainReaction.changing(answer -> answer.getKeysBuilderList().forEach(PlainItems.Builder::clear));
    private static final PlainReaction FALSIFY =
            PlainReaction.changing(answer -> answer.getKeysBuilderList().forEach(PlainReaderTest::flipLastBytes));
    private static final PlainReaction FLOOD =
            PlainReaction.changing(answer -> answer.getKeysBuilder(0).addItems(ByteString.copyFrom(new byte[20_000])));
    private static final PlainReaction LEAVE_OUT_A_KEY = PlainReaction.changing(answer -> answer.removeKeys(0));

    private final TwoParties parties = TwoParties.start(STATE.snapshot(), Layout.TWO_BY_TWO);
    private final MorphogenClient client;

    PlainReaderTest() {
        parties.both().forEach(party -> party.serve(STATE.chain()));
        client = MorphogenClient.connect(parties.settings());
    }

    @AfterEach
    void stop() {
        client.close();
        parties.close();
    }

    private static void flipLastBytes(PlainItems.Builder key) {
        for (int i = 0; i < key.getItemsCount(); i++) {
            byte[] item = key.getItems(i).toByteArray();
            item[item.length - 1] ^= 1;
            key.setItems(i, ByteString.copyFrom(item));
        }
    }

    private PlainReader reader() {
        return client.atBlock(BlockChoice.LATEST).inTheClear();
    }

    /** Returns some accounts, one that is absent, and all contracts with some of their slots and one that is absent. */
    private static List<AccountSlots> wanted() {
        List<AccountSlots> wanted = new ArrayList<>();
        STATE.accounts().keySet().stream().limit(20).forEach(one -> wanted.add(new AccountSlots(one, List.of())));
        wanted.add(new AccountSlots(Address.of(new byte[20]), List.of(Bytes32.ZERO)));
        STATE.slots()
                .forEach((contract, words) -> wanted.add(new AccountSlots(
                        contract,
                        Stream.concat(words.keySet().stream().limit(20), Stream.of(Bytes32.ZERO))
                                .toList())));
        return wanted;
    }

    private static void assertReadsAll(PlainReader reader) {
        List<AccountSlots> wanted = wanted();
        List<ProvenAccount> found = reader.accounts(wanted);
        assertThat(found).hasSameSizeAs(wanted);
        for (int i = 0; i < wanted.size(); i++) {
            Address address = wanted.get(i).account();
            assertThat(found.get(i).leaf())
                    .isEqualTo(Optional.ofNullable(STATE.accounts().get(address)));
            assertThat(found.get(i).slots().stream().map(ProvenSlot::value).toList())
                    .isEqualTo(wanted.get(i).slots().stream()
                            .map(slot -> slot.equals(Bytes32.ZERO)
                                    ? slot
                                    : STATE.words(address).get(slot))
                            .toList());
        }
        assertThat(reader.codes(List.of(CODE, AccountLeaf.NO_CODE, CODE)))
                .hasSize(2)
                .containsEntry(CODE, STATE.code().bytes())
                .containsEntry(AccountLeaf.NO_CODE, new byte[0]);
    }

    @Test
    void aPartyWithoutAReadyNodeIsNotAskedFirst() {
        parties.party(0)
                .changeServing(serving -> serving.getShardsBuilder(0)
                        .getReplicasBuilderList()
                        .forEach(replica -> replica.setReady(false)));

        try (MorphogenClient later = MorphogenClient.connect(parties.settings())) {
            assertReadsAll(later.atBlock(BlockChoice.LATEST).inTheClear());
        }
        assertThat(requests(0)).isEmpty();
    }

    private void react(int party, PlainReaction reaction) {
        parties.party(party).nodes().forEach(node -> node.reactInTheClear(reaction));
    }

    private List<PlainRequest> requests(int party) {
        return parties.party(party).nodes().stream()
                .flatMap(node -> node.plainRequests().stream())
                .toList();
    }

    private List<String> askedRows() {
        return Stream.concat(requests(0).stream(), requests(1).stream())
                .flatMap(request -> KeyInWays.decode(request.getKeysList()).stream()
                        .map(key -> request.getTable()
                                + List.of(key.ways(), key.key().toString(StandardCharsets.ISO_8859_1))))
                .toList();
    }

    @Test
    void bothPartiesShareTheWorkAndNothingIsFetchedTwice() {
        PlainReader reader = reader();
        reader.accounts(wanted().stream()
                .map(one -> new AccountSlots(one.account(), List.of()))
                .toList());
        assertReadsAll(reader);
        List<String> asked = askedRows();
        reader.accounts(wanted());

        assertThat(askedRows()).hasSameSizeAs(asked).doesNotHaveDuplicates();
        assertThat(requests(0)).isNotEmpty();
        assertThat(requests(1)).isNotEmpty();
        assertThat(parties.queries()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Tag("slow")
    void whatOnePartyGetsWrongComesFromTheOther(int party) {
        for (PlainReaction lie : List.of(WITHHOLD, FALSIFY, FLOOD, LEAVE_OUT_A_KEY)) {
            for (String table : TABLES) {
                react(party, lie.onlyIn(table));
                assertReadsAll(reader());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aPartyOfAnEarlierReleaseIsAskedInOneRoundTripOnly(int party) {
        react(party, PlainReaction.UNIMPLEMENTED);
        assertReadsAll(reader());
        assertThat(requests(party)).extracting(PlainRequest::getTable).containsOnly("account-branches");
    }

    @Tag("slow")
    @Test
    void aSilentPartyIsAskedInOneRoundTripOnly() {
        react(0, PlainReaction.HANG);
        try (MorphogenClient impatient =
                MorphogenClient.connect(parties.settings(Duration.ofSeconds(30), Duration.ofSeconds(9)))) {
            assertReadsAll(impatient.atBlock(BlockChoice.LATEST).inTheClear());
        }
        assertThat(requests(0)).extracting(PlainRequest::getTable).containsOnly("account-branches");
    }

    @Test
    void oneWorkingReplicaOfEachShardIsEnough() {
        react(0, PlainReaction.UNIMPLEMENTED);
        parties.party1().nodes().getFirst().reactInTheClear(PlainReaction.UNIMPLEMENTED);
        parties.party1().nodes().getLast().reactInTheClear(PlainReaction.UNIMPLEMENTED);
        assertReadsAll(reader());
    }

    @Test
    void ifBothFailSoDoesTheCallAndPrivateReadsGoOn() {
        List.of(0, 1).forEach(party -> react(party, FALSIFY));
        for (int i = 0; i < 2; i++) {
            assertFails(() -> reader().accounts(wanted()), FailureReason.PARTY_MISBEHAVES);
            assertFails(() -> reader().codes(List.of(CODE)), FailureReason.PARTY_MISBEHAVES);
        }
        List.of(0, 1).forEach(party -> react(party, PlainReaction.UNIMPLEMENTED));
        assertFails(() -> reader().accounts(wanted()), FailureReason.RELEASE_TOO_OLD);

        assertThat(client.account(STATE.largeContract()).codeHash()).isEqualTo(CODE);
    }

    @Test
    void aPrivateReadSendsNoPlainOneAndSparesNone() {
        client.code(STATE.largeContract());
        assertThat(askedRows()).isEmpty();
        reader().codes(List.of(CODE));
        assertThat(askedRows()).isNotEmpty();
    }

    @Test
    void tooManyAreRefused() {
        assertFails(
                () -> reader().accounts(Collections.nCopies(10_001, wanted().getFirst())),
                FailureReason.REQUEST_TOO_LARGE);
        assertFails(() -> reader().codes(Collections.nCopies(10_001, CODE)), FailureReason.REQUEST_TOO_LARGE);
    }

    private static void assertFails(Runnable call, FailureReason reason) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        MorphogenException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
}
