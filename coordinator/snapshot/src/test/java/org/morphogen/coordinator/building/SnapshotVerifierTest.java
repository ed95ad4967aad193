package org.morphogen.coordinator.building;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.building.input.InputFormat;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.row.Account32;
import org.morphogen.row.RowSchema;
import org.morphogen.snapshot.ChunkDigest;
import org.morphogen.snapshot.Manifest;
import org.morphogen.snapshot.SnapshotDirectory;

class SnapshotVerifierTest {
    private static final String CHUNK = "accounts/way-1/chunk-00000.rows";
    private static final int ROW_BYTES = 32;

    @TempDir
    Path folder;

    @BeforeEach
    void build() {
        RandomAccounts accounts = new RandomAccounts(300, 4);
        Plans.build(
                Plans.plan(new TablePlan("accounts", RowSchema.parse("account-32"), accounts, InputFormat.CSV)), out());
    }

    @Test
    void soundSnapshotIsCounted() {
        SnapshotVerifier.Result result = SnapshotVerifier.verify(SnapshotDirectory.open(out()));

        assertThat(result.files()).isEqualTo(3);
        assertThat(result.rows()).isEqualTo(384);
        assertThat(result.keys()).isEqualTo(300);
        assertThat(result.bytes()).isEqualTo(384 * ROW_BYTES);
    }

    @Test
    void flippedByteIsFound() throws IOException {
        byte[] bytes = Files.readAllBytes(out().resolve(CHUNK));
        bytes[1000] ^= 0x10;
        Files.write(out().resolve(CHUNK), bytes);

        verifyFails().hasMessageContaining(CHUNK).hasMessageContaining("checksum");
    }

    @Test
    void truncatedAndMissingChunksAreFound() throws IOException {
        byte[] bytes = Files.readAllBytes(out().resolve(CHUNK));
        Files.write(out().resolve(CHUNK), Arrays.copyOf(bytes, bytes.length - ROW_BYTES));
        verifyFails().hasMessageContaining(CHUNK).hasMessageContaining("4064 bytes, not 4096");

        Files.delete(out().resolve(CHUNK));
        verifyFails().hasMessageContaining(CHUNK).hasMessageContaining("missing");
    }

    /** Matching checksums do not hide an invalid row. */
    @Test
    void rowWithValueButNoTagIsFound() throws IOException {
        int row = firstRow(true);
        rewrite(row, 0, new byte[8]);
        verifyFails().hasMessageContaining(CHUNK + " row " + row).hasMessageContaining("tag");
    }

    @Test
    void rowAtAnotherPlaceIsFound() throws IOException {
        byte[] bytes = Files.readAllBytes(out().resolve(CHUNK));
        replace(bytes, Arrays.copyOfRange(bytes, 0, ROW_BYTES), 1);

        verifyFails().hasMessageContaining(CHUNK + " row 1: the seal is wrong");
    }

    @Test
    void rowTooManyIsFound() throws IOException {
        rewrite(firstRow(false), 0, new byte[] {1});
        verifyFails().hasMessageContaining("has 301 keys, not 300");
    }

    private Path out() {
        return folder.resolve("snapshot");
    }

    private int firstRow(boolean inUse) throws IOException {
        byte[] bytes = Files.readAllBytes(out().resolve(CHUNK));
        for (int row = 0; row < bytes.length / ROW_BYTES; row++) {
            if ((bytes[row * ROW_BYTES] != 0) == inUse) {
                return row;
            }
        }
        throw new AssertionError("no such row");
    }

    /** Changes some bytes of a row, and corrects its seal and all checksums. */
    private void rewrite(int row, int offset, byte[] with) throws IOException {
        byte[] bytes = Files.readAllBytes(out().resolve(CHUNK));
        byte[] changed = Arrays.copyOfRange(bytes, row * ROW_BYTES, (row + 1) * ROW_BYTES);
        System.arraycopy(with, 0, changed, offset, with.length);
        new Account32().seal().write(1, row, changed, 0, ROW_BYTES);
        replace(bytes, changed, row);
    }

    private void replace(byte[] chunk, byte[] with, int row) throws IOException {
        String before = digest(chunk);
        System.arraycopy(with, 0, chunk, row * ROW_BYTES, ROW_BYTES);
        Files.write(out().resolve(CHUNK), chunk);
        Path manifest = out().resolve(Manifest.FILE);
        Files.writeString(manifest, Files.readString(manifest).replace(before, digest(chunk)));
    }

    private static String digest(byte[] rows) {
        return new ChunkDigest(ROW_BYTES).update(ByteBuffer.wrap(rows)).finish().hex();
    }

    private AbstractThrowableAssert<?, ? extends Throwable> verifyFails() {
        return assertThatThrownBy(() -> SnapshotVerifier.verify(SnapshotDirectory.open(out())))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(FailureReason.SNAPSHOT_INVALID));
    }
}
