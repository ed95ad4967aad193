package org.morphogen.coordinator.building;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.input.InputFormat;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.hash.Sha256;
import org.morphogen.row.BasicAccount;
import org.morphogen.row.BytesValue;
import org.morphogen.row.RowSchema;
import org.morphogen.snapshot.SourceInfo;
import org.morphogen.snapshot.TableManifest;

/** Checks the files of finished snapshots. */
class SnapshotBuilderTest {
    private static final String ADDRESS = "00112233445566778899aabbccddeeff00112233";
    private static final byte[] KEY =
            Keccak256.of(HexFormat.of().parseHex(ADDRESS)).bytes();
    private static final Bytes32 CODE = Bytes32.parse("12".repeat(32));
    private static final String ACCOUNTS = "address,balance,nonce,code_hash\n" + ADDRESS + ",77,3," + CODE + "\n";

    @TempDir
    Path folder;

    @Test
    void accountsAreFoundAgainUnderTheHashOfTheirAddress() throws IOException {
        Plans.build(Plans.plan(Plans.table(folder, "accounts", "account-32", "a.csv", ACCOUNTS)), out());

        try (SnapshotRows rows = new SnapshotRows(out(), "accounts")) {
            assertThat(rows.find(KEY)).containsExactly(new BasicAccount(BigInteger.valueOf(77), 3, true));
            assertThat(rows.find(new byte[32])).isEmpty();
        }
    }

    @Test
    void plainBytesAreFoundAgain() throws IOException {
        String lines = "{\"key\":\"0x0102\",\"value\":\"0xc0ffee\"}\n{\"key\":\"0x03\",\"value\":\"0x0000\"}\n";
        Plans.build(Plans.plan(Plans.table(folder, "blobs", "bytes-64", "b.jsonl", lines)), out());

        try (SnapshotRows blobs = new SnapshotRows(out(), "blobs")) {
            assertThat(blobs.find(new byte[] {1, 2}))
                    .containsExactly(new BytesValue(new byte[] {(byte) 0xc0, (byte) 0xff, (byte) 0xee}));
            assertThat(blobs.find(new byte[] {3})).containsExactly(new BytesValue(new byte[2]));
        }
    }

    @Test
    void everyKeyHasOneRowInSmallChunks() throws IOException {
        RandomAccounts accounts = new RandomAccounts(3000, 17);
        SnapshotPlan plan = Plans.withChunkRows(Plans.plan(random(accounts)), 256);
        Plans.build(plan, out());

        try (SnapshotRows rows = new SnapshotRows(out(), "accounts")) {
            TableManifest table = rows.table();
            assertThat(table.rowsPerWay()).isEqualTo(1152);
            assertThat(table.geometry().chunksPerWay()).isEqualTo(5);
            assertThat(table.chunk(2, 4).rows()).isEqualTo(128);
            accounts.forEach((address, value) ->
                    assertThat(rows.find(address)).as("seed 17").containsExactly(value));
        }
    }

    @Test
    @Tag("long")
    void threeHundredThousandKeysFitAtTheUsualLoad() throws IOException {
        RandomAccounts accounts = new RandomAccounts(300_000, 23);
        BuildReport report = Plans.build(Plans.plan(random(accounts)), out());

        try (SnapshotRows rows = new SnapshotRows(out(), "accounts")) {
            assertThat(300_000.0 / (3 * rows.table().rowsPerWay())).isBetween(0.899, 0.90);
            accounts.forEach((address, value) ->
                    assertThat(rows.find(address)).as("seed 23").containsExactly(value));
        }
        assertThat(SnapshotVerifier.verify(report.snapshot()).keys()).isEqualTo(300_000);
    }

    @Test
    void samePlanGivesTheSameBytesWhereverTheInputLies() throws IOException {
        Path elsewhere = Files.createDirectory(folder.resolve("elsewhere"));
        Plans.build(Plans.plan(Plans.table(folder, "accounts", "account-32", "a.csv", ACCOUNTS)), out());
        Plans.build(
                Plans.plan(Plans.table(elsewhere, "accounts", "account-32", "b.csv.gz", ACCOUNTS)),
                folder.resolve("other"));

        assertThat(Plans.files(out())).isEqualTo(Plans.files(folder.resolve("other")));
    }

    /** Uses enough keys to share the work among threads, and small chunks that end within a thread's part. */
    @Test
    @Tag("slow")
    void anyNumberOfThreadsGivesTheSameBytes() throws IOException {
        SnapshotPlan plan = Plans.withChunkRows(Plans.plan(random(new RandomAccounts(100_000, 29))), 8192);
        SnapshotBuilder.build(plan, folder.resolve("one"), 1, BuildListener.SILENT);
        SnapshotBuilder.build(plan, folder.resolve("five"), 5, BuildListener.SILENT);

        assertThat(Plans.files(folder.resolve("five"))).isEqualTo(Plans.files(folder.resolve("one")));
    }

    @Test
    void otherSeedsPutKeysElsewhere() throws IOException {
        SnapshotPlan plan = Plans.plan(random(new RandomAccounts(200, 3)));
        Plans.build(Plans.withSeed(plan, (byte) 1), folder.resolve("one"));
        Plans.build(Plans.withSeed(plan, (byte) 2), folder.resolve("two"));

        Map<String, String> one = Plans.files(folder.resolve("one"));
        Map<String, String> two = Plans.files(folder.resolve("two"));
        assertThat(one.keySet()).isEqualTo(two.keySet());
        assertThat(one.entrySet()).doesNotContainAnyElementsOf(two.entrySet());
    }

    @Test
    void manifestNamesTheUnpackedInput() {
        TablePlan table = Plans.table(folder, "accounts", "account-32", "a.csv.gz", ACCOUNTS);
        BuildReport report = Plans.build(Plans.plan(table), out());

        assertThat(report.snapshot().manifest().sources())
                .containsExactly(
                        new SourceInfo("accounts", "csv", Sha256.of(ACCOUNTS.getBytes(StandardCharsets.UTF_8))));
        assertThat(report.snapshot().manifest().block()).isEqualTo(Plans.BLOCK);
    }

    @Test
    void tableWithoutKeysIsPossible() throws IOException {
        TablePlan table = Plans.table(folder, "blobs", "bytes-64", "b.csv", "key,value\n");
        BuildReport report = Plans.build(Plans.plan(table), out());

        assertThat(report.snapshot().manifest().tables().getFirst().rowsPerWay())
                .isEqualTo(128);
        assertThat(SnapshotVerifier.verify(report.snapshot()).keys()).isZero();
        try (SnapshotRows rows = new SnapshotRows(out(), "blobs")) {
            assertThat(rows.find(new byte[52])).isEmpty();
        }
    }

    @Test
    void onlyTheSnapshotIsLeft() throws IOException {
        Plans.build(Plans.plan(random(new RandomAccounts(10, 1))), out());

        assertThat(Plans.names(folder)).containsExactly("snapshot");
        assertThat(Plans.files(out()).keySet())
                .containsExactly(
                        "accounts/way-0/chunk-00000.rows",
                        "accounts/way-1/chunk-00000.rows",
                        "accounts/way-2/chunk-00000.rows",
                        "manifest.json");
    }

    private Path out() {
        return folder.resolve("snapshot");
    }

    private static TablePlan random(RandomAccounts accounts) {
        return new TablePlan("accounts", RowSchema.parse("account-32"), accounts, InputFormat.CSV);
    }
}
