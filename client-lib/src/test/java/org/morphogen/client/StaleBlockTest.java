package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.fail;

import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.morphogen.client.internal.view.BlockAges;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.lookup.LookupKey;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.client.party.FakeChain;
import org.morphogen.client.party.FakeSnapshot;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.TwoParties;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.HeadSource;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.client.proof.Wave;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.Rlp;

/** A newest block that is too old is refused, whatever one party withholds or states. */
final class StaleBlockTest {
    private static final FakeSnapshot SNAPSHOT = FakeSnapshot.of(106);
    private static final LookupKey KEY =
            SNAPSHOT.table("accounts").entries().getFirst().key();
    private static final Instant PAST = Instant.parse("2020-01-01T00:00:00Z");
    private static final Instant FUTURE = Instant.parse("2100-01-01T00:00:00Z");
    private static final long FIRST = FakeSnapshot.BLOCK.number() + 1;

    private final TwoParties parties = TwoParties.start(SNAPSHOT, Layout.TWO_BY_TWO);
    private final List<BlockHeader> headers = new ArrayList<>();

    @AfterEach
    void stop() {
        parties.close();
    }

    @Test
    void everyReadOfAnOldNewestBlockIsRefusedAndNamesThePartyThatIsBehind() {
        serve(PAST, 3, 1);
        parties.party0().coordinators().getFirst().sendHeaders(headers);
        parties.party1().changeServing(serving -> serving.setHeadSince(FUTURE.getEpochSecond()));
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            BlockLookups latest = client.atBlock(BlockChoice.LATEST);
            List<ThrowingCallable> reads = List.of(
                    client::newest,
                    latest::asOf,
                    latest::inTheClear,
                    () -> latest.wave(new Wave(new WaveShape(1, 0, 0), List.of(), List.of())),
                    () -> client.account(Address.of(new byte[20])),
                    () -> client.lookup("accounts", KEY));
            for (ThrowingCallable read : reads) {
                MorphogenException refusal = refusal(read);
                assertThat(refusal.facts()).containsEntry("party", "1");
                assertThat(refusal.explain()).contains("Party 1 lags", "is dated " + PAST, "maxAge");
            }
            assertThat(parties.queries()).isZero();
        }
    }

    @Test
    void aChosenBlockMayHaveAnyAgeAndResultsCarryTheTime() {
        serve(PAST, 1, 1);
        parties.party1().coordinators().getFirst().sendHeaders(headers);
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            assertThat(client.atBlock(FIRST).lookup("accounts", KEY).asOf().time())
                    .contains(PAST);
        }
    }

    @Test
    void aChainThatStandsStillNeedsTheSettingThatTheErrorNames() {
        serve(PAST, 1, 1);
        parties.party1().coordinators().getFirst().sendHeaders(headers);
        try (MorphogenClient usual = MorphogenClient.connect(parties.settings());
                MorphogenClient patient =
                        MorphogenClient.connect(parties.settings().withMaxAge(Duration.ZERO))) {
            assertThat(refusal(usual::newest).explain()).contains("Both parties", "maxAge to 0s", "--max-age 0");
            assertThat(patient.lookup("accounts", KEY).asOf().time()).contains(PAST);
        }
    }

    @Test
    void aStateWithoutHeadersHasNoAge() {
        serve(PAST, 11, 1);
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            assertThat(client.lookup("accounts", KEY).asOf().time()).isEmpty();
        }
    }

    @Test
    void theOtherPartysBlocksShowTheAgeWithoutAnyHeaderOrTime() {
        serve(FUTURE, 1, 12);
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            assertThat(refusal(client::newest)).hasMessageContainingAll("Party 0 lags", "is 11 blocks old");
        }
    }

    @Test
    void aMissingHeaderLeavesTheEarlierOfThePartiesTimesAndWithASourceNone() {
        serve(FUTURE, 1, 1);
        parties.party0()
                .change(view -> view.setServesBlocks(true).getServingBuilder().setHeadSince(PAST.getEpochSecond()));
        parties.party1().changeServing(serving -> serving.setHeadSince(FUTURE.getEpochSecond()));
        try (MorphogenClient alone = MorphogenClient.connect(parties.settings());
                MorphogenClient advised = MorphogenClient.connect(parties.settings(), sourceAt(FIRST))) {
            assertThat(refusal(alone::newest)).hasMessageContaining("is dated " + PAST);
            assertThat(refusal(advised::newest)).hasMessageContaining("The age of block " + FIRST + " is unknown");

            parties.party0().coordinators().getFirst().sendHeaders(headers);
            assertThat(advised.newest().time()).contains(FUTURE);
        }
    }

    @Test
    void bothPartiesTogetherMayNotBeFarBehindTheSourceOfHeaders() {
        serve(FUTURE, 1, 1);
        try (MorphogenClient near = MorphogenClient.connect(parties.settings(), sourceAt(FIRST + 8));
                MorphogenClient far = MorphogenClient.connect(parties.settings(), sourceAt(FIRST + 9))) {
            assertThat(near.newest().block().number()).isEqualTo(FIRST);
            assertThat(refusal(far::newest)).hasMessageContaining("9 blocks behind the source of headers");
        }
    }

    @Test
    void aBlockAgesFromItsFirstSightEvenIfTheClockIsBehind() {
        serve(FUTURE, 1, 1);
        AtomicLong nanos = new AtomicLong();
        BlockAges ages = new BlockAges(any -> headers, Optional.empty(), Duration.ofMinutes(2), () -> PAST, nanos::get);
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            ages.asOf(client.view(), BlockChoice.LATEST);
            nanos.addAndGet(Duration.ofMinutes(2).toNanos());
            assertThat(ages.asOf(client.view(), BlockChoice.LATEST).time()).contains(FUTURE);
            nanos.incrementAndGet();
            assertThatThrownBy(() -> ages.asOf(client.view(), BlockChoice.LATEST))
                    .hasMessageContaining("more than 120 s ago");
        }
    }

    @Test
    void aWalletsReadOfAChosenBlockFetchesNoHeader() {
        serve(PAST, 1, 1);
        BlockAges ages = new BlockAges(
                any -> fail("A header was fetched."), Optional.empty(), Duration.ofMinutes(2), () -> FUTURE, () -> 0);
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            StateVersion state = ages.quietlyAsOf(client.view(), new BlockChoice.OfNumber(FIRST));
            assertThat(state.time()).isEmpty();
        }
    }

    private static MorphogenException refusal(ThrowingCallable read) {
        MorphogenException refusal = catchThrowableOfType(MorphogenException.class, read);
        assertThat(refusal).isNotNull();
        assertThat(refusal.reason()).isEqualTo(FailureReason.PARTY_LAGS);
        return refusal;
    }

    /** Gives each party that number of blocks of this time after the snapshot. Nobody sends their headers yet. */
    @Test
    void theHeadOfASourceThatHasStalledIsRefusedAlthoughThePartiesAreFresh() {
        headers.addAll(List.of(header(FIRST, PAST), header(FIRST + 1, FUTURE)));
        FakeChain chain = FakeChain.of(SNAPSHOT)
                .followedBy(headers.getFirst().block())
                .followedBy(headers.getLast().block());
        parties.party0().serve(chain);
        parties.party1().serve(chain);
        parties.party0().coordinators().getFirst().sendHeaders(headers);
        HeadSource stalled = () -> List.of(headers.getFirst().block().hash());
        try (MorphogenClient client = MorphogenClient.connect(parties.settings(), stalled)) {
            assertThat(refusal(client::newest)).hasMessageContainingAll("source of headers", "is dated " + PAST);
        }
    }

    private void serve(Instant time, int blocks0, int blocks1) {
        FakeChain chain = FakeChain.of(SNAPSHOT);
        for (int i = 0; i < Math.max(blocks0, blocks1); i++) {
            headers.add(header(FIRST + i, time));
            chain = chain.followedBy(headers.getLast().block());
        }
        parties.party0().serve(chain.upTo(blocks0));
        parties.party1().serve(chain.upTo(blocks1));
    }

    private static BlockHeader header(long number, Instant time) {
        byte[][] fields = new byte[15][];
        Arrays.fill(fields, Rlp.string(Bytes32.ZERO.bytes()));
        fields[8] = Rlp.string(BigInteger.valueOf(number).toByteArray());
        fields[11] = Rlp.string(BigInteger.valueOf(time.getEpochSecond()).toByteArray());
        return BlockHeader.parse(Rlp.list(fields)).orElseThrow();
    }

    private static HeaderSource sourceAt(long newest) {
        return new HeaderSource() {
            @Override
            public Optional<Bytes32> stateRoot(long number, Bytes32 hash) {
                return Optional.of(Bytes32.ZERO);
            }

            @Override
            public OptionalLong newestNumber() {
                return OptionalLong.of(newest);
            }
        };
    }
}
