package org.morphogen.epoch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.snapshot.ChunkId;

/** Tests that delta entries leave out gaps of zeros, and that there is only one form of each. */
class PackedEntriesTest {
    private static final long SEED = Long.getLong("morphogen.seed", 20261217);
    private static final ChunkId CHUNK = new ChunkId("accounts", 0, 0);
    /** A run: it goes on until eight zeros, or nothing but zeros, follow. */
    private static final Pattern RUN = Pattern.compile("(?s)[^\0].*?(?=\0{8}|\0*\\z)");

    private final SplittableRandom random = new SplittableRandom(SEED);

    @Test
    @Tag("slow")
    void entriesAreAsTheyAreDocumented() {
        for (int round = 0; round < 3000; round++) {
            byte[] difference = difference(16 * (1 + random.nextInt(256)));
            int row = random.nextInt(Integer.MAX_VALUE);
            DeltaPiece piece = new DeltaPieceBuilder(CHUNK, difference.length)
                    .add(row, difference)
                    .build();

            assertThat(HexFormat.of().formatHex(piece.entries()))
                    .as("seed %d, round %d", SEED, round)
                    .isEqualTo(documented(row, difference));
            assertThat(difference(piece, 0)).isEqualTo(difference);
        }
    }

    /** Returns the entry in hex digits, built in another way than the builder does. */
    private static String documented(int row, byte[] difference) {
        StringBuilder entry = new StringBuilder();
        Matcher run = RUN.matcher(new String(difference, StandardCharsets.ISO_8859_1));
        int runs = 0;
        while (run.find()) {
            byte[] bytes = run.group().getBytes(StandardCharsets.ISO_8859_1);
            entry.append("%04x%04x".formatted(run.start(), bytes.length))
                    .append(HexFormat.of().formatHex(bytes));
            runs++;
        }
        return "%08x%04x".formatted(row, runs) + entry;
    }

    @Test
    void aRowHasRoomForAllItsRuns() {
        byte[] difference = new byte[4096];
        for (int at = 0; at < difference.length; at += 9) {
            difference[at] = 1;
        }

        DeltaPiece piece = new DeltaPieceBuilder(CHUNK, difference.length)
                .add(0, difference)
                .build();

        assertThat(piece.entries()).hasSize(6 + 456 * 5);
        assertThat(difference(piece, 0)).isEqualTo(difference);
    }

    @Test
    void otherFormsAreRefused() {
        assertThat(read("00000005 0001 0002 0001 ff").row(0)).isEqualTo(5);
        assertThat(read("00000005 0002 0000 0001 ff 0009 0001 ff").count()).isEqualTo(1);
        assertThat(read("00000005 0001 0000 0009 ff00000000000000ff").count()).isEqualTo(1);

        assertRefused("truncated entry", "");
        assertRefused("truncated entry", "00000005 00");
        assertRefused("truncated entry", "00000005 0001 0000");
        assertRefused("truncated entry", "00000005 0001 0000 0002 ff");
        assertRefused("truncated entry", "00000005 0002 0000 0001 ff");
        assertRefused("truncated entry", "00000005 0001 0000 0001 ff ff");
        assertRefused("nothing", "00000005 0000");
        assertRefused("ascend", "00000005 0001 0000 0001 ff 00000005 0001 0000 0001 ff");
        assertRefused("ascend", "00000005 0001 0000 0001 ff 00000004 0001 0000 0001 ff");
        assertRefused("ascend", "ffffffff 0001 0000 0001 ff");
        assertRefused("close", "00000005 0002 0000 0001 ff 0008 0001 ff");
        assertRefused("close", "00000005 0002 0009 0001 ff 0000 0001 ff");
        assertRefused("leave the row", "00000005 0001 0020 0001 ff");
        assertRefused("leave the row", "00000005 0001 001f 0002 ffff");
        assertRefused("leave the row", "00000005 0001 ffff ffff ff");
        assertRefused("zeros", "00000005 0001 0000 0000");
        assertRefused("zeros", "00000005 0001 0000 0001 00");
        assertRefused("zeros", "00000005 0001 0000 0002 00ff");
        assertRefused("zeros", "00000005 0001 0000 0002 ff00");
        assertRefused("zeros", "00000005 0001 0000 000a ff0000000000000000ff");
    }

    /** Whatever bytes are read: the differences that they give have no other form. */
    @Test
    @Tag("slow")
    void garbledEntriesAreRefusedOrTheOnlyForm() {
        int refused = 0;
        int read = 0;
        for (int round = 0; round < 100_000; round++) {
            byte[] entries = entries(32, 1 + random.nextInt(4));
            for (int change = random.nextInt(3); change >= 0; change--) {
                entries[random.nextInt(entries.length)] = (byte) random.nextInt(random.nextBoolean() ? 4 : 256);
            }
            try {
                DeltaPiece piece = new DeltaPiece(CHUNK, 32, entries);
                assertThat(again(piece)).as("seed %d, round %d", SEED, round).isEqualTo(entries);
                read++;
            } catch (IllegalArgumentException e) {
                assertThat(e).hasMessageContaining("accounts/0/0");
                refused++;
            }
        }
        assertThat(Math.min(refused, read)).as("seed %d", SEED).isGreaterThan(1000);
    }

    private byte[] entries(int rowBytes, int count) {
        DeltaPieceBuilder piece = new DeltaPieceBuilder(CHUNK, rowBytes);
        for (int entry = 0; entry < count; entry++) {
            piece.add(2 * entry, difference(rowBytes));
        }
        return piece.build().entries();
    }

    private static byte[] again(DeltaPiece piece) {
        DeltaPieceBuilder again = new DeltaPieceBuilder(CHUNK, piece.rowBytes());
        for (int entry = 0; entry < piece.count(); entry++) {
            again.add(piece.row(entry), difference(piece, entry));
        }
        return again.build().entries();
    }

    private static byte[] difference(DeltaPiece piece, int entry) {
        byte[] difference = new byte[piece.rowBytes()];
        piece.xorInto(entry, difference, 0);
        return difference;
    }

    /** Returns a random difference with gaps of all lengths, or without. */
    private byte[] difference(int rowBytes) {
        byte[] difference = new byte[rowBytes];
        int maxZeros = 1 + random.nextInt(random.nextBoolean() ? 12 : rowBytes);
        for (int at = random.nextInt(maxZeros); at < rowBytes; at += 1 + random.nextInt(maxZeros)) {
            difference[at] = (byte) (1 + random.nextInt(255));
        }
        difference[random.nextInt(rowBytes)] = 1;
        return difference;
    }

    private static DeltaPiece read(String hex) {
        return new DeltaPiece(CHUNK, 32, HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    private static void assertRefused(String why, String hex) {
        assertThatThrownBy(() -> read(hex))
                .as(hex)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why)
                .hasMessageContaining("accounts/0/0");
    }
}
