package org.morphogen.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.fixture.Seeds;
import org.morphogen.snapshot.ChunkDigest;
import org.morphogen.snapshot.ChunkGeometry;

class ParityRepairTest {
    private static final int HEADER = 256;
    private static final int SECTOR = ParityLayout.SECTOR_BYTES;

    private final Random random = new Random(Seeds.seed());

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(ints = {257, 4095, 4096, 4097, 8192, 300_000, 1 << 20})
    void anyFlippedBitOfTheDataIsRebuilt(int dataBytes) throws IOException {
        byte[] sound = withParity(dataBytes);
        for (int at : new int[] {0, HEADER, random.nextInt(dataBytes), dataBytes - 1}) {
            byte[] damaged = sound.clone();
            damaged[at] ^= 4;
            assertThat(repaired(damaged, 1)).isEqualTo(sound);
        }
    }

    @Test
    void aRunIsRebuiltWhereverItBeginsAndARepairThatWasKilledGoesOn() throws IOException {
        byte[] sound = withParity(1 << 20);
        int at = random.nextInt(200) * SECTOR + SECTOR / 2;
        byte[] damaged = sound.clone();
        Arrays.fill(damaged, at, at + 7 * SECTOR, (byte) 0);
        assertThat(repaired(damaged, 8)).isEqualTo(sound);

        System.arraycopy(sound, at, damaged, at, 3 * SECTOR);
        assertThat(repaired(damaged, 5)).isEqualTo(sound);
    }

    @Test
    void whatCannotBeRebuiltStaysAsItIs() throws IOException {
        byte[] sound = withParity(1 << 20);
        // The second damage is in the same column, in its parity, and in the sector's checksum.
        for (int second : new int[] {8 * SECTOR, 256 * SECTOR, 264 * SECTOR}) {
            byte[] damaged = sound.clone();
            damaged[1] ^= 1;
            damaged[second] ^= 1;
            assertThat(repaired(damaged, 0)).isEqualTo(damaged);
        }
    }

    @Test
    void aFileWithoutParityStaysAsItIsAtAnyLength() throws IOException {
        for (int length : new int[] {0, 100, 1 << 20, withParity(1 << 20).length}) {
            byte[] plain = new byte[length];
            random.nextBytes(plain);
            assertThat(repaired(plain, 0)).isEqualTo(plain);
        }
    }

    @Test
    void theLargestChunkPaysHalfAPercentAndSurvivesTheLossOfAPart() {
        ParityLayout layout = ParityLayout.ofData(HEADER + ChunkGeometry.MAX_CHUNK_BYTES);
        assertThat(layout.fileBytes() / (double) ChunkGeometry.MAX_CHUNK_BYTES).isLessThan(1.005);
        assertThat((layout.columns() - 1) * SECTOR).isGreaterThanOrEqualTo(ChunkDigest.partBytes(4096));
        assertThat(ParityLayout.ofFile(layout.fileBytes())).contains(layout);
    }

    private byte[] repaired(byte[] bytes, int sectors) throws IOException {
        Path file = Files.write(folder.resolve("file"), bytes);
        assertThat(ParityRepair.repair(file)).isEqualTo(sectors);
        return Files.readAllBytes(file);
    }

    private byte[] withParity(int dataBytes) {
        byte[] data = new byte[dataBytes];
        random.nextBytes(data);
        ParityEncoder encoder = new ParityEncoder(HEADER, dataBytes - HEADER);
        for (int at = HEADER; at < dataBytes; ) {
            int count = Math.min(dataBytes - at, random.nextInt(3 * SECTOR));
            encoder.update(ByteBuffer.wrap(data, at, count));
            at += count;
        }
        ByteBuffer trailer = encoder.finish(ByteBuffer.wrap(data, 0, HEADER));
        return ByteBuffer.allocate(dataBytes + trailer.remaining())
                .put(data)
                .put(trailer)
                .array();
    }
}
