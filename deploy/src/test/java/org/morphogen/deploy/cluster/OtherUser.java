package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.deploy.cluster.MemberHosts.CHECKOUT;
import static org.morphogen.deploy.cluster.MemberHosts.FIRST;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PrivatePorts;
import org.morphogen.transport.TlsSettings;

/** Another user of a party's machine tries {@code morphogen admin}, the private ports, ZooKeeper and the party's files. */
final class OtherUser {
    private static final String BECOME = "setpriv --reuid 65534 --regid 65534 --clear-groups env HOME=/nonexistent ";
    private static final int FIRST_PORT = 7401;

    private OtherUser() {}

    /** The short form has no second user. TCP tells no user, so it calls without the secrets, and looks at the files' rights. */
    static void play(PartyService party) throws Exception {
        PrivatePorts ports = new PrivatePorts(party.listen().port() + 1);
        PrivatePortCalls calls = new PrivatePortCalls("127.0.0.1", ports, TlsSettings.NONE);
        List<String> secrets = secrets(party.file(""));
        List<String> arguments = party.handle()
                .descendants()
                .flatMap(child -> child.info().commandLine().stream())
                .toList();

        assertThat(calls.outcomes()).isEqualTo(PrivatePortCalls.REFUSALS);
        assertThat(calls.pages() + arguments + party.output() + logs(party.file("")))
                .contains("--password-file")
                .doesNotContain(secrets);
        assertThat(Launched.inJvm(
                                "admin", "--coordinator=" + ports.of(PrivatePorts.Port.COORDINATOR), "drain", "node-a")
                        .err())
                .contains("needs the party's token");
        for (String file : List.of("admin-token", "zookeeper-password", "join-token", "logs", "run", "snapshots")) {
            assertThat(Files.getPosixFilePermissions(party.file(file)))
                    .as(file)
                    .noneMatch(right -> right.name().startsWith("OTHERS"));
        }
    }

    static void play(ThreeMembers party) throws Exception {
        SimulatedMachine machine = party.hosts().machine(FIRST);
        Path folder = party.hosts().file(FIRST, "");
        String address = MemberHosts.privateAddress(FIRST);
        String changes = party.admin(FIRST, "changes");
        // The CAs are no secret, and a folder that 0.8.0 has made is open to everybody.
        machine.paste("install -m 644 morphogen-party/member/members.pem . && chmod o+rx .. . morphogen-party");

        String admin = machine.paste("""
                ! %1$s morphogen admin --config morphogen-party/admin.yaml drain node-a
                ! %1$s morphogen admin --coordinator %2$s:%3$d --tls-trusted members.pem drain node-a
                """.formatted(BECOME, address, FIRST_PORT));
        String ports = machine.paste(
                "%s '%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s:%s/deploy/target/morphogen/lib/*' %s %s %d members.pem"
                        .formatted(
                                BECOME,
                                System.getProperty("java.home"),
                                Path.of(PrivatePortCalls.class
                                        .getProtectionDomain()
                                        .getCodeSource()
                                        .getLocation()
                                        .toURI()),
                                CHECKOUT,
                                PrivatePortCalls.class.getName(),
                                address,
                                FIRST_PORT));
        String readable = machine.paste(BECOME + "find morphogen-party -type f -readable 2>/dev/null || true");
        String writable = machine.paste(BECOME + "find morphogen-party -writable 2>/dev/null || true");
        String files =
                machine.paste(BECOME + "find morphogen-party -type f -readable -exec cat {} + 2>/dev/null || true");
        String processes =
                machine.paste(BECOME + "sh -c 'cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ' 2>/dev/null || true");

        System.out.println("Another user is told:\n" + admin + "and can read only:\n" + readable);
        assertThat(admin).contains("admin.yaml", "needs a certificate of this party");
        assertThat(ports).contains(PrivatePortCalls.REFUSALS + "supervisor: PERMISSION_DENIED\n", "morphogen_");
        assertThat(readable).contains("party.json");
        assertThat(writable).isEmpty();
        assertThat(processes).contains("--password-file");
        List<String> secrets = secrets(folder);
        secrets.add(Files.readString(folder.resolve("member-token")).strip());
        assertThat(admin
                        + ports
                        + files
                        + processes
                        + logs(folder)
                        + party.hosts().outputs(FIRST))
                .doesNotContain(secrets)
                .doesNotContain("PRIVATE KEY");
        assertThat(party.admin(FIRST, "changes")).isEqualTo(changes);
        party.awaitSound();
    }

    private static List<String> secrets(Path folder) throws IOException {
        List<String> secrets = new ArrayList<>();
        for (String file : List.of("admin-token", "zookeeper-password", "join-token")) {
            secrets.add(Files.readString(folder.resolve(file)).strip());
        }
        return secrets;
    }

    private static String logs(Path folder) throws IOException {
        StringBuilder all = new StringBuilder();
        for (Path log : PartyFolder.list(new PartyFolder(folder).logs())) {
            all.append(Files.readString(log));
        }
        return all.toString();
    }
}
