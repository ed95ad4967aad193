package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.deploy.cluster.MemberHosts.CHECKOUT;
import static org.morphogen.deploy.cluster.MemberHosts.FIRST;
import static org.morphogen.deploy.cluster.MemberHosts.OTHER;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.party.settings.PartyFolder;
import org.morphogen.party.settings.PrivatePorts;
import org.morphogen.transport.TlsSettings;

/** Another user of a party's machine tries {@code morphogen admin}, the private ports, ZooKeeper and the party's files. */
final class OtherUser {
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

    /** The other party has one machine, and so speaks plain text. */
    static void play(ThreeMembers party) throws Exception {
        // The CAs are no secret.
        party.hosts().machine(FIRST).paste("install -m 644 morphogen-party/member/members.pem .");

        assertThat(tryOn(party, FIRST, MemberHosts.privateAddress(FIRST), Optional.of("members.pem")))
                .contains("needs a certificate of this party", "supervisor: PERMISSION_DENIED")
                .doesNotContain(Files.readString(party.hosts().file(FIRST, "member-token"))
                        .strip());
        assertThat(tryOn(party, OTHER, "127.0.0.1", Optional.empty())).contains("needs the party's token");

        party.awaitSound();
    }

    /** Returns all that the other user has seen, and the party's logs. */
    private static String tryOn(ThreeMembers party, String name, String host, Optional<String> trusted)
            throws Exception {
        SimulatedMachine machine = party.hosts().machine(name);
        Path folder = party.hosts().file(name, "");
        String coordinator = "--coordinator " + host + ":" + FIRST_PORT;
        String changes = machine.paste("morphogen admin " + coordinator + " changes");
        // A folder that 0.8.0 has made is open to everybody.
        machine.paste("chmod o+rx .. . morphogen-party");

        String admin = asOtherUser(machine, "morphogen admin --config morphogen-party/admin.yaml drain node-a")
                + asOtherUser(
                        machine,
                        "morphogen admin " + coordinator
                                + trusted.map(file -> " --tls-trusted " + file).orElse("") + " drain node-a");
        String ports = asOtherUser(
                machine,
                "'%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s:%s/deploy/target/morphogen/lib/*' %s %s %d %s"
                        .formatted(
                                System.getProperty("java.home"),
                                Path.of(PrivatePortCalls.class
                                        .getProtectionDomain()
                                        .getCodeSource()
                                        .getLocation()
                                        .toURI()),
                                CHECKOUT,
                                PrivatePortCalls.class.getName(),
                                host,
                                FIRST_PORT,
                                trusted.orElse("")));
        String readable = asOtherUser(machine, "find morphogen-party -type f -readable 2>/dev/null");
        String files = asOtherUser(machine, "find morphogen-party -type f -readable -exec cat {} + 2>/dev/null");
        String processes = asOtherUser(machine, "cat /proc/[0-9]*/cmdline 2>/dev/null");
        String seen =
                admin + ports + files + processes + logs(folder) + party.hosts().outputs(name);

        System.out.println("Another user of " + name + " is told:\n" + admin + "and can read only:\n" + readable);
        assertThat(admin).contains("admin.yaml: permission denied");
        assertThat(ports).contains(PrivatePortCalls.REFUSALS, "morphogen_");
        assertThat(readable).contains("party.json");
        assertThat(asOtherUser(machine, "find morphogen-party -writable 2>/dev/null"))
                .isEmpty();
        assertThat(seen)
                .contains("--password-file")
                .doesNotContain(secrets(folder))
                .doesNotContain("PRIVATE KEY");
        assertThat(party.admin(name, "changes")).isEqualTo(changes);
        return seen;
    }

    private static String asOtherUser(SimulatedMachine machine, String command)
            throws IOException, InterruptedException {
        return machine.paste(
                "setpriv --reuid 65534 --regid 65534 --clear-groups env HOME=/nonexistent " + command + " || true");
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
