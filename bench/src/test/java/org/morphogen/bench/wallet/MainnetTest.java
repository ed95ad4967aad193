package org.morphogen.bench.wallet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.morphogen.client.internal.state.PagePool;

class MainnetTest {
    @Test
    void theProviderPausesLongerAndMoreOftenAfterManyCodes() {
        Traffic small = of(new SeenWave(4, 0, 26));
        Traffic large = of(new SeenWave(16, 32, 104));

        assertThat(Mainnet.providerSeconds(small) - Mainnet.seconds(small)).isCloseTo(4 * 0.03, within(1e-9));
        assertThat(Mainnet.providerSeconds(large) - Mainnet.seconds(large))
                .isCloseTo(8 * 0.03 + 3 * 0.05, within(1e-9));
    }

    @Test
    void thePoolBoundsTheBytesOfALargeWaveAndOfCover() {
        assertThat(Mainnet.megabytes(of(new SeenWave(16, 32, 8 * PagePool.PAGES_PER_PLACE))))
                .isLessThan(4.9);
        assertThat(Mainnet.megabytes(of(new SeenWave(8, 16, 2 * PagePool.PAGES_PER_PLACE))))
                .isLessThan(2.1);
    }

    private static Traffic of(SeenWave wave) {
        return new Traffic(List.of(wave), List.of(wave), 0);
    }

    @Test
    void aGapLiesOnlyBetweenWaves() {
        List<SeenWave> two = List.of(new SeenWave(0, 8, 0), new SeenWave(0, 8, 0));
        double one = Mainnet.seconds(new Traffic(two, two.subList(0, 1), 0));

        assertThat(Mainnet.seconds(new Traffic(two, two, 0))).isCloseTo(2 * one + 0.04, within(1e-9));
    }

    /** 64 lookups of branches take 72 keys of 279 bytes in lanes, and 8 of groups as many keys of 295 bytes in folds. */
    @Test
    void paddingCostsBytesButNoTime() {
        SeenWave wave = new SeenWave(0, 8, 0);
        Traffic traffic = new Traffic(List.of(wave, wave), List.of(wave), 0);
        double up = 6 * (72 * 279 + 8 * 295);
        double down = 6 * (72 * 560 + 8 * 4099);

        assertThat(Mainnet.megabytes(traffic)).isCloseTo(2 * (up + down) / 1e6, within(1e-9));
        assertThat(Mainnet.scans(traffic)).isCloseTo(92.4 / 119.5, within(1e-9));
        assertThat(Mainnet.seconds(traffic))
                .isCloseTo(up / 1.25e6 + 92.4 / 350 + down / 6.25e6 + 2 * 0.04 + 3 * 0.02, within(0.001));
    }
}
