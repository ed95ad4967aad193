package org.morphogen.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.row.Account32;
import org.morphogen.row.BasicAccount;

class OverflowTest {
    private static final long SEED = 20_261_217;

    @Test
    void bytesAreAsTheyAreStated() {
        Overflow list = list(
                new OverflowEntry("b", 0x0102, 0x1112131415161718L, new byte[] {9}),
                new OverflowEntry("accounts", 5, 1, new byte[0]));

        assertThat(HexFormat.of().formatHex(list.encode()))
                .isEqualTo("08" + "6163636f756e7473" + "0000000000000005" + "0100000000000000" + "0000" + "01" + "62"
                        + "0000000000000102" + "1817161514131211" + "0001" + "09");
        assertThat(list.digest()).isEqualTo(Sha256.of(list.encode()));
        assertThat(Overflow.EMPTY.encode()).isEmpty();
        assertThat(Overflow.EMPTY.digest()).isEqualTo(Bytes32.ZERO);
    }

    @Test
    void orderDoesNotHangOnTheOrderOfEntering() {
        List<OverflowEntry> ascending = List.of(
                new OverflowEntry("a", 7, 1, new byte[] {1}),
                new OverflowEntry("b", 3, 5, new byte[] {2}),
                new OverflowEntry("b", 4, 1, new byte[] {2}),
                new OverflowEntry("b", 4, -1, new byte[] {1}),
                new OverflowEntry("b", 4, -1, new byte[] {-1}),
                new OverflowEntry("b", 4, -1, new byte[] {-1}));
        Random random = new Random(SEED);
        for (int round = 0; round < 50; round++) {
            List<OverflowEntry> shuffled = new ArrayList<>(ascending);
            Collections.shuffle(shuffled, random);
            assertThat(Overflow.of(shuffled).orElseThrow().entries())
                    .as("seed %d", SEED)
                    .isEqualTo(ascending);
        }
        assertThat(Overflow.of(ascending).orElseThrow().of("b")).isEqualTo(ascending.subList(1, 6));
    }

    @Test
    void readsWhatItWritesAndNothingElse() {
        Overflow list = list(entry(1), entry(2), entry(300));
        byte[] bytes = list.encode();

        assertThat(Overflow.decode(bytes)).isEqualTo(list);
        assertThat(Overflow.decode(bytes).entries()).isEqualTo(list.entries());
        for (int length = 1; length < bytes.length; length++) {
            if (length % (bytes.length / 3) != 0) {
                byte[] cut = Arrays.copyOf(bytes, length);
                assertThatThrownBy(() -> Overflow.decode(cut)).isInstanceOf(IllegalArgumentException.class);
            }
        }
        byte[] swapped = Overflow.encode(List.of(entry(2), entry(1)));
        assertThatThrownBy(() -> Overflow.decode(swapped)).hasMessageContaining("order");
    }

    @Test
    void takesOneMebibyteAndNoMore() {
        int each = entry(1).encodedBytes();
        List<OverflowEntry> most = IntStream.range(0, Overflow.MAX_BYTES / each)
                .mapToObj(OverflowTest::entry)
                .toList();
        List<OverflowEntry> more = new ArrayList<>(most);
        more.add(entry(most.size()));

        assertThat(Overflow.of(most)).isPresent();
        assertThat(Overflow.of(more)).isEmpty();
        assertThatThrownBy(() -> Overflow.decode(Overflow.encode(more))).hasMessageContaining("too long");
    }

    @Test
    void aChangeLeadsFromOneListToTheOther() {
        Random random = new Random(SEED);
        for (int round = 0; round < 200; round++) {
            Overflow before = random(random);
            Overflow after = random(random);
            OverflowChange change = OverflowChange.between(before, after);
            assertThat(change.applyTo(before))
                    .as("seed %d round %d", SEED, round)
                    .isEqualTo(after);
            assertThat(Collections.disjoint(change.leaving(), change.entering()))
                    .as("seed %d round %d", SEED, round)
                    .isTrue();
        }
        assertThat(OverflowChange.between(list(entry(1)), list(entry(1)))).isEqualTo(OverflowChange.NONE);
        OverflowChange gone = new OverflowChange(List.of(entry(2)), List.of());
        assertThatThrownBy(() -> gone.applyTo(list(entry(1)))).hasMessageContaining("to be removed is missing");
    }

    @Test
    void anEntryStandsForARow() {
        Account32 schema = new Account32();
        byte[] row = new byte[32];
        schema.encode(77, new BasicAccount(BigInteger.TEN, 3, true), row, 0);
        schema.seal().write(0, 5, row, 0, 32);

        OverflowEntry entry = OverflowEntry.of("accounts", 5, schema, row);

        Arrays.fill(row, 26, 32, (byte) 0);
        assertThat(entry.tag()).isEqualTo(77);
        assertThat(entry.row(schema)).isEqualTo(row);
    }

    @Test
    void refusesImpossibleEntries() {
        refuses("table", () -> new OverflowEntry("../a", 0, 1, new byte[0]));
        refuses("row or tag", () -> new OverflowEntry("a", -1, 1, new byte[0]));
        refuses("row or tag", () -> new OverflowEntry("a", 1L << 40, 1, new byte[0]));
        refuses("row or tag", () -> new OverflowEntry("a", 0, 0, new byte[0]));
        refuses("bytes", () -> new OverflowEntry("a", 0, 1, new byte[1 << 16]));
    }

    private static void refuses(String why, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    private static Overflow random(Random random) {
        return Overflow.of(IntStream.range(0, random.nextInt(12))
                        .mapToObj(i -> entry(random.nextInt(8)))
                        .toList())
                .orElseThrow();
    }

    private static Overflow list(OverflowEntry... entries) {
        return Overflow.of(List.of(entries)).orElseThrow();
    }

    private static OverflowEntry entry(int row) {
        return new OverflowEntry("accounts", row, 1 + row, new byte[18]);
    }
}
