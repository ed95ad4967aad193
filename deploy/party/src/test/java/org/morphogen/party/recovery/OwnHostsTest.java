package org.morphogen.party.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.cluster.otherparty.HostEndpoint;
import org.morphogen.coordinator.cluster.otherparty.OtherHosts;
import org.morphogen.party.certificate.PartyCa;
import org.morphogen.party.member.MemberFolder;
import org.morphogen.party.member.Roster;
import org.morphogen.protocol.v1.Member;
import org.morphogen.protocol.v1.RosterRecord;
import org.morphogen.runtime.lifecycle.MonotonicClock;
import org.morphogen.server.grpc.GrpcServers;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyDialer;
import org.morphogen.transport.Route;
import org.morphogen.transport.TlsSettings;
import org.morphogen.transport.TrustSettings;

/** A machine has taken over the name of one that has been removed, and both have a valid certificate for it. */
@Tag("slow")
class OwnHostsTest {
    @TempDir
    private Path folder;

    @Test
    void theStatementCountsOnlyOverTheReplacementsOwnCertificate() throws IOException {
        Path shown = certificate("shown.pem");
        Optional<Path> own = Optional.of(shown);
        Server server = GrpcServers.server(
                        new Endpoint("127.0.0.1", 0),
                        new TlsSettings(own, own, Optional.empty(), Optional.empty(), Optional.empty(), false),
                        List.of(new HostEndpoint(Optional.of(HostEndpoint.statementIn(folder)))),
                        List.of(),
                        Thread::startVirtualThread)
                .start();
        try {
            Endpoint address = new Endpoint("127.0.0.1", server.getPort());
            Member replacement = machine(2, address, Member.State.ACTIVE);
            Roster roster = new Roster(RosterRecord.newBuilder()
                    .addRemoved(machine(1, address, Member.State.ABANDONED))
                    .addMembers(replacement)
                    .build());
            MemberFolder member = new MemberFolder(folder.resolve("2"));
            TrustSettings trust =
                    new TrustSettings(Optional.of(folder.resolve("public/authority.pem")), false, Optional.empty());
            OtherHosts hosts = new OtherHosts(
                    List.of(address), new PartyDialer(trust, Route.DIRECT), List.of(), MonotonicClock.SYSTEM);

            new OwnHosts(member, folder, own).state(roster, replacement);
            assertThat(hosts.refresh().members())
                    .singleElement()
                    .satisfies(host -> assertThat(host.tlsKey().orElseThrow()).hasSize(32));

            // Now the server is the removed machine, which passes on what the replacement has signed.
            new OwnHosts(member, folder, Optional.of(certificate("elsewhere.pem"))).state(roster, replacement);
            assertThat(hosts.refresh().failures()).singleElement().asString().contains("has not proved");
        } finally {
            server.shutdownNow();
        }
    }

    private Path certificate(String name) {
        PartyCa.in(folder.resolve("public"), "public").issueCombined(folder.resolve(name), "CN=pir", "127.0.0.1");
        return folder.resolve(name);
    }

    private Member machine(int number, Endpoint address, Member.State state) {
        PartyCa ca = PartyCa.in(folder.resolve(Integer.toString(number)), "machine " + number);
        return Member.newBuilder()
                .setNumber(number)
                .setName("https://" + address)
                .setCa(ByteString.copyFrom(ca.encoded()))
                .setState(state)
                .build();
    }
}
