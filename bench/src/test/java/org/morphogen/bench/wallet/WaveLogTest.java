package org.morphogen.bench.wallet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.morphogen.bench.wave.Table.ACCOUNT_BRANCHES;
import static org.morphogen.bench.wave.Table.ACCOUNT_GROUPS;
import static org.morphogen.bench.wave.Table.CODE;
import static org.morphogen.bench.wave.Table.SLOT_BRANCHES;
import static org.morphogen.bench.wave.Table.SLOT_GROUPS;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.morphogen.bench.wave.Table;

class WaveLogTest {
    private long now;
    private final WaveLog log = new WaveLog(() -> ++now);

    @Test
    void aWaveWithoutAccountsIsOneOfItsOwn() {
        answer(4, ACCOUNT_BRANCHES, SLOT_BRANCHES, ACCOUNT_GROUPS, SLOT_GROUPS);
        answer(13, CODE);
        answer(4, ACCOUNT_BRANCHES, ACCOUNT_GROUPS);
        answer(26, CODE);
        answer(8, SLOT_BRANCHES, SLOT_GROUPS);

        Traffic traffic = log.traffic(now, _ -> 1);
        assertThat(traffic.awaited())
                .containsExactly(new SeenWave(4, 4, 13), new SeenWave(4, 0, 26), new SeenWave(0, 8, 0));
        assertThat(traffic.roundTrips()).isEqualTo(8);
        assertThat(traffic.scans()).isEqualTo((5 + 3 + 2) / 4.0);
    }

    @Test
    void overlappingWavesInLanesKeepTheirCapacities() {
        answer(264, ACCOUNT_BRANCHES, SLOT_BRANCHES, SLOT_BRANCHES, ACCOUNT_BRANCHES, SLOT_BRANCHES);
        answer(25, ACCOUNT_GROUPS);
        answer(280, SLOT_GROUPS, SLOT_BRANCHES);
        answer(25, ACCOUNT_GROUPS);
        answer(280, SLOT_GROUPS);

        assertThat(log.traffic(now, _ -> 1).awaited())
                .containsExactly(new SeenWave(16, 256, 0), new SeenWave(16, 256, 0));
    }

    @Test
    void aWaveThatEndsAfterTheAnswerIsNotAwaited() {
        answer(8, SLOT_BRANCHES, SLOT_GROUPS, SLOT_BRANCHES);
        long answeredAt = now;
        answer(8, SLOT_GROUPS);

        Traffic traffic = log.traffic(answeredAt, _ -> 1);
        assertThat(traffic.awaited()).hasSize(1);
        assertThat(traffic.all()).hasSize(2);
    }

    private void answer(int keys, Table... tables) {
        Stream.of(tables).forEach(table -> log.query(table, keys).run());
    }
}
