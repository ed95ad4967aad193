package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.party.FakeState;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.TwoParties;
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
