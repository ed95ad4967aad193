package org.morphogen.coordinator.admin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.coordinator.building.state.StateTables;
import org.morphogen.coordinator.building.state.SyntheticState;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.hash.Bytes32;
import org.morphogen.runtime.cli.ExitCode;
import org.morphogen.snapshot.SnapshotDirectory;

/** Verifies snapshots as another party may have saved them, honestly or not. */
@Tag("slow")
class VerifySavedSnapshotTest {
    @TempDir
    static Path shared;

    @TempDir
    Path folder;

    private SnapshotForger forger;
    private Bytes32 root;

    @BeforeAll
    static void build() throws IOException {
        Path export = Files.write(
                shared.resolve("export"), SyntheticState.random(3, 300, 50).export());
        Outcome built = SnapshotMain.run(
                "build",
                "--out",
                shared.resolve("built"),
                "--state",
                export,
                "--accounts",
                "--block-number=7",
                "--block-hash=0x" + "ab".repeat(32));
        assertThat(built.exitCode()).as(built.err()).isZero();
    }

    @BeforeEach
    void copy() throws IOException {
        Path built = shared.resolve("built");
        try (Stream<Path> files = Files.walk(built)) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve("saved").resolve(built.relativize(file)));
            }
        }
        SnapshotDirectory copy = SnapshotDirectory.open(folder.resolve("saved"));
        forger = new SnapshotForger(copy);
        root = copy.manifest().block().stateRoot();
    }

    private Outcome verify() throws IOException {
        return SnapshotMain.run("verify", forger.finish(), "--strict", "--state-root", root);
    }

    private void assertRefused(String why) throws IOException {
        Outcome outcome = verify();
        assertThat(outcome.err()).contains(why, "Do not publish it");
        assertThat(outcome.exitCode()).isEqualTo(ExitCode.DEGRADED);
    }

    @Test
    void keysWithoutARowAreProved() throws IOException {
        forger.evict("code");
        forger.evict("accounts");

        Outcome outcome = verify();

        assertThat(outcome.out()).as(outcome.err()).contains("proved: 300 accounts", "the digest of epoch 1");
    }

    @Test
    void codeThatNoAccountHasAnyMoreIsReported() throws IOException {
        forger.addRow("code");

        Outcome outcome = verify();

        assertThat(outcome.out()).as(outcome.err()).contains("1 pages of code that no account has");
    }

    @Test
    void theScheduleIsPrinted() throws IOException {
        assertThat(verify().out())
                .contains("renew  at block 1300007, then every 1300000 blocks; load checked every 100 blocks")
                .doesNotContain("not the default");
    }

    @Test
    void anotherIntervalOfRenewalsIsPointedOut() throws IOException {
        forger.manifest.put("renewBlocks", 9_000_000);
        forger.first.put("renewBlocks", 9_000_000);

        Outcome outcome = verify();

        assertThat(outcome.out()).contains("every 9000000 blocks", "not the default", "inherit");
        assertThat(outcome.exitCode()).isZero();
    }

    @Test
    void anotherIntervalOfLoadChecksIsPointedOut() throws IOException {
        for (ObjectNode manifest : List.of(forger.manifest, forger.first)) {
            for (var source : manifest.withArray("/sources")) {
                ((ObjectNode) source)
                        .put("format", source.get("format").asText().replace("check=100", "check=2"));
            }
        }

        assertThat(verify().out()).contains("load checked every 2 blocks", "not the default");
    }

    @Test
    void aPostponedRenewalIsPointedOut() throws IOException {
        forger.manifest.put("renewAt", 9_000_000);
        forger.first.put("renewAt", 9_000_000);

        assertThat(verify().out()).contains("at block 9000000", "not the default");
    }

    @Test
    void aSurplusBranchIsRefused() throws IOException {
        forger.addRow("slot-branches");

        assertRefused("belong to the state");
    }

    @Test
    void anInventedAccountInTheOverflowIsRefused() throws IOException {
        forger.evict("accounts");
        forger.overflow.add(
                new OverflowEntry("accounts", 1, 77, forger.overflow.getFirst().content()));

        assertRefused("accounts has 301 keys, but 300 belong to the state");
    }

    @Test
    void anOverflowEntryOfNoTableIsRefused() throws IOException {
        forger.overflow.add(new OverflowEntry("prices", 1, 77, new byte[1]));

        assertRefused("an entry refers to an unknown table");
    }

    @Test
    void pagesThatHideACodeFromClientsAreRefused() throws IOException {
        byte[] exported =
                SyntheticState.random(3, 300, 50).codeEntries().getFirst().key();
        byte[] key = Arrays.copyOfRange(exported, 1, Bytes32.LENGTH + 2);
        TableAddressing addressing = forger.table("code").addressing();
        for (int decoy = 0; decoy < 300; decoy++) {
            byte[] page = new byte[StateTables.CODE_PAGES.capacityBytes()];
            ByteBuffer.wrap(page).putInt(decoy);
            forger.overflow.add(new OverflowEntry("code", addressing.row(0, key), addressing.tag(key), page));
        }

        assertRefused("belong to the state");
    }

    @Test
    void otherSeedsForClientsAreRefused() throws IOException {
        forger.first.withObject("/tables/0").set("seeds", forger.first.at("/tables/1/seeds"));

        assertRefused("first-manifest.json describes different tables");
    }

    @Test
    void anotherEpochIsRefused() throws IOException {
        forger.manifest.withObject("/saved").put("epoch", 2);

        assertRefused("epoch 2 does not match block 7");
    }

    @Test
    void leavingTheTriesOutDoesNotEscapeTheProof() throws IOException {
        forger.manifest.putArray("tries");
        forger.first.putArray("tries");

        assertRefused("the tries do not describe a chain's state");
    }

    @Test
    void anotherRootIsRefused() throws IOException {
        root = Bytes32.ZERO;

        assertRefused("of the wrong block");
    }

    @Test
    void aCheckThatCannotBeMadeHasOtherExitCodes() throws IOException {
        Path saved = forger.finish();

        assertThat(SnapshotMain.run("verify", saved, "--strict").exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(SnapshotMain.run("verify", saved, "--strict", "--state-root", root, "--work", folder.resolve("none"))
                        .exitCode())
                .isEqualTo(ExitCode.FAILED);
    }
}
