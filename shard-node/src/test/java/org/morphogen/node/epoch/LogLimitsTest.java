package org.morphogen.node.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the default pace of checkpoints on sizes alone. */
class LogLimitsTest {
    private record Stored(long bytes, long epoch) {}

    @ParameterizedTest
    @CsvSource({
        "130, 1073741824, 2500000, 6300", // Mainnet.
        "96, 12000000, 2500000, 52",
        "1, 1073741824, 20000, 6000",
        "12, 1000000, 20000, 3400",
        "12, 1000000, 190, 8192", // Empty blocks.
        "12, 12000000, 190, 65536"
    })
    void writesStayInProportionAndTheLogEnds(int chunks, long chunkBytes, long deltaBytes, long maxEpochs) {
        LogLimits limits = new LogLimits(EpochSettings.standard());
        Deque<Stored> files = new ArrayDeque<>();
        for (int i = 1; i <= chunks; i++) {
            files.add(new Stored(i % 12 == 0 ? chunkBytes / 1000 : chunkBytes, 0));
        }
        long blocks = 3 * maxEpochs;
        long written = 0;
        long longest = 0;
        for (long epoch = 1; epoch <= blocks; epoch++) {
            while (limits.isDue(ages(files, epoch, deltaBytes))) {
                files.addLast(new Stored(files.removeFirst().bytes(), epoch));
                written += files.getLast().bytes();
            }
            longest = Math.max(longest, epoch - files.getFirst().epoch());
        }
        assertThat(longest).isLessThanOrEqualTo(maxEpochs);
        assertThat(written).isLessThan(12 * blocks * deltaBytes);
    }

    @Test
    void theLogIsFullAfterOneAndAHalfCyclesEvenIfChunksHaveLeft() {
        LogLimits limits = new LogLimits(EpochSettings.standard());
        limits.holding(90L << 30);
        limits.holding(1L << 30);
        assertThat(limits.isFull(new LogSpan(15L << 30, 98_304))).isFalse();
        assertThat(limits.isFull(new LogSpan(16L << 30, 1))).isTrue();
        assertThat(limits.isFull(new LogSpan(1, 98_305))).isTrue();
    }

    private static List<LogLimits.ChunkAge> ages(Deque<Stored> files, long epoch, long deltaBytes) {
        return files.stream()
                .map(file -> new LogLimits.ChunkAge(
                        file.bytes(), new LogSpan((epoch - file.epoch()) * deltaBytes, epoch - file.epoch())))
                .toList();
    }
}
