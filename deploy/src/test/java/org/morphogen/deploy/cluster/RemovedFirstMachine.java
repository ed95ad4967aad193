package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.morphogen.deploy.cluster.MemberHosts.FIRST;
import static org.morphogen.deploy.cluster.MemberHosts.OTHER;
import static org.morphogen.deploy.cluster.MemberHosts.SECOND;
import static org.morphogen.deploy.cluster.MemberHosts.THIRD;

import com.google.common.base.Stopwatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import org.awaitility.core.ThrowingRunnable;
import org.morphogen.coordinator.cluster.otherparty.HostEndpoint;
import org.morphogen.fixture.Waits;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.protocol.v1.HostStatement;
import org.morphogen.runtime.disk.WorkFolder;

/**
 * The only machine whose name the other party and a gateway were given is removed, and never learns of it. Then the other
 * party loses its rows. Two members are left.
 */
final class RemovedFirstMachine {
    private static final String RECEIVED = "snapshots/.other-join-token";
    private static final String WARNING = "REMOVED_NAME_ANSWERS";

    private RemovedFirstMachine() {}

    static void play(ThreeMembers party) throws Exception {
        MemberHosts hosts = party.hosts();
        SimulatedMachine.Service gateway = startGateway(hosts, "first");
        Path stored = hosts.machine(OTHER).home().resolve("wallet/private/hosts.json");
        until(() -> assertThat(stored).content().contains(SECOND, THIRD));
        gateway.end(ProcessHandle::destroy);
        until(() -> requireSame(hosts, FIRST, OTHER));
        String oldOfOther = Files.readString(hosts.file(FIRST, RECEIVED));

        requireProofOfItsCertificate(hosts);
        remove(party);
        loseRowsAndToken(hosts);
        until(() -> requireSame(hosts, SECOND, OTHER));
        System.out.println("fresh answers " + party.wallet().awaitFresh() + " s after the rejoin");

        assertThat(hosts.service(FIRST).process().isAlive()).isTrue();
        assertThat(Files.readString(hosts.file(FIRST, RECEIVED)))
                .isEqualTo(oldOfOther)
                .isNotEqualTo(Files.readString(hosts.file(OTHER, "join-token")));
        requireSame(hosts, OTHER, SECOND);
        until(() -> assertThat(party.admin(SECOND, "status --output json")).contains(WARNING));

        hosts.switchOff(FIRST);
        Stopwatch time = Stopwatch.createStarted();
        startGateway(hosts, "second").end(ProcessHandle::destroy);
        System.out.println("a gateway that knows only the first name answered after " + time);
        until(() -> assertThat(party.admin(SECOND, "status --output json")).doesNotContain(WARNING));
    }

    /** A replacement that takes over a name depends on this. */
    private static void requireProofOfItsCertificate(MemberHosts hosts) throws Exception {
        HostStatement signed =
                HostStatement.parseFrom(HostEndpoint.read(HostEndpoint.statementIn(hosts.file(SECOND, "snapshots")))
                        .getStatement());
        String shown = hosts.machine(OTHER)
                .paste("openssl s_client -connect " + SECOND
                        + ":443 </dev/null 2>/dev/null | openssl x509 -pubkey -noout"
                        + " | openssl pkey -pubin -outform der | sha256sum");
        assertThat(shown)
                .startsWith(HexFormat.of().formatHex(signed.getTlsKeySha256().toByteArray()) + " ");
    }

    private static void remove(ThreeMembers party) throws Exception {
        MemberHosts hosts = party.hosts();
        hosts.machine(FIRST).cut(MemberHosts.privateAddress(SECOND), MemberHosts.privateAddress(THIRD));
        until(() -> hosts.machine(SECOND).paste("morphogen admin remove " + FIRST + " --force"));
        Stopwatch time = Stopwatch.createStarted();
        until(() -> {
            assertThat(Files.readString(hosts.file(SECOND, "join-token")))
                    .isNotEqualTo(Files.readString(hosts.file(FIRST, "join-token")));
            requireSame(hosts, OTHER, SECOND);
        });
        System.out.println("the other party had the new token " + time + " after the removal");
    }

    /** Its list of hosts goes too, so that it must take that from ZooKeeper. */
    private static void loseRowsAndToken(MemberHosts hosts) throws Exception {
        hosts.stop(OTHER);
        WorkFolder.remove(hosts.file(OTHER, "node"));
        for (Path entry : PartyFolder.list(hosts.file(OTHER, "snapshots"))) {
            if (Files.isDirectory(entry)) {
                WorkFolder.remove(entry);
            }
        }
        Files.delete(hosts.file(OTHER, "snapshots/.other-party-hosts"));
        Files.delete(hosts.file(OTHER, "join-token"));
        Stopwatch time = Stopwatch.createStarted();
        SimulatedMachine.Service other = hosts.startAgain(OTHER);
        other.awaitOutput("so the party is rejoining " + SECOND);
        other.awaitOutput("SERVING at block");
        System.out.println("the other party served again " + time + " after its start");
    }

    /** Returns once the gateway has answered. */
    private static SimulatedMachine.Service startGateway(MemberHosts hosts, String run) throws Exception {
        SimulatedMachine desk = hosts.machine(OTHER);
        SimulatedMachine.Service gateway = desk.serve(
                run + "-gateway", "exec morphogen gateway %s %s --folder wallet --no-evm".formatted(FIRST, OTHER));
        String request = "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"eth_getBalance\",\"params\":[\"%s\",\"latest\"]}"
                .formatted(PaymentChain.PAYEE);
        until(() -> assertThat(desk.paste("curl -s --noproxy '*' -m 20 -H 'content-type: application/json' -d '"
                        + request + "' http://127.0.0.1:8545"))
                .contains("\"result\""));
        return gateway;
    }

    private static void requireSame(MemberHosts hosts, String holder, String owner) {
        assertThat(hosts.file(holder, RECEIVED)).hasSameTextualContentAs(hosts.file(owner, "join-token"));
    }

    private static void until(ThrowingRunnable assertion) {
        await().atMost(Waits.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }
}
