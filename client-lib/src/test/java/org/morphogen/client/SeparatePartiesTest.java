package org.morphogen.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.assertj.core.api.Assumptions.assumeThatCode;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.client.party.FakeChain;
import org.morphogen.client.party.FakeNode;
import org.morphogen.client.party.FakeParty;
import org.morphogen.client.party.FakeSnapshot;
import org.morphogen.client.party.Layout;
import org.morphogen.client.party.TwoParties;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.Endpoint;

/** Party 1 lists a node of party 0 as its own, so that one process would get both keys of each pair. */
final class SeparatePartiesTest {
    private static final FakeSnapshot SNAPSHOT = FakeSnapshot.of(23);

    private TwoParties parties;

    @BeforeEach
    void start() {
        parties = TwoParties.start(SNAPSHOT, new Layout(1, 1, 1));
    }

    @AfterEach
    void stop() {
        parties.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.01", "127.1", "LOCALHOST", "localhost.", "[::1]", "[::ffff:127.0.0.1]"})
    void aNodeIsKnownInEverySpelling(String host) {
        FakeNode node = parties.party0().nodes().getFirst();
        name(parties.party1(), host + ":" + node.endpoint().port());

        assertThat(refusal()).hasMessageContaining("Both parties name");
        assertThat(node.received()).isEmpty();
    }

    @Test
    void aNodeIsKnownByItsNameAndItsAddress() throws IOException {
        assumeThatCode(InetAddress::getLocalHost).doesNotThrowAnyException();
        InetAddress self = InetAddress.getLocalHost();
        assumeThat(self).isInstanceOf(Inet4Address.class);
        name(parties.party0(), self.getHostName() + ":7777");
        name(parties.party1(), self.getHostAddress() + ":7777");

        assertThat(refusal()).hasMessageContaining("Both parties name");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.01", "127.1", "localhost.", "::1", "::ffff:127.0.0.1"})
    void aCoordinatorIsKnownInEverySpelling(String host) {
        PartySettings party0 = PartySettings.onLoopback(List.of(new Endpoint("127.0.0.1", 7000)));
        PartySettings party1 = PartySettings.onLoopback(List.of(new Endpoint(host, 7000)));

        assertThat(catchThrowableOfType(IllegalArgumentException.class, () -> ClientSettings.of(party0, party1)))
                .hasMessageContaining("is also listed under party0");
    }

    /** This happens behind another address or a forwarded port, where only the node itself can reveal its party. */
    @Test
    void aNodeThatStatesTheOtherPartyGetsNoKeys() {
        try (FakeNode sameProcess = new FakeNode(0, FakeChain.of(SNAPSHOT))) {
            name(parties.party1(), sameProcess.endpoint().toString());

            assertThat(refusal()).hasMessageContaining("should belong to party 1 but reports 0");
            assertThat(sameProcess.received()).isEmpty();
        }
    }

    /** Makes this endpoint the party's only node. */
    private static void name(FakeParty party, String endpoint) {
        party.changeServing(
                serving -> serving.getShardsBuilder(0).getReplicasBuilder(0).setEndpoint(endpoint));
    }

    private MorphogenException refusal() {
        MorphogenException refusal = catchThrowableOfType(MorphogenException.class, () -> {
            try (MorphogenClient client = MorphogenClient.connect(parties.settings())) {
                client.lookup(
                        "accounts",
                        SNAPSHOT.table("accounts").entries().getFirst().key());
            }
        });
        assertThat(refusal).isNotNull();
        assertThat(refusal.reason()).isEqualTo(FailureReason.PARTY_MISBEHAVES);
        return refusal;
    }
}
