package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.fixture.FolderArchive;
import org.morphogen.transport.Endpoint;

/**
 * Runs {@code morphogen party} on the folders of an earlier release's three members. A roster names its members' ports, so
 * they run in a {@link ClosedNetwork}, where those are free. The package {@code party.member} opens the same records
 * without processes.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class EarlierReleaseMembersIT {
    private static final String ALICE = "0x00000000000000000000000000000000000a11ce";
    private static final String MEMORY = "--memory=2GiB";
    private static final int MEMBERS = 3;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = "0.8.0")
    void theSameCommandsServeFromTheSameFoldersAndOutlastAMachine(String release) throws Exception {
        for (String kind : List.of("members", "parties")) {
            try (InputStream archive = Files.newInputStream(archiveOf(release, kind))) {
                FolderArchive.read(archive, folder);
            }
        }
        play(Restart.class);
    }

    static final class Restart implements ClosedNetwork.Scenario {
        @Override
        public void play(Path folder) throws Exception {
            List<PartyService> members = members(folder);
            PartyService first = members.getFirst();
            String token = Files.readString(first.file("join-token"));
            startFirst(first);
            for (PartyService member : members.subList(1, MEMBERS)) {
                startFurther(member, first);
            }
            awaitThreeVoters(members);
            // The party that joined another one of the same state.
            PartyService other = service(folder, "b", MEMBERS);
            other.start(MEMORY);

            requireBalance(first, other);
            for (PartyService member : members) {
                assertThat(member.digestAt(1)).isEqualTo(other.digestAt(1));
                assertThat(member.output()).doesNotContain("Setting up", "publishing", "rebuilt", "rejoining");
                assertThat(member.file("join-token")).hasContent(token);
            }
            first.killAll();
            requireBalance(members.getLast(), other);
        }

        private static void requireBalance(PartyService member, PartyService other) {
            await().atMost(PartyService.TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> {
                        Launched read = Launched.inJvm(
                                "query",
                                "--output=json",
                                member.listen().toString(),
                                other.listen().toString(),
                                ALICE);
                        assertThat(read.out()).as(read.err()).contains("\"1000000000000000000\"");
                    });
        }
    }

    /** Records this version's folders. CONTRIBUTING.md says when. */
    @Test
    @EnabledIfSystemProperty(named = "record.release", matches = ".+")
    @Tag("record")
    void record() throws Exception {
        play(Enrolment.class);
        // Logs and settings name the recording machine's paths, and every start writes the settings again.
        FolderArchive.write(
                folder,
                file -> file.matches("member-\\d/(?!logs/|run/|admin\\.yaml|zookeeper/zoo\\.cfg$).*"),
                archiveOf(System.getProperty("record.release"), "members"));
    }

    static final class Enrolment implements ClosedNetwork.Scenario {
        @Override
        public void play(Path folder) throws Exception {
            List<PartyService> members = members(folder);
            PartyService first = members.getFirst();
            startFirst(first);
            first.awaitLine("--member-of");
            for (PartyService member : members.subList(1, MEMBERS)) {
                startFurther(member, first);
                member.awaitLine("It survives");
            }
            awaitThreeVoters(members);
            // As in a power cut: no member may react to the end of another.
            members.forEach(PartyService::killAll);
        }
    }

    private void play(Class<? extends ClosedNetwork.Scenario> scenario) throws Exception {
        ClosedNetwork.require(folder);
        ClosedNetwork.enter(scenario, folder);
    }

    private static List<PartyService> members(Path folder) {
        return IntStream.range(0, MEMBERS)
                .mapToObj(index -> service(folder, "member-" + (index + 1), index))
                .toList();
    }

    private static PartyService service(Path folder, String name, int index) {
        return new PartyService(
                folder.resolve(name), folder.resolve(name + ".log"), new Endpoint("127.0.0.1", 7400 + 100 * index));
    }

    private static void startFirst(PartyService first) throws IOException {
        first.start(MEMORY, "--state=src/release/examples/genesis.json", "--member-address=127.0.0.1");
    }

    private static void startFurther(PartyService member, PartyService first) throws IOException {
        member.start(MEMORY, "--member-of=" + first.listen(), "--member-token-file=" + first.file("member-token"));
    }

    private static void awaitThreeVoters(List<PartyService> members) {
        for (PartyService member : members) {
            member.awaitLine("It survives the loss of any one");
        }
        await().atMost(PartyService.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(
                                members.getLast().admin("machines").out().lines())
                        .filteredOn(line -> line.matches(".* UP +\\w+, voter, node.*"))
                        .hasSize(MEMBERS));
    }

    private static Path archiveOf(String release, String kind) {
        return Path.of("src/test/resources/releases", release + "-" + kind + ".zip");
    }
}
