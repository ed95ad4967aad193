package org.morphogen.coordinator.following.delta;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.hash.Sha256;

/**
 * Checks that the same blocks give the same bytes in every version: otherwise parties with different versions would
 * diverge.
 */
class PinnedDeltasTest {
    private static final int ROWS_PER_WAY = 256;
    private static final int KEYS = (int) (0.9 * TestTable.WAYS * ROWS_PER_WAY);
    private static final int NUMBERS = 2 * KEYS;
    private static final int BLOCKS = 100;
    private static final long SEED = 2026;

    private final Random random = new Random(SEED);
    private final TestTable table = new TestTable(ROWS_PER_WAY);
    private final Set<Integer> present = new HashSet<>();

    @Test
    @Tag("slow")
    void aSeriesOfBlocksGivesThePinnedDigest() {
        MessageDigest digest = Sha256.digest();
        for (int block = 0; block < BLOCKS; block++) {
            DeltaPlan plan = table.plan(block());
            table.apply(plan);
            plan.changes().forEach(change -> update(digest, change));
        }

        assertThat(table.occupied()).isEqualTo(present.size()).isGreaterThan(KEYS - 10);
        assertThat(HexFormat.of().formatHex(digest.digest()))
                .as("seed %d", SEED)
                .isEqualTo("584b3fce291b14da12cfc37c2a83d7ce1b48dc2c41a9e25c5e74623515fc6409");
    }

    private List<RowEdit> block() {
        List<RowEdit> edits = new ArrayList<>();
        Set<Integer> touched = new HashSet<>();
        while (touched.size() < 50) {
            int number = random.nextInt(NUMBERS);
            if (touched.add(number)) {
                edits.add(edit(number));
            }
        }
        return edits;
    }

    private RowEdit edit(int number) {
        boolean stays = random.nextBoolean();
        if (present.contains(number) ? stays : present.size() < KEYS) {
            present.add(number);
            return table.set(TestKeys.key(number), random.nextLong());
        }
        present.remove(number);
        return TestTable.delete(TestKeys.key(number));
    }

    private static void update(MessageDigest digest, RowChange change) {
        digest.update(ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                .putInt(change.place().way())
                .putLong(change.place().row())
                .flip());
        digest.update(change.diff());
    }
}
