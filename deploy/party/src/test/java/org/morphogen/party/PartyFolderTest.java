package org.morphogen.party;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.morphogen.fixture.Damage;
import org.morphogen.fixture.FolderArchive;

class PartyFolderTest {
    @TempDir
    private Path root;

    @Test
    void keepsItsTokenAndRecordAndAdmitsOneParty() throws IOException {
        PartyFolder folder = new PartyFolder(root);
        PartyRecord record = new PartyRecord(1, true, "1 (mainnet)", 7, 5, true);
        String token;
        try (var _ = folder.open()) {
            token = Files.readString(folder.joinToken());
            folder.write(record);
            assertThatThrownBy(folder::open).hasMessageContaining("Another party is running");
        }

        folder.open().close();

        assertThat(folder.joinToken()).hasContent(token);
        assertThat(folder.read()).isEqualTo(record);
    }

    @ParameterizedTest
    @CsvSource({"0.6.0, a, 0, false, -1", "0.6.0, b, 1, true, -1", "0.7.0, a, 0, false, 0", "0.7.0, b, 1, true, 0"})
    void opensTheFolderOfAnEarlierRelease(String release, String name, int party, boolean joined, long gpuBytes)
            throws IOException {
        try (InputStream archive =
                Files.newInputStream(Path.of("../src/test/resources/releases", release + "-parties.zip"))) {
            FolderArchive.read(archive, root);
        }
        PartyFolder folder = new PartyFolder(root.resolve(name));
        String token = Files.readString(folder.joinToken());

        folder.open().close();

        assertThat(folder.read()).isEqualTo(new PartyRecord(party, joined, "", 2L << 30, gpuBytes, true));
        assertThat(folder.joinToken()).hasContent(token);
        assertThat(folder.snapshotBytes()).isPositive();
        assertThat(List.of(folder.firstSnapshot(), folder.node(), folder.zooKeeper(), folder.paired()))
                .allSatisfy(path -> assertThat(path).exists());
    }

    @Test
    void leavesAClustersFolderAlone() throws IOException {
        Files.writeString(root.resolve("admin.yaml"), "mine");

        assertThatThrownBy(new PartyFolder(root)::open).hasMessageContaining("admin.yaml exists");
        assertThat(root.toFile().list()).containsExactly("admin.yaml");
    }

    @Test
    void aLogKeepsItsNewestLinesInTwoFiles() {
        ServerLog log = new ServerLog(root.resolve("node.log"), 4, _ -> {});

        IntStream.rangeClosed(1, 9).forEach(line -> log.append(Integer.toString(line)));

        assertThat(root.resolve("node.log")).hasContent("9\n");
        assertThat(root.resolve("node.log.1")).hasContent("7\n8\n");
        assertThat(root.toFile().list()).hasSize(2);
    }

    @Test
    void aLogThatCannotBeWrittenSaysSoOnce() {
        List<String> said = new ArrayList<>();
        ServerLog log = new ServerLog(root.resolve("gone/node.log"), 4, said::add);

        log.append("java.io.IOException");
        log.append("\tat somewhere");

        assertThat(said).singleElement().asString().contains("node.log is missing lines");
    }

    @Test
    void aProcessThatHasTakenAnOrphansIdIsLeftAlone() throws IOException {
        PartyFolder folder = new PartyFolder(root);
        Process stranger = new ProcessBuilder("cat").start();
        try (var _ = folder.open();
                Supervisor supervisor = new Supervisor(root, folder, _ -> {})) {
            Files.writeString(folder.run().resolve("node.pid"), stranger.pid() + " 2020-01-01T00:00:00Z");
            Files.createFile(folder.run().resolve("coordinator.pid"));

            supervisor.endOrphans();

            assertThat(stranger.isAlive()).isTrue();
            assertThat(folder.run()).isEmptyDirectory();
        } finally {
            stranger.destroy();
        }
    }

    @Test
    void aRejoinReplacesTheGenerationsAndNothingElseWhereverItWasKilled(@TempDir Path parties) throws IOException {
        List<String> replaced = List.of(
                "node/generations/1",
                "zookeeper/version-2",
                "snapshots/first/old",
                "snapshots/renewed-7",
                "snapshots/.last-view-0-a");
        List<String> kept = List.of("snapshots/.blocks-a", "snapshots/mine", "snapshots/.other-join-token", "acme");
        for (int gone = 0; gone <= replaced.size(); gone++) {
            PartyFolder party = new PartyFolder(parties.resolve("party-" + gone));
            List<String> left = replaced.subList(gone, replaced.size());
            for (String name : Iterables.concat(left, kept, List.of("unverified/first/new"))) {
                Files.createDirectories(party.root().resolve(name));
            }
            new ServerData(party).settle(_ -> {});
            assertThat(left).allMatch(name -> Files.exists(party.root().resolve(name)));

            Files.move(party.unverified().resolve("first"), party.rejoined());
            new ServerData(party).settle(_ -> {});
            new ServerData(party).settle(_ -> {});
            assertThat(replaced).noneMatch(name -> Files.exists(party.root().resolve(name)));
            assertThat(kept).allMatch(name -> Files.exists(party.root().resolve(name)));
            assertThat(party.firstSnapshot().resolve("new")).exists();
        }
    }

    @Test
    void outlivesALostRecordAndADamagedToken() throws IOException {
        PartyFolder folder = new PartyFolder(root);
        PartyRecord record = new PartyRecord(1, true, "1 (mainnet)", 7, 5, true);
        folder.open().close();
        folder.write(record);
        Files.delete(root.resolve("party.json"));
        Files.writeString(folder.joinToken(), "!");

        folder.repairRecord();
        folder.open().close();

        assertThat(folder.read()).isEqualTo(record);
        assertThat(folder.joinToken()).content().hasSize(65);
        assertThat(root.resolve("join-token.damaged")).hasContent("!");
    }

    @ParameterizedTest
    @EnumSource
    void aDamagedTokenIsReplacedOrStillUsable(Damage damage) throws IOException {
        PartyFolder folder = new PartyFolder(root);
        folder.open().close();
        damage.to(folder.joinToken());
        folder.open().close();
        assertThat(TokenExchange.hasToken(folder.joinToken())).isTrue();
    }
}
