package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.client.lookup.Absent;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.party.FakeSnapshot;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.TwoParties;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/** A client that has only two names learns the parties' numbers and their chain id from their views. */
final class NamedPartiesTest {
    private static final FakeSnapshot SNAPSHOT = FakeSnapshot.of(21);
    private static final Address ABSENT = Address.of(new byte[20]);

    private final TwoParties parties = TwoParties.start(SNAPSHOT, Layout.TWO_BY_TWO);

    @AfterEach
    void stop() {
        parties.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void namesComeInEitherOrder(int first) {
        try (MorphogenClient client = connect(first)) {
            assertThat(client.lookup("accounts", ABSENT)).isInstanceOf(Absent.class);
        }
    }

    /** A further component would break this pattern, which users' programs may have. */
    @Test
    void namesThePartiesInTheOrderOfTheirNumbers() {
        for (int first : new int[] {0, 1}) {
            try (MorphogenClient client =
                    MorphogenClient.connectInAnyOrder(ClientSettings.named(name(first), name(1 - first)))) {
                assertThat(client.parties())
                        .containsExactly(PartySettings.named(name(0)), PartySettings.named(name(1)));
            }
        }
    }

    @Test
    void theSettingsKeepTheirComponents() {
        Object settings = ClientSettings.named("a.onion", "b.onion");

        assertThat(
                        settings
                                instanceof
                                ClientSettings(var _, var _, var _, var _, var _, var _, var _, var _, var _, var _))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 1, are both party 1", "1, 0, are both party 0", "1, 2, neither party", "0, -1, neither party"})
    void aPartyCanClaimOnlyTheFreeNumber(int liar, int claim, String words) {
        parties.party(liar).change(view -> view.setParty(claim));

        assertRefused(() -> connect(0).close(), FailureReason.PARTY_MISBEHAVES, words);
    }

    @Test
    void aPartyCannotChangeItsNumberLater() {
        try (MorphogenClient client = connect(1)) {
            parties.party1().change(view -> view.setParty(0));
            await().untilAsserted(() -> assertThatThrownBy(client::newest).isInstanceOf(MorphogenException.class));

            assertRefused(() -> client.lookup("accounts", ABSENT), FailureReason.PARTY_MISBEHAVES, "for party 0");
        }
    }

    @Test
    void swappedNumbersAreToldAsSuch() {
        ClientSettings swapped = ClientSettings.of(PartySettings.named(name(1)), PartySettings.named(name(0)));

        assertRefused(
                () -> MorphogenClient.connect(swapped).close(),
                FailureReason.PARTY_MISBEHAVES,
                "The parties are swapped",
                "Give " + name(0) + " as party0");
    }

    @ParameterizedTest
    @CsvSource({"5, 5, 5", "5, 0, 0", "0, 5, 0", "0, 0, 0", "-1, -1, 0", "5, 9007199254740992, 0"})
    void theChainIdCountsIfBothStateIt(long zero, long one, long taken) {
        state(zero, one);

        try (MorphogenClient client = connect(1)) {
            assertThat(client.chainId().orElse(0)).isEqualTo(taken);
        }
    }

    @Test
    void partiesOfTwoChainsAreRefusedAtOnceOrLater() {
        state(5, 5);
        try (MorphogenClient client = connect(1)) {
            state(5, 7);
            await().until(() -> client.statedChainIds().equals(List.of(OptionalLong.of(5), OptionalLong.of(7))));

            assertRefused(() -> client.lookup("accounts", ABSENT), FailureReason.PARTIES_DISAGREE, "ids, 5 and 7");
            assertRefused(() -> connect(0).close(), FailureReason.PARTIES_DISAGREE, "ids, 5 and 7");
        }
    }

    private void state(long zero, long one) {
        parties.party0().change(view -> view.setChainId(zero));
        parties.party1().change(view -> view.setChainId(one));
    }

    private String name(int party) {
        return parties.party(party).endpoints().getFirst().toString();
    }

    private MorphogenClient connect(int first) {
        return MorphogenClient.connectInAnyOrder(ClientSettings.named(name(first), name(1 - first)));
    }

    private void assertRefused(Runnable call, FailureReason reason, String... words) {
        assertThatThrownBy(call::run).isInstanceOfSatisfying(MorphogenException.class, e -> {
            assertThat(e.reason()).isEqualTo(reason);
            assertThat(e.explain()).contains(words);
        });
        assertThat(parties.queries()).isZero();
    }
}
