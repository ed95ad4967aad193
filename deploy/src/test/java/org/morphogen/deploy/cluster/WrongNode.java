package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.morphogen.deploy.cluster.MemberHosts.FIRST;
import static org.morphogen.deploy.cluster.MemberHosts.OTHER;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.google.common.base.Stopwatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.morphogen.deploy.cluster.BitFlips.Fault;

/** The node on the leader's machine flips bits, and the other party lies to the leader. */
final class WrongNode {
    private static final Duration POLL = Duration.ofSeconds(1);
    /** One wrong answer in a hundred escapes for this long in fewer than one run of 10^9. */
    private static final Duration LONGEST = Duration.ofMinutes(20);

    private final ThreeMembers party;
    private final MemberHosts hosts;
    private final String machine;
    private final String node;
    private final BitFlips flips;

    private WrongNode(ThreeMembers party) throws Exception {
        this.party = party;
        this.hosts = party.hosts();
        String leader = admin(FIRST, "status").required("leader").asText();
        this.machine = ThreeMembers.ALL.stream()
                .filter(name ->
                        setting(name, "coordinator.yaml", "coordinatorId").equals(leader))
                .findFirst()
                .orElseThrow();
        this.node = setting(machine, "node.yaml", "nodeId");
        this.flips = attach(machine);
    }

    static void play(ThreeMembers party) throws Exception {
        WrongNode bad = new WrongNode(party);
        bad.flip(Fault.EVERY_ANSWER);
        bad.flip(Fault.SUBQUERIES);
    }

    static void playRarely(ThreeMembers party) throws Exception {
        new WrongNode(party).flip(Fault.ONE_IN_A_HUNDRED);
    }

    static void playBesideALyingParty(ThreeMembers party) throws Exception {
        WrongNode bad = new WrongNode(party);
        BitFlips lies = bad.attach(OTHER);
        lies.set(Fault.AUDITS);
        bad.awaitProblem(FIRST, "ROWS_DIFFER");
        assertThat(bad.admin(FIRST, "nodes").toString()).doesNotContain("SHUT_OUT");
        bad.flips.set(Fault.EVERY_ANSWER);
        bad.awaitShutOut("beside a lying party");
        assertThat(bad.admin(FIRST, "nodes").toString()).containsOnlyOnce("SHUT_OUT");

        // The liar's own leader is lied to as well, and has no second node.
        bad.awaitProblem(OTHER, "It cannot be shut out");
        lies.set(Fault.NONE);
        var _ = bad.admin(OTHER, "readmit " + bad.setting(OTHER, "node.yaml", "nodeId"));
        bad.readmit();
    }

    private void flip(Fault fault) throws Exception {
        flips.set(fault);
        awaitShutOut(fault.name());
        // The webhook hears of one problem once a day, so only the first fault waits here.
        await().atMost(LONGEST).until(() -> !notified().isEmpty());
        var _ = party.readers().awaitFresh();
        System.out.println(party.admin(FIRST, "--config morphogen-party/admin.yaml status") + hosts.notifications);
        assertThat(party.readers().failuresSinceResume()).isEmpty();
        if (fault == Fault.EVERY_ANSWER) {
            assertThat(notified()).singleElement().asString().contains(machine);
        }
        readmit();
    }

    private void awaitShutOut(String label) throws Exception {
        Stopwatch time = Stopwatch.createStarted();
        Callable<String> log = () -> Files.readString(hosts.file(machine, "logs/coordinator.log"));
        int before = log.call().length();
        await().atMost(LONGEST).pollInterval(POLL).until(() -> {
            String all = log.call();
            return all.indexOf(node + " has failed its self-tests. It is shut out.", before) >= 0;
        });
        System.out.println(label + ": " + node + " was shut out after " + time);
        party.readers().resume();
        party.wallet().resume();
    }

    private List<String> notified() {
        return hosts.notifications.stream()
                .filter(text -> text.contains("NODE_SHUT_OUT"))
                .toList();
    }

    private void readmit() throws Exception {
        flips.set(Fault.NONE);
        party.wallet().resume();
        assertThat(admin(FIRST, "readmit " + node).required("faulty")).isEmpty();
        party.awaitSound();
    }

    private void awaitProblem(String name, String text) {
        await().atMost(LONGEST)
                .pollInterval(POLL.multipliedBy(5))
                .until(() -> admin(name, "status").toString().contains(text));
    }

    private BitFlips attach(String name) throws Exception {
        ProcessHandle process = hosts.service(name)
                .process()
                .descendants()
                .filter(child -> child.info().arguments().stream()
                        .anyMatch(all -> List.of(all).contains("node")))
                .findFirst()
                .orElseThrow();
        return BitFlips.attach(process, hosts.machine(name).home());
    }

    private JsonNode admin(String name, String command) throws Exception {
        return new ObjectMapper()
                .readTree(party.admin(
                        name, "--config morphogen-party/admin.yaml --output json " + command + " 2>/dev/null"));
    }

    private String setting(String name, String file, String key) {
        try {
            return new YAMLMapper()
                    .readTree(hosts.file(name, "run/" + file).toFile())
                    .required(key)
                    .asText();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
