package org.morphogen.server.part;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PartCompressionTest {
    private static final int BYTES = 1 << 20;

    @Test
    void packsOnlyWhereItSavesATenth() {
        assertThat(PartCompression.pack(rows(0.15))).isPresent();
        assertThat(PartCompression.pack(rows(0.05))).isEmpty();
        assertThat(PartCompression.pack(rows(0))).isEmpty();
        assertThat(PartCompression.pack(new byte[0])).isEmpty();
    }

    @Test
    void unpacksWhatWasPacked() {
        byte[] rows = rows(0.5);
        byte[] packed = PartCompression.pack(rows).orElseThrow();

        assertThat(packed).hasSizeBetween(BYTES / 2, BYTES * 6 / 10);
        assertThat(PartCompression.unpack(packed, BYTES)).hasValue(rows);
    }

    @Test
    void refusesWhatIsNotAPackedPart() {
        byte[] packed = PartCompression.pack(rows(0.5)).orElseThrow();

        assertThat(PartCompression.unpack(packed, BYTES - 1)).isEmpty();
        assertThat(PartCompression.unpack(packed, BYTES + 1)).isEmpty();
        assertThat(PartCompression.unpack(Arrays.copyOf(packed, packed.length / 2), BYTES))
                .isEmpty();
        assertThat(PartCompression.unpack(rows(0), BYTES)).isEmpty();
    }

    /** Returns random rows, of which this share is zero. */
    private static byte[] rows(double zeros) {
        byte[] rows = new byte[BYTES];
        new Random(1).nextBytes(rows);
        Arrays.fill(rows, 0, (int) (BYTES * zeros), (byte) 0);
        return rows;
    }
}
