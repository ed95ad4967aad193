package org.morphogen.coordinator.upkeep.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.morphogen.coordinator.upkeep.join.FakeMember.list;
import static org.morphogen.coordinator.upkeep.join.FakeMember.state;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.cluster.otherparty.HostFile;
import org.morphogen.coordinator.cluster.otherparty.HostStore;
import org.morphogen.coordinator.cluster.otherparty.MemberHost;
import org.morphogen.coordinator.cluster.otherparty.OtherHosts;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.HostList;
import org.morphogen.protocol.v1.OtherPartyRecord;
import org.morphogen.protocol.v1.PairRequest;
import org.morphogen.protocol.v1.PartyHost;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyDialer;

/** The settings name only the first of the other party's three machines, and that one is removed. */
class RemovedMachineTest {
    private static final String OLD_TOKEN = "0123456789abcdef";
    private static final String NEW_TOKEN = "fedcba9876543210";

    @TempDir
    private Path folder;

    private FakeMember first;
    private FakeMember second;
    private FakeMember third;
    private Path token;
    private OtherHosts hosts;
    private long nanos;

    @BeforeEach
    void start() throws IOException {
        token = Files.writeString(folder.resolve("new"), NEW_TOKEN);
        first = new FakeMember(Files.writeString(folder.resolve("old"), OLD_TOKEN));
        second = new FakeMember(token);
        third = new FakeMember(token);
        state(list(List.of(first, second, third)), first, second, third);
        hosts = open(List.of(first), HostFile.in(folder));
    }

    @AfterEach
    void stop() {
        Stream.of(first, second, third).forEach(FakeMember::close);
    }

    private OtherHosts open(List<FakeMember> named, HostStore... stores) {
        List<Endpoint> configured = named.stream().map(one -> one.endpoint).toList();
        return new OtherHosts(configured, PartyDialer.LOOPBACK, List.of(stores), () -> nanos);
    }

    private void restart() {
        hosts = open(List.of(first), HostFile.in(folder));
    }

    private void removeFirst() {
        assertGetTokens(first, second, third);
        state(list(List.of(second, third), first.host()), second, third);
    }

    /** No fake serves, so a call goes to every host that may get it. */
    private void assertGetTokens(FakeMember... expected) {
        Stream.of(first, second, third).forEach(one -> one.tokens.set(0));
        try (JoinClient client = new JoinClient(hosts, token)) {
            assertThatThrownBy(client::describe).isInstanceOf(MorphogenException.class);
        }
        assertThat(Stream.of(first, second, third).filter(one -> one.tokens.get() > 0))
                .containsExactly(expected);
    }

    private void passHour() {
        var _ = hosts.refresh();
        nanos += Duration.ofHours(1).toNanos();
    }

    @Test
    void theListOutlastsTheNamedHostAndARestart() {
        assertGetTokens(first, second, third);
        first.close();
        restart();
        assertGetTokens(second, third);
    }

    @Test
    void itGetsNoTokenEvenAsTheOnlyHostThatAnswers() {
        removeFirst();
        assertGetTokens(second, third);
        assertThat(hosts.named()).containsExactly(second.endpoint, third.endpoint);

        second.isSilent = third.isSilent = true;
        restart();
        passHour();
        assertGetTokens();
    }

    @Test
    void aListOfItsOwnIsOutvotedAlthoughItCameFirst() {
        removeFirst();
        state(list(List.of(first), second.host(), third.host()), first);
        second.isSilent = third.isSilent = true;
        assertGetTokens(first);

        second.isSilent = false;
        passHour();
        assertGetTokens();

        third.isSilent = false;
        assertGetTokens(second, third);
    }

    @Test
    void oneMembersWordShutsItOutForGoodAlthoughAnotherHasAnOldRoster() {
        assertGetTokens(first, second, third);
        state(list(List.of(second, third), first.host()), second);
        assertGetTokens(second, third);

        second.isSilent = true;
        restart();
        passHour();
        assertGetTokens(third);
    }

    @Test
    void aRestoredMemberDoesNotBringItBack() {
        HostList old = list(List.of(first, second, third));
        removeFirst();
        assertGetTokens(second, third);
        state(old, second, third);
        assertGetTokens(second, third);
    }

    @Test
    void theSurvivorOfTwoIsFollowedAfterAnHour() {
        state(list(List.of(first, second)), first, second);
        assertGetTokens(first, second);
        first.isSilent = true;
        state(list(List.of(second, third), first.host()), second, third);
        assertGetTokens(second);

        passHour();
        assertGetTokens(second, third);
    }

    @Test
    void aDisputeOfTwoStopsTheTokensUntilTheOperatorNamesAHost() {
        state(list(List.of(first, second)), first, second);
        assertGetTokens(first, second);
        state(list(List.of(second), first.host()), second);
        state(list(List.of(first), second.host()), first);
        assertGetTokens();
        second.isSilent = true;
        passHour();
        assertGetTokens();

        second.isSilent = false;
        hosts = open(List.of(second), HostFile.in(folder));
        assertGetTokens(second);
    }

    @Test
    void otherSettingsDoNotReadmitIt() {
        removeFirst();
        assertGetTokens(second, third);
        second.isSilent = third.isSilent = true;
        hosts = open(List.of(first, second), HostFile.in(folder));
        assertGetTokens();
    }

    @Test
    void aReplacementAtItsAddressMustProveItsKeyAndItsConnection() {
        PartyHost removed = first.host();
        removeFirst();
        first.replace();
        HostList replaced = list(List.of(second, third, first), removed);
        state(replaced, second, third);
        assertGetTokens(second, third);

        first.signed = second.signed;
        assertGetTokens(second, third);

        // The replacement's own statement, over a connection that does not end at the replacement.
        first.state(replaced, ByteString.copyFromUtf8("the key of another connection"));
        assertGetTokens(second, third);

        state(replaced, first);
        assertGetTokens(first, second, third);
    }

    @Test
    void aCallOverAnotherConnectionThanTheProvenOneSendsNothing() {
        MemberHost proven = new MemberHost(second.endpoint, Optional.of(ByteString.copyFromUtf8("another key")));
        assertThat(JoinClient.isAccepted(NEW_TOKEN, List.of(proven), PartyDialer.LOOPBACK))
                .isFalse();
        assertThat(second.tokens).hasValue(0);
    }

    @Test
    void itCannotHandOverATokenAndTheNewOneWaitsUntilTheRemovalIsKnown() {
        Path received = folder.resolve("received");
        Pairing pairing = new Pairing(received, Optional.of(hosts));
        PairRequest honest = PairRequest.newBuilder()
                .setJoinToken(NEW_TOKEN)
                .addRemoved(first.host())
                .build();
        removeFirst();
        first.tokens.set(0);
        second.isSilent = third.isSilent = true;
        assertThatThrownBy(() -> pairing.accept(honest)).hasMessageContaining("not heard of that removal");
        assertThat(received).doesNotExist();

        second.isSilent = false;
        pairing.accept(honest);
        PairRequest forged = PairRequest.newBuilder().setJoinToken(OLD_TOKEN).build();
        assertThatThrownBy(() -> pairing.accept(forged)).hasMessageContaining("No member");
        assertThat(received).hasContent(NEW_TOKEN);
        assertThat(first.tokens).hasValue(0);
    }

    @Test
    void aNewCoordinatorSendsNothingUntilItHasWhatItsPartyKnows() throws IOException {
        removeFirst();
        assertGetTokens(second, third);
        state(list(List.of(first)), first);
        var shared = new HostStore() {
            volatile boolean isUp;

            @Override
            public Optional<OtherPartyRecord> read() {
                return HostFile.in(folder).read().filter(_ -> isUp);
            }

            @Override
            public boolean hasAnswered() {
                return isUp;
            }
        };
        HostFile damaged = new HostFile(Files.writeString(folder.resolve("damaged"), "not gzip"));
        hosts = open(List.of(first), damaged, shared);
        assertGetTokens();

        shared.isUp = true;
        assertGetTokens(second, third);
        assertThat(damaged.read()).isEqualTo(shared.read());
    }

    @Test
    void aListWithHostsThatMayNotBeCalledIsIgnored() {
        PartyHost exposed = second.host().toBuilder().setAddress("no address").build();
        state(list(List.of(first)).toBuilder().addHosts(exposed).build(), first);
        assertGetTokens(first);
        assertThat(hosts.named()).containsExactly(first.endpoint);
    }
}
