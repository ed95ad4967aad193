package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.deploy.launch.Launched;
import org.morphogen.fixture.FolderArchive;
import org.morphogen.party.process.FreePorts;

/**
 * Runs {@code morphogen party} on the folders of two parties of each earlier release: one has built its snapshot, and the
 * other has joined it. {@code PartyFolderTest} opens the same records without processes.
 */
class EarlierReleasePartyIT {
    private static final String ALICE = "0x00000000000000000000000000000000000a11ce";
    private static final String MEMORY = "--memory=2GiB";

    @TempDir
    private Path folder;

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"0.6.0", "0.7.0", "0.8.0"})
    void theSameCommandsServeFromTheSameFolders(String release) throws IOException {
        try (InputStream archive = Files.newInputStream(archiveOf(release))) {
            FolderArchive.read(archive, folder);
        }
        String token = Files.readString(folder.resolve("a/join-token"));

        assertThat(serveAndStop())
                .allSatisfy(output ->
                        assertThat(output).contains("Starting the party").doesNotContain("Setting up", "--member-of"));
        assertThat(folder.resolve("a/member-token")).doesNotExist();
        assertThat(folder.resolve("a/join-token")).hasContent(token);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"0.6.0", "0.7.0", "0.8.0"})
    void aPartyThatHasJoinedGrowsToFourMachinesAndLosesOne(String release) throws IOException {
        try (InputStream archive = Files.newInputStream(archiveOf(release))) {
            FolderArchive.read(archive, folder);
        }
        try (FreePorts ports = new FreePorts();
                PartyService first = new PartyService(folder.resolve("b"), ports);
                PartyService second = new PartyService(folder.resolve("b2"), ports);
                PartyService third = new PartyService(folder.resolve("b3"), ports);
                PartyService fourth = new PartyService(folder.resolve("b4"), ports)) {
            first.start(MEMORY, "--member-address=127.0.0.1");
            first.awaitLine("--member-of");
            String digest = first.digestAt(1);
            for (PartyService member : List.of(second, third, fourth)) {
                member.start(
                        MEMORY, "--member-of=" + first.listen(), "--member-token-file=" + first.file("member-token"));
                member.awaitLine("It survives");
            }
            await().atMost(PartyService.TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(fourth.admin("machines").out())
                            .containsPattern(fourth.listen() + " +UP +observer, node")
                            .contains("It survives"));
            assertThat(first.output()).doesNotContain("publishing");

            first.killAll();
            Launched removal = fourth.admin("remove", first.listen().toString());

            assertThat(removal.code()).as(removal.err()).isZero();
            await().atMost(PartyService.TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(() -> assertThat(fourth.admin("machines").out())
                            .containsPattern(fourth.listen() + " +UP +coordinator, voter, node")
                            .contains("It survives the loss of any one"));
            assertThat(fourth.digestAt(1)).isEqualTo(digest);
        }
    }

    /** Records this version's folders. CONTRIBUTING.md says when. */
    @Test
    @EnabledIfSystemProperty(named = "record.release", matches = ".+")
    @Tag("record")
    void record() throws IOException {
        var _ = serveAndStop();
        // Logs and settings name the recording machine's paths, and every start writes the settings again.
        FolderArchive.write(
                folder,
                file -> !file.matches("[ab](\\.log|/logs/.*|/run/.*|/admin\\.yaml)"),
                archiveOf(System.getProperty("record.release")));
    }

    private static Path archiveOf(String release) {
        return Path.of("src/test/resources/releases", release + "-parties.zip");
    }

    /** Runs both parties until they are paired and have answered a lookup, and returns what they have printed. */
    private List<String> serveAndStop() throws IOException {
        try (FreePorts ports = new FreePorts();
                PartyService a = new PartyService(folder.resolve("a"), ports);
                PartyService b = new PartyService(folder.resolve("b"), ports)) {
            a.start(MEMORY, "--state=src/release/examples/genesis.json", "--other=" + b.listen());
            await().atMost(PartyService.TIMEOUT).until(() -> Files.exists(a.file("join-token")));
            b.start(MEMORY, "--join=" + a.listen(), "--token-file=" + a.file("join-token"));
            for (PartyService party : List.of(b, a)) {
                party.awaitLine("SERVING");
                await().atMost(PartyService.TIMEOUT).until(() -> Files.exists(party.file("paired")));
            }
            await().atMost(PartyService.TIMEOUT).untilAsserted(() -> {
                Launched read = Launched.inJvm(
                        "query",
                        "--output=json",
                        a.listen().toString(),
                        b.listen().toString(),
                        ALICE);
                assertThat(read.out()).as(read.err()).contains("\"1000000000000000000\"");
            });
            return List.of(a.output(), b.output());
        }
    }
}
