package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.party.process.FreePorts;
import org.morphogen.runtime.lifecycle.ClosingStack;
import org.morphogen.transport.Endpoint;

/** What one-machine parties with memory for one generation do about rows that are lost, or only seem to be. */
@Tag("long")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class LostRowsIT {
    private static final String RELOADS = "Loading the party's snapshot";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final ClosingStack running = new ClosingStack(e -> {
        throw new AssertionError(e);
    });
    private AgedParties parties;
    private PartyService a;
    private PartyService b;

    @BeforeEach
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void pair() throws Exception {
        parties = running.add(new AgedParties(folder, folder.resolve("b")));
        a = parties.a;
        b = parties.b;
        parties.pair();
        parties.follow(AgedParties.BEYOND_HISTORY, a, b);
    }

    @AfterEach
    void stop() {
        running.close();
    }

    @Test
    void aDiskThatIsMountedBeforeARestartKeepsItsRows() throws Exception {
        Unmounted before = healWithoutTheDisk();
        b.stop();

        running.add(BindMount.of(before.disk(), b.file("node")));
        parties.start(b);

        awaitReturnTo(before);
    }

    @Test
    void soDoesOneThatIsMountedMeanwhileAndIsReadOnlyAtFirst() throws Exception {
        Unmounted before = healWithoutTheDisk();

        BindMount disk = running.add(BindMount.readOnly(before.disk(), b.file("node")));
        await().until(() -> AgedParties.reasons(parties.metrics).contains("CANNOT_HEAL"));
        disk.allowWrites();

        awaitReturnTo(before);
        assertThat(b.output()).containsOnlyOnce("Read-only file system");
    }

    private record Unmounted(Path disk, long block, List<Path> chunks) {}

    /** Returns once the remedy has retired the generation on the disk, which is the worst that five minutes can bring. */
    private Unmounted healWithoutTheDisk() throws IOException {
        long block = AgedParties.head(b);
        b.stop();
        List<Path> chunks = chunks(b);
        Path disk = Files.move(b.file("node"), folder.resolve("disk"));
        Files.createDirectory(b.file("node"));
        parties.start(b);
        b.awaitLine(RELOADS);
        await().until(() -> generation(b) == 2);
        return new Unmounted(disk, block, chunks);
    }

    private void awaitReturnTo(Unmounted before) throws IOException {
        await().untilAsserted(() -> assertThat(generation(b)).as(b.output()).isEqualTo(1));
        assertThat(AgedParties.head(b)).isEqualTo(before.block());
        assertThat(chunks(b)).isEqualTo(before.chunks());
        parties.awaitAgreement();
    }

    @Test
    void bothComeBackFromTheirBackupsAndWithoutAnyWayBackDeleteNothing() throws Exception {
        String backups = "--set=coordinator.backups.to=" + Files.createDirectory(folder.resolve("backups"));
        long block = AgedParties.head(a);
        for (PartyService party : List.of(a, b)) {
            party.stop();
            parties.start(party, backups);
        }
        for (int party = 0; party < 2; party++) {
            Path manifest = folder.resolve("backups/party-" + party + "-block-" + block + "/manifest.json");
            await().until(() -> Files.exists(manifest));
        }
        parties.follow(10, a, b);
        loseAChunkEach();
        parties.start(a, backups);
        parties.start(b, backups);
        a.awaitLine("restoring its backup party-0-block-" + block);
        b.awaitLine("restoring its backup party-1-block-" + block);
        parties.awaitAgreement();
        assertThat(a.output() + b.output()).doesNotContain("is rejoining");
        await().until(() -> Files.notExists(a.file("node/set-aside")) && Files.notExists(b.file("node/set-aside")));

        parties.outliveSnapshots();
        loseAChunkEach();
        List<List<Path>> chunks = List.of(chunks(a), chunks(b));
        try (FreePorts ports = new FreePorts()) {
            Endpoint health = ports.next();

            parties.start(a, "--http-listen=" + health);
            parties.start(b);
            a.awaitLine("has lost rows itself");
            b.awaitLine("has lost rows itself");
            await().until(() -> AgedParties.reasons(health).contains("CANNOT_HEAL"));
            await().until(() -> AgedParties.reasons(parties.metrics).contains("CANNOT_HEAL"));
        }
        assertThat(List.of(chunks(a), chunks(b))).isEqualTo(chunks);
    }

    private void loseAChunkEach() throws IOException {
        a.stop();
        b.stop();
        Files.delete(files(rows(a), ".checkpoint").getFirst());
        Files.delete(files(rows(b), ".checkpoint").getLast());
    }

    private static Path rows(PartyService party) throws IOException {
        return Iterables.getOnlyElement(MoreFiles.listFiles(party.file("node/generations")).stream()
                .filter(Files::isDirectory)
                .toList());
    }

    private static long generation(PartyService party) {
        return party.status().getView().getServing().getGeneration();
    }

    /** A checkpoint may take the place of the snapshot's file at any time. */
    private static List<Path> chunks(PartyService party) throws IOException {
        return files(rows(party), ".rows", ".checkpoint").stream()
                .map(file -> Path.of(file.toString().replace(".checkpoint", "")))
                .distinct()
                .toList();
    }

    /** Unlike Files.walk, the listing of a folder reads no attributes of files that a running node deletes. */
    private static List<Path> files(Path folder, String... endings) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> all = Files.list(folder)) {
            for (Path file : all.sorted().toList()) {
                if (Stream.of(endings).anyMatch(file.toString()::endsWith)) {
                    found.add(file);
                } else if (Files.isDirectory(file)) {
                    found.addAll(files(file, endings));
                }
            }
        }
        return found;
    }
}
