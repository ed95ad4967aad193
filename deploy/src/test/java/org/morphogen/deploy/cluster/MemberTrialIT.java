package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.party.process.FreePorts;
import org.morphogen.runtime.lifecycle.ClosingStack;

/** Two members on loopback, without a chain. {@link MembersIT} has the full form. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class MemberTrialIT {

    private static final String MEMORY = "--memory=2GiB";

    private final ClosingStack running = new ClosingStack(e -> {
        throw new AssertionError(e);
    });

    private PartyService first;
    private PartyService second;
    private PartyService spare;
    private Path alone;
    private String digest;

    @BeforeEach
    void enrolASecondMachine(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws IOException {
        FreePorts ports = running.add(new FreePorts());
        first = running.add(new PartyService(folder.resolve("first"), ports));
        second = running.add(new PartyService(folder.resolve("second"), ports));
        first.start(MEMORY, "--state=src/release/examples/genesis.json", "--member-address=127.0.0.1");
        first.awaitLine("--member-of " + first.listen());
        spare = running.add(new PartyService(folder.resolve("spare"), ports));
        alone = folder.resolve("alone");
        FileUtils.copyDirectory(
                first.file("member").toFile(), alone.resolve("member").toFile());
        FileUtils.copyDirectory(
                first.file("zookeeper").toFile(), alone.resolve("zookeeper").toFile());
        second.start(MEMORY, "--member-of=" + first.listen(), "--member-token-file=" + first.file("member-token"));
        second.awaitLine("It survives the loss of " + second.listen());
        digest = second.digestAt(1);
    }

    @AfterEach
    void stop() {
        running.close();
    }

    @Test
    void theSecondMachineGoesOnWhenTheFirstIsLost() throws IOException {
        assertThat(second.admin("machines").out()).containsPattern("UP +leader, voter, node +50%");
        assertThat(FileUtils.sizeOfDirectory(second.file("snapshots/first").toFile()))
                .isEqualTo(
                        FileUtils.sizeOfDirectory(first.file("snapshots/first").toFile()));
        String out = "--out=" + first.file("member-token");
        assertThat(second.admin("token", out).out()).contains("--listen 127.0.0.1:PORT --member-of " + second.listen());
        assertThat(second.admin("token", "--out=" + first.file("join-token")).err())
                .contains("is no member token");
        assertThat(second.admin("token", "--void").out()).contains("void");
        assertThat(spare.refusal(
                        MEMORY, "--member-of=" + first.listen(), "--member-token-file=" + first.file("member-token")))
                .contains("does not know this member token");
        assertThat(second.admin("remove", "--refound").err()).contains("has a quorum");

        first.killAll();
        await().atMost(PartyService.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(second.admin("machines").out()).contains("AWAY"));
        Launched removal = second.admin("remove", first.listen().toString(), "--refound");

        requireTakeover(removal);
        assertThat(first.refusal(MEMORY)).contains("has been removed");
    }

    @Test
    @Tag("long")
    void theOnlyVoterIsRemovedWhileItRuns() throws IOException {
        requireTakeover(second.admin("remove", first.listen().toString()));

        first.awaitExit();
        assertThat(first.output()).contains("has been removed");
    }

    @Test
    @Tag("long")
    void aCopyBecomesTheMemberOnlyWhileTheOriginalIsOffAndThenForGood() throws IOException {
        String party = "--member-of=" + first.listen();
        second.stop();
        FileUtils.copyDirectory(second.file("").toFile(), spare.file("").toFile());
        second.start(MEMORY, party);
        second.awaitLine("It survives");
        assertThat(spare.refusal(MEMORY, party)).contains("which runs at", "It is a copy");

        second.stop();
        spare.start(MEMORY, party);
        spare.awaitLine("It survives the loss of " + spare.listen());
        assertThat(spare.digestAt(1)).isEqualTo(digest);
        assertThat(first.admin("machines").out()).doesNotContain(second.listen().toString());
        assertThat(second.refusal(MEMORY, party)).contains("its member has run on another machine since");
    }

    @Test
    @Tag("long")
    void theFirstMachineSetsUpNoSecondPartyAndLearnsWhomAnOldCopyHasForgotten() throws IOException {
        await().atMost(PartyService.TIMEOUT).until(() -> Files.exists(second.file("member/reminder-1")));
        first.stop();
        for (String name : List.of("member", "zookeeper")) {
            FileUtils.deleteDirectory(first.file(name).toFile());
        }
        assertThat(first.refusal(MEMORY, "--member-address=127.0.0.1")).contains("would set up a second party");

        FileUtils.copyDirectory(alone.toFile(), first.file("").toFile());
        first.start(MEMORY);
        first.awaitLine("It survives the loss of " + second.listen());
        assertThat(first.digestAt(1)).isEqualTo(digest);
        assertThat(second.output()).contains("has the newest records");
    }

    private void requireTakeover(Launched removal) throws IOException {
        assertThat(removal.code()).as(removal.err()).isZero();
        assertThat(second.digestAt(1)).isEqualTo(digest);
        assertThat(second.file("join-token")).content().isNotEqualTo(Files.readString(first.file("join-token")));
    }
}
