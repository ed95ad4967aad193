package org.morphogen.party.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CapacityTest {
    private static final long GB = 1_000_000_000;

    @ParameterizedTest
    @ValueSource(longs = {0, 1, 7, 8, 36, 140, 400})
    void theNodeGetsTheRowsThatTheCheckAllows(long gigabytes) {
        assertThat(new Capacity(capacity(0, 0).memoryFor((double) gigabytes * GB), 0, 0).rowBytes())
                .isCloseTo(gigabytes * GB, within(2L));
    }

    /** The manual's table. */
    @ParameterizedTest
    @CsvSource({"36, 51, 91, 141, 240", "140, 185, 327, 547, 932"})
    void namesWhatIsLacking(long rows, long memory, long renewalMemory, long disk, long renewalDisk) {
        capacity(memory, disk).require(rows * GB, rows * GB);
        assertThatThrownBy(() -> capacity(memory - 1, disk - 1).require(rows * GB, rows * GB))
                .hasMessageContainingAll("of memory", "of disk");
        assertThat(capacity(renewalMemory, renewalDisk).warnings(rows * GB)).isEmpty();
        assertThat(capacity(renewalMemory - 1, renewalDisk).warnings(rows * GB))
                .singleElement()
                .asString()
                .contains("only one generation", "--memory", "no answers");
        assertThat(capacity(renewalMemory, renewalDisk - 1).warnings(rows * GB))
                .singleElement()
                .asString()
                .contains("Enlarge the disk");
    }

    @Test
    void rowsOnGpusTakeMainMemoryForHeapsAlone() {
        Capacity one = new Capacity(24 * GB, 161 * GB, 1000 * GB);
        one.require(140 * GB, 140 * GB);
        assertThat(one.rowBytes()).isEqualTo(161 * GB);
        assertThat(one.warnings(140 * GB))
                .singleElement()
                .asString()
                .contains("only one generation", "of GPU memory", "--memory");
        assertThat(new Capacity(26 * GB, 301 * GB, 1000 * GB).warnings(140 * GB))
                .isEmpty();
        assertThat(new Capacity(one.memoryFor(36e9), 161 * GB, 0).rowBytes()).isEqualTo(36 * GB);
    }

    @Test
    void mainMemoryDoesNotMakeUpForASmallGpu() {
        Capacity small = new Capacity(1000 * GB, 160 * GB, 1000 * GB);
        assertThatThrownBy(() -> small.require(140 * GB, 140 * GB)).hasMessageContaining("of GPU memory");
        small.requireMemory(160 * GB);
        assertThatThrownBy(() -> small.requireMemory(161 * GB)).hasMessageContaining("of GPU memory");
    }

    private static Capacity capacity(long memory, long disk) {
        return new Capacity(memory * GB, 0, disk * GB);
    }
}
