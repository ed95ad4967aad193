package org.morphogen.coordinator.building;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.input.InputFormat;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.row.RowSchema;
import org.morphogen.snapshot.BlockInfo;

/** Checks that failing builds report the cause and leave no files. */
class SnapshotBuilderFailureTest {
    @TempDir
    Path folder;

    @Test
    void badLinesOfAllTablesAreReportedByNumber() {
        SnapshotPlan plan = Plans.plan(
                Plans.table(
                        folder,
                        "accounts",
                        "account-32",
                        "a.csv",
                        "address,balance\n0x1,1\n%040x,1\n%040x,x\n".formatted(1, 2)),
                Plans.table(folder, "blobs", "bytes-32", "b.jsonl", "{\"key\":1}\n"));

        fails(plan, FailureReason.REQUEST_INVALID)
                .hasMessageContaining("3 errors")
                .hasMessageContaining("a.csv line 2: address: is not 40 hex digits")
                .hasMessageContaining("a.csv line 4: balance: is neither")
                .hasMessageContaining("b.jsonl line 1: key: is not a string");
    }

    @Test
    void onlyTheFirstTwentyErrorsAreReported() {
        String csv = "address,balance\n" + "0x1,1\n".repeat(25);

        fails(Plans.plan(Plans.table(folder, "accounts", "account-32", "a.csv", csv)), FailureReason.REQUEST_INVALID)
                .hasMessageContaining("25 errors")
                .hasMessageContaining("line 21:")
                .hasMessageNotContaining("line 22:")
                .hasMessageContaining("and 5 more");
    }

    @Test
    void duplicatesFarApartAreReportedWithBothLines() {
        StringBuilder csv = new StringBuilder("address,balance\n");
        for (int i = 0; i < 20_000; i++) {
            csv.append("%040x,1%n".formatted(i));
        }
        csv.append("0X%040X,2%n".formatted(0xabc)).append("%040x,3%n".formatted(19_999));

        fails(
                        Plans.plan(Plans.table(folder, "accounts", "account-32", "a.csv", csv.toString())),
                        FailureReason.REQUEST_INVALID)
                .hasMessageContaining("2 errors")
                .hasMessageContaining("a.csv line 20002: address 0x%040x already appears on line 2750".formatted(0xabc))
                .hasMessageContaining(
                        "a.csv line 20003: address 0x%040x already appears on line 20001".formatted(19_999));
    }

    /** The errors are sorted by line, in whatever order the placement finds them. */
    @Test
    void ofManyDuplicatesThoseOfTheFirstLinesAreReported() {
        StringBuilder csv = new StringBuilder("key,value\n");
        for (int i = 0; i < 3; i++) {
            for (int key = 0; key < 100; key++) {
                csv.append("%02x,02%n".formatted(key));
            }
        }
        String[] lines = IntStream.range(102, 122)
                .mapToObj(line ->
                        "line " + line + ": key 0x%02x already appears on line %d".formatted(line - 102, line - 100))
                .toArray(String[]::new);

        fails(
                        Plans.plan(Plans.table(folder, "blobs", "bytes-32", "b.csv", csv.toString())),
                        FailureReason.REQUEST_INVALID)
                .hasMessageContaining("200 errors")
                .hasMessageContainingAll(lines)
                .hasMessageContaining("and 180 more");
    }

    @Test
    void sameKeyManyTimesIsFoundEachTime() {
        String csv = "key,value\n" + "01,02\n".repeat(50);

        fails(Plans.plan(Plans.table(folder, "blobs", "bytes-32", "b.csv", csv)), FailureReason.REQUEST_INVALID)
                .hasMessageContaining("49 errors")
                .hasMessageContaining("line 3: key 0x01 already appears on line 2");
    }

    @Test
    void brokenPackingIsAnErrorOfTheInput() throws IOException {
        String csv = "address,balance\n" + "%040x,1\n".formatted(1) + "\n".repeat(1000);
        byte[] packed = Plans.packed(csv.getBytes(StandardCharsets.UTF_8));
        Path file = Files.write(folder.resolve("a.csv.gz"), Arrays.copyOf(packed, packed.length - 9));

        fails(Plans.plan(TablePlan.of("accounts", RowSchema.parse("account-32"), file)), FailureReason.REQUEST_INVALID)
                .hasMessageContaining("a.csv.gz: cannot be decompressed");
    }

    @Test
    void missingInputIsASettingsFailure() {
        TablePlan table = TablePlan.of("accounts", RowSchema.parse("account-32"), folder.resolve("none.csv"));
        fails(Plans.plan(table), FailureReason.SETTINGS_INVALID).hasMessageContaining("none.csv");
    }

    @Test
    void existingOutputIsRefusedAndLeftAlone() throws IOException {
        Path out = Files.createDirectory(folder.resolve("snapshot"));
        TablePlan table = Plans.table(folder, "accounts", "account-32", "a.csv", "address,balance\n");

        assertThatThrownBy(() -> Plans.build(Plans.plan(table), out)).hasMessageContaining("already exists");
        assertThat(Plans.names(out)).isEmpty();
    }

    @Test
    void failedPlacementTriesTheNextSeedsAndSaysSo() throws IOException {
        RandomAccounts accounts = new RandomAccounts(351, 99);
        TablePlan table = new TablePlan("accounts", RowSchema.parse("account-32"), accounts, InputFormat.CSV);
        List<Integer> failed = new ArrayList<>();
        // A table this small and full fails with one seed in four, so some of these seeds fail.
        for (byte seed = 0; failed.isEmpty(); seed++) {
            assertThat(seed).as("seeds tried").isLessThan((byte) 100);
            Path out = folder.resolve("snapshot-" + seed);
            SnapshotBuilder.build(
                    Plans.withSeed(Plans.withLoad(Plans.plan(table), 0.915), seed), out, listening(failed));

            try (SnapshotRows rows = new SnapshotRows(out, "accounts")) {
                accounts.forEach(
                        (address, value) -> assertThat(rows.find(address)).containsExactly(value));
            }
        }
        assertThat(failed.getFirst()).isEqualTo(1);
    }

    @Test
    void tableNamesAndFormatsAreChecked() {
        for (String name : List.of("", "A", "../a", "1a", "a".repeat(33))) {
            assertThatThrownBy(() -> Plans.table(folder, name, "account-32", "a.csv", ""))
                    .hasMessageContaining("table:");
        }
        assertThatThrownBy(() -> Plans.table(folder, "blobs", "bytes-32", "a.json", "{}"))
                .hasMessageContaining("unknown extension of a.json");
        TablePlan table = Plans.table(folder, "accounts", "account-32", "a.csv", "");
        assertThatThrownBy(() -> Plans.plan(table, table)).hasMessageContaining("accounts is given twice");
        assertThatThrownBy(Plans::plan).hasMessageContaining("table:");
        assertThatThrownBy(() -> Plans.withChunkRows(Plans.plan(table), 100)).hasMessageContaining("chunkRows: 100");
    }

    private static BuildListener listening(List<Integer> failed) {
        return new BuildListener() {
            @Override
            public void progress(String table, Stage stage, long done, long total) {}

            @Override
            public void placementFailed(String table, int attempt) {
                failed.add(attempt);
            }

            @Override
            public void blockKnown(BlockInfo block) {}
        };
    }

    private AbstractThrowableAssert<?, ? extends Throwable> fails(SnapshotPlan plan, FailureReason reason) {
        Path place = folder.resolve("place");
        AbstractThrowableAssert<?, ? extends Throwable> failure = assertThatThrownBy(
                        () -> Plans.build(plan, place.resolve("snapshot")))
                .isInstanceOfSatisfying(
                        MorphogenException.class, f -> assertThat(f.reason()).isEqualTo(reason));
        assertThat(place).isEmptyDirectory();
        return failure;
    }
}
