package org.morphogen.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChunkDigestTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261217);

    @TempDir
    private Path folder;

    /** The expected digests were computed by another program from the documented definition. */
    @ParameterizedTest
    @CsvSource({
        "32, 128, e3ca19a516e8874929d58a7cfc37c8bbee4f765943fc78716715b1d04c6d3f67",
        "32, 131072, d71bccbe60382d38c88e880dfed3829eafe716f7d2bdce5edfa05cfbfad02ed1",
        "560, 14464, 16f9c38ccf1ddf7fca5a866e95af12265f2075385426f07ddaeab868e90ad6ff",
        "2064, 1280, 02677cebdd10b5b1fd8c9336c6ef95c3ae372aaf393b613dc2109df5b5ec79b4",
        "4096, 3072, 2fc3c84875a1f615b20f923e0cb297b7e4892d8d0cb8d7ab43373ca87f86f723",
    })
    @Tag("slow")
    void isAsDocumentedHoweverTheRowsAreRead(int rowBytes, int rows, String expected) throws IOException {
        byte[] chunk = rows(rowBytes, rows);
        Path file = Files.write(folder.resolve("chunk"), chunk);
        SplittableRandom random = new SplittableRandom(SEED);

        ChunkDigest inPieces = new ChunkDigest(rowBytes);
        int at = 0;
        while (at < chunk.length) {
            int count = Math.min(chunk.length - at, random.nextInt(3 << 20));
            inPieces.update(ByteBuffer.wrap(chunk, at, count));
            at += count;
        }

        assertThat(inPieces.finish().hex()).as("seed %d", SEED).isEqualTo(expected);
        assertThat(ChunkDigest.of(file, rowBytes).hex()).isEqualTo(expected);
        assertThat(ChunkDigest.of(
                                rowBytes,
                                chunk.length,
                                (part, from, count) -> part.update(chunk, Math.toIntExact(from), count))
                        .hex())
                .isEqualTo(expected);
    }

    private static byte[] rows(int rowBytes, int rows) {
        byte[] chunk = new byte[rowBytes * rows];
        for (int i = 0; i < chunk.length; i++) {
            int inPattern = i % 251;
            chunk[i] = (byte) ((inPattern * inPattern + rowBytes) % 251);
        }
        return chunk;
    }

    @Test
    void aFileWithOneByteMoreHasAnotherDigest() throws IOException {
        byte[] chunk = new byte[ChunkDigest.partBytes(32) + 1];
        Path file = Files.write(folder.resolve("chunk"), chunk);

        assertThat(ChunkDigest.of(file, 32))
                .isNotEqualTo(new ChunkDigest(32)
                        .update(ByteBuffer.wrap(chunk, 0, chunk.length - 1))
                        .finish());
    }

    /** Memory that a thread still reads must not be freed. */
    @Test
    @Tag("slow")
    void nothingIsReadOnceItHasFailed() {
        AtomicInteger running = new AtomicInteger();
        long bytes = 40L * ChunkDigest.partBytes(4096);

        assertThatThrownBy(() -> ChunkDigest.of(4096, bytes, (part, from, count) -> {
                    running.incrementAndGet();
                    try {
                        if (from == 0) {
                            throw new IllegalStateException("lost");
                        }
                        part.update(new byte[count]);
                    } finally {
                        running.decrementAndGet();
                    }
                }))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("lost");

        assertThat(running).hasValue(0);
    }
}
