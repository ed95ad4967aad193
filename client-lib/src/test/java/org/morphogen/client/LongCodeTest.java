package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.party.FakeState;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.Reaction;
import org.morphogen.client.party.TwoParties;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.UnfinishedCodes;
import org.morphogen.client.proof.Wave;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/** Code of 65,536 bytes, the longest that Amsterdam allows. */
class LongCodeTest {
    private static final int LONGEST = 65_536;
    private static final FakeState STATE = FakeState.of(52, LONGEST);

    private final TwoParties parties = TwoParties.start(STATE.snapshot(), new Layout(1, 1, 1));

    @BeforeEach
    void serve() {
        parties.party0().serve(STATE.chain());
        parties.party1().serve(STATE.chain());
    }

    @AfterEach
    void stop() {
        parties.close();
    }

    private void state(int zero, int one) {
        parties.party0().change(view -> view.setMaxCodeBytes(zero));
        parties.party1().change(view -> view.setMaxCodeBytes(one));
    }

    @Test
    void isReadIfBothPartiesStateItsLengthAndWhatIsSentDoesNotTellIt() {
        state(LONGEST, LONGEST);

        Transcripts forLong = Transcripts.ofNewClient(
                parties,
                client -> assertThat(client.code(STATE.smallContract()).code())
                        .hasSize(LONGEST)
                        .isEqualTo(STATE.code().bytes()));

        assertThat(Transcripts.ofNewClient(parties, client -> client.code(Address.of(new byte[20]))))
                .isEqualTo(forLong);
    }

    private static Wave wave() {
        Address contract = STATE.smallContract();
        return new Wave(new WaveShape(1, 0, 2), List.of(new AccountSlots(contract, List.of())), List.of(contract));
    }

    private ProvenWave send(Wave wave) {
        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            return client.atBlock(BlockChoice.LATEST).wave(wave);
        }
    }

    private Transcripts traffic(Wave wave) {
        return Transcripts.ofNewClient(
                parties, client -> client.atBlock(BlockChoice.LATEST).wave(wave));
    }

    @Test
    void takesOneWaveWithoutAPool() {
        state(LONGEST, LONGEST);

        assertThat(send(wave()).codes().values()).containsExactly(STATE.code().bytes());
    }

    @Test
    void takesTwoWavesWithAPoolAndBothLookLikeAnEmptyOneUnderOsaka() {
        Wave empty = new Wave(wave().shape(), List.of(), List.of());
        Transcripts underOsaka = traffic(empty);
        assertThat(traffic(empty.withUnfinished(UnfinishedCodes.NONE))).isEqualTo(underOsaka);
        state(LONGEST, LONGEST);

        Wave first = wave().withUnfinished(UnfinishedCodes.NONE);
        ProvenWave half = send(first);
        Wave second = wave().withUnfinished(half.unfinished());
        ProvenWave whole = send(second);

        assertThat(half.codes()).isEmpty();
        assertThat(half.failures()).isEmpty();
        assertThat(whole.codes().values()).containsExactly(STATE.code().bytes());
        assertThat(whole.unfinished().isEmpty()).isTrue();
        assertThat(List.of(traffic(first), traffic(second))).containsOnly(underOsaka);
    }

    @Test
    void itsPagesOutlastAWaveWithoutCodeButNeitherAWrongSealNorALowerLimit() {
        state(LONGEST, LONGEST);
        UnfinishedCodes half = send(wave().withUnfinished(UnfinishedCodes.NONE)).unfinished();
        Wave withoutCode = new Wave(new WaveShape(1, 0, 0), List.of(), List.of()).withUnfinished(half);
        assertThat(send(withoutCode).unfinished()).isSameAs(half);

        state(LONGEST, 0);
        ProvenWave tooLong = send(wave().withUnfinished(half));
        assertThat(tooLong.failures().values())
                .map(MorphogenException::reason)
                .containsExactly(FailureReason.SETTINGS_INVALID);
        assertThat(tooLong.unfinished().isEmpty()).isTrue();

        parties.party1().nodes().forEach(node -> node.react(Reaction.adding(_ -> new byte[] {1})));
        assertThat(send(withoutCode).unfinished().isEmpty()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "65536, 0", "65537, 65537", "-1, -1"})
    void isOtherwiseTooLongForTheSettingAndNoLie(int zero, int one) {
        state(zero, one);

        try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
            // Three lies would silence the client.
            for (int time = 0; time < 4; time++) {
                assertThatThrownBy(() -> client.code(STATE.smallContract()))
                        .isInstanceOfSatisfying(
                                MorphogenException.class,
                                e -> assertThat(e.reason()).isEqualTo(FailureReason.SETTINGS_INVALID))
                        .hasMessageContainingAll("maxCodeBytes", "26364");
            }
        }
    }
}
