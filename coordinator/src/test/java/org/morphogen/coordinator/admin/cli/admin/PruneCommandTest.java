package org.morphogen.coordinator.admin.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.Coordinator;
import org.morphogen.coordinator.TestParty;
import org.morphogen.protocol.v1.AbandonRequest;

/** Snapshots go when an administrator says so, and only those that nobody needs. */
class PruneCommandTest {
    @TempDir
    Path folder;

    private TestParty party;
    private Coordinator coordinator;

    @BeforeEach
    void startParty() {
        party = new TestParty(folder);
        party.keepSuperseded(TestParty.NEVER);
        coordinator = party.startCoordinator("c1");
        for (int block = 1; block <= 6; block++) {
            party.writeSnapshot("block-" + block, block);
        }
        party.awaitLeader();
    }

    @AfterEach
    void stopParty() {
        party.close();
    }

    @Test
    @Tag("slow")
    void whatIsAnsweredStaysAndTheNewestTwoOthers() throws IOException {
        party.startNodes("n1", "n2");
        party.publish("block-1");
        party.publish("block-3");
        party.awaitView("c1", view -> view.getEarlierCount() == 1);
        List<String> all = snapshots();

        AdminRun dry = prune("--dry-run");
        assertThat(dry.exit()).isZero();
        assertThat(dry.out())
                .containsPattern("c1 +block-4 +4 +36.0 KiB\nc1 +block-2 +2 +36.0 KiB\nThese would be deleted.");
        assertThat(snapshots()).isEqualTo(all);

        assertThat(prune().out()).endsWith("These were deleted.\n");
        assertThat(snapshots()).containsExactly("block-1", "block-3", "block-5", "block-6");
        assertThat(prune().out()).isEqualTo("There is nothing to delete.\n");

        party.admin()
                .ask(stub -> stub.abandon(AbandonRequest.newBuilder()
                        .setGeneration(1)
                        .setForce(true)
                        .build()));
        TestParty.awaitThat("the nodes to drop generation 1", () -> {
            prune("--keep", "0");
            return Optional.of(folder)
                    .filter(_ -> !Files.exists(party.snapshots().resolve("block-1")));
        });
        assertThat(snapshots()).containsExactly("block-3");
    }

    @Test
    void whatIsNoWholeSnapshotStays() throws IOException {
        party.startNodes("n1", "n2");
        party.publish("block-6");
        party.writeSnapshot("coming.fetching", 7);
        party.writeSnapshot("renewed-8", 8);
        party.writeSnapshot(".saving-0-c1/unfinished-1", 9);
        Files.createDirectories(party.snapshots().resolve("half/accounts"));
        Path elsewhere = folder.resolve("elsewhere");
        party.writeSnapshot("linked", 10);
        Files.move(party.snapshots().resolve("linked"), elsewhere);
        Files.createSymbolicLink(party.snapshots().resolve("linked"), elsewhere);

        assertThat(prune("--keep", "0", "--output", "json").exit()).isZero();

        assertThat(snapshots()).containsExactly("block-6", "coming.fetching", "half", "linked", "renewed-8");
        assertThat(elsewhere).isNotEmptyDirectory();
        assertThat(party.snapshots().resolve(".saving-0-c1")).isDirectoryContaining("glob:**/unfinished-1");
    }

    @Test
    @Tag("slow")
    void nothingGoesWhileNobodyKnowsWhatIsNeeded() throws IOException {
        List<String> all = snapshots();
        AdminRun early = prune("--keep", "0");
        assertThat(early.exit()).isEqualTo(1);
        assertThat(early.err()).contains("serves nothing, so nothing is deleted");

        party.startNodes("n1", "n2");
        party.publish("block-1");
        party.zooKeeper().stop();
        TestParty.awaitThat(
                "the coordinator to miss ZooKeeper",
                () -> Optional.of(prune("--dry-run", "--keep", "0"))
                        .filter(run -> run.err().contains("cannot reach ZooKeeper")));
        assertThat(prune("--keep", "0").exit()).isEqualTo(1);

        party.zooKeeper().loseEverything();
        party.zooKeeper().start();
        TestParty.awaitThat(
                "the coordinator to find ZooKeeper empty",
                () -> Optional.of(prune("--keep", "0"))
                        .filter(run ->
                                run.err().contains("ZooKeeper") && !run.err().contains("cannot reach")));
        assertThat(prune("--keep", "0").exit()).isEqualTo(1);
        assertThat(snapshots()).isEqualTo(all);
    }

    @Test
    void allNamedCoordinatorsAreAsked() {
        party.startNodes("n1", "n2");
        party.publish("block-6");

        AdminRun run = prune("--coordinator", "127.0.0.1:1", "--keep", "4");

        assertThat(run.exit()).isEqualTo(1);
        assertThat(run.out()).contains("block-1").doesNotContain("block-2");
        assertThat(run.err()).contains("127.0.0.1:1");
    }

    private AdminRun prune(String... options) {
        return AdminRun.of(Stream.concat(
                        Stream.of(
                                "prune", "--coordinator", coordinator.endpoint().toString()),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    /** Returns the names of all folders, but for those that the coordinator makes for itself. */
    private List<String> snapshots() throws IOException {
        try (Stream<Path> all = Files.list(party.snapshots())) {
            return all.filter(Files::isDirectory)
                    .map(path -> String.valueOf(path.getFileName()))
                    .filter(name -> !name.startsWith("."))
                    .sorted()
                    .toList();
        }
    }
}
