package org.morphogen.round;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.fixture.Seeds;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;

class RoundTableTest {
    private static final Bytes32 MASTER = RoundTable.master(new RoundId(1, 2), List.of(Sha256.of(new byte[] {7})));
    private static final int ROW_BYTES = 32;
    private static final int HANDLE_WORDS = 2;

    /** Records in a list, each with a handle and a row. */
    private record Listed(List<long[]> all) implements RoundRecords {
        @Override
        public int count() {
            return all.size();
        }

        @Override
        public long word(int record, int word) {
            return all.get(record)[word];
        }
    }

    private static List<long[]> records(long seed, int count) {
        SplittableRandom random = new SplittableRandom(seed);
        List<long[]> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            records.add(random.longs(HANDLE_WORDS + ROW_BYTES / Long.BYTES).toArray());
        }
        return records;
    }

    /** The last numbers lie on both sides of where a further leaf begins. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 240, 241, 242, 5_000, 100_000})
    @Tag("slow")
    void eachRecordComesOutOfItsBand(int count) {
        long seed = Seeds.seed();
        List<long[]> records = records(seed, count);

        RoundTable table = RoundTable.make(MASTER, new Listed(records));

        byte[] rows = table.bytes(ROW_BYTES);
        assertThat(rows).hasSize(table.shape().rows() * ROW_BYTES);
        for (long[] record : records) {
            assertThat(read(table, rows, record)).as("seed %d", seed).isEqualTo(row(record));
        }
    }

    /** Publishers choose the handles. Without a secret in how they are sorted out, these would take hours. */
    @Test
    void similarHandlesTakeNoLonger() {
        int count = 1_000_000;
        RoundRecords similar = new RoundRecords() {
            @Override
            public int count() {
                return count;
            }

            @Override
            public long word(int record, int word) {
                return word == 0 ? 7 : (long) record << 32;
            }
        };
        assertThat(DistinctRecords.of(similar)).hasSize(count);
    }

    private static List<Long> row(long[] record) {
        return Arrays.stream(record, HANDLE_WORDS, record.length).boxed().toList();
    }

    private static List<Long> read(RoundTable table, byte[] rows, long[] record) {
        byte[] handle = new byte[RoundRecords.HANDLE_BYTES];
        ByteBuffer words = ByteBuffer.wrap(handle).order(ByteOrder.LITTLE_ENDIAN);
        words.putLong(record[0]).putLong(record[1]);
        Band band = table.finder().find(handle);
        ByteBuffer all = ByteBuffer.wrap(rows).order(ByteOrder.LITTLE_ENDIAN);
        long[] sum = new long[ROW_BYTES / Long.BYTES];
        for (int bit = 0; bit < 128; bit++) {
            long bits = bit < 64 ? band.low() : band.high();
            if ((bits >>> bit & 1) == 1) {
                int at = RoundTable.place(table.shape(), band.start() + bit) * ROW_BYTES;
                for (int word = 0; word < sum.length; word++) {
                    sum[word] ^= all.getLong(at + word * Long.BYTES);
                }
            }
        }
        return Arrays.stream(sum).boxed().toList();
    }

    @Test
    void anyOrderOfTheRecordsGivesTheSameTable() {
        long seed = Seeds.seed();
        List<long[]> records = records(seed, 3_000);
        byte[] rows = RoundTable.make(MASTER, new Listed(records)).bytes(ROW_BYTES);

        Collections.shuffle(records, new Random(seed));

        assertThat(RoundTable.make(MASTER, new Listed(records)).bytes(ROW_BYTES))
                .as("seed %d", seed)
                .isEqualTo(rows);
    }

    @Test
    void theFirstOfEqualHandlesCounts() {
        List<long[]> records = records(3, 500);
        List<long[]> more = new ArrayList<>(records);
        for (long[] record : records.subList(0, 100)) {
            long[] other = record.clone();
            other[HANDLE_WORDS]++;
            more.add(other);
        }

        RoundTable table = RoundTable.make(MASTER, new Listed(more));

        assertThat(table.passedOver()).isEqualTo(100);
        assertThat(table.bytes(ROW_BYTES))
                .isEqualTo(RoundTable.make(MASTER, new Listed(records)).bytes(ROW_BYTES));
    }

    /** At this size, more than 19 of 20 tables exist at once. */
    @Test
    @Tag("slow")
    void aSecondAttemptIsRare() {
        long seed = Seeds.seed();
        int again = 0;
        for (int i = 0; i < 60; i++) {
            again += RoundTable.make(MASTER, new Listed(records(seed + i, 100_000)))
                    .attempt();
        }
        assertThat(again).as("seed %d", seed).isLessThan(12);
    }
}
