package org.morphogen.addressing;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.morphogen.fixture.Seeds;
import org.morphogen.hash.Sha256;
import org.morphogen.row.Seal;

class FoldsTest {
    private static final int ROW_BYTES = 2048;
    private static final int LENGTH = 2053;
    private static final long STRIPE = 4096;

    private final Seal seal = new Seal();

    private static JsonNode vectors() throws IOException {
        try (InputStream file = FoldsTest.class.getResourceAsStream("/vectors/fold-vectors.json")) {
            return new ObjectMapper().readTree(file);
        }
    }

    @Test
    void foldsAreChosenAsInTheVectors() throws IOException {
        for (JsonNode one : vectors().required("choices")) {
            int lookups = one.path("lookups").asInt();
            long rowsPerWay = one.path("rowsPerWay").asLong();
            int rowBytes = one.path("rowBytes").asInt();
            int folds = (one.has("cover")
                            ? Folds.forCover(lookups, rowsPerWay, rowBytes)
                            : Folds.of(lookups, rowsPerWay, rowBytes))
                    .map(Folds::folds)
                    .orElse(0);

            assertThat(folds).as("%s", one).isEqualTo(one.path("folds").asInt());
        }
    }

    @Test
    void theAnswersOfTheVectorsGiveTheirRows() throws IOException {
        for (JsonNode one : vectors().required("answers")) {
            long[] rows =
                    one.path("rows").valueStream().mapToLong(JsonNode::asLong).toArray();
            Folds folds = new Folds(
                    one.path("folds").asInt(), rows.length, one.path("rowBytes").asInt());
            ByteBuffer expected = ByteBuffer.allocate(rows.length * folds.rowBytes());
            for (long row : rows) {
                for (int i = 0; i < folds.rowBytes() / 32; i++) {
                    expected.put(Sha256.of((row + " " + i).getBytes(US_ASCII)).bytes());
                }
            }
            byte[] found = new byte[expected.capacity()];

            assertThat(FoldDecoder.decode(folds, rows, one.path("answers").binaryValue(), found))
                    .isTrue();
            assertThat(found).isEqualTo(expected.array());
        }
    }

    @Test
    void everyBlindChangeFailsWhateverWasAsked() {
        Random random = new Random(Seeds.seed());
        for (int run = 0; run < 40; run++) {
            int keys = 1 + random.nextInt(Folds.MAX_KEYS);
            Folds folds = new Folds(1 + random.nextInt(Math.min(4, keys)), keys, ROW_BYTES);
            long[] rows = random.longs(0, LENGTH)
                    .distinct()
                    .limit(keys)
                    .map(stripe -> stripe * STRIPE + 9)
                    .toArray();
            byte[] answers = new byte[keys * LENGTH];
            for (int key = 0; key < keys; key++) {
                byte[] content = new byte[ROW_BYTES];
                random.nextBytes(content);
                seal.write(0, rows[key], content, 0, ROW_BYTES);
                answers = plus(answers, folds, key, rows[key], content);
            }
            int key = random.nextInt(keys);
            byte[] oneBit = answers.clone();
            oneBit[random.nextInt(oneBit.length)] ^= 1;
            byte[] inPadding = new byte[LENGTH];
            inPadding[random.nextInt(ROW_BYTES, LENGTH)] = 1;
            byte[] everywhere = new byte[LENGTH];
            Arrays.fill(everywhere, (byte) 1);

            assertThat(isIntact(folds, rows, answers)).isTrue();
            assertThat(isIntact(folds, rows, oneBit)).isFalse();
            for (long guess : new long[] {rows[key], rows[key] + STRIPE}) {
                for (byte[] error : new byte[][] {{1, 1}, inPadding, everywhere}) {
                    assertThat(isIntact(folds, rows, plus(answers, folds, key, guess, error)))
                            .isFalse();
                }
            }
        }
    }

    /** Returns the answers with these bytes added as a row that a key has selected. */
    private static byte[] plus(byte[] answers, Folds folds, int key, long row, byte[] bytes) {
        byte[] sum = answers.clone();
        for (int answer = key % folds.folds(); answer < folds.keys(); answer += folds.folds()) {
            int rotation = answer / folds.folds() * (int) (row / STRIPE);
            for (int i = 0; i < bytes.length; i++) {
                sum[answer * LENGTH + (i + rotation) % LENGTH] ^= bytes[i];
            }
        }
        return sum;
    }

    private boolean isIntact(Folds folds, long[] rows, byte[] answers) {
        byte[] found = new byte[rows.length * ROW_BYTES];
        return FoldDecoder.decode(folds, rows, answers, found)
                && IntStream.range(0, rows.length)
                        .allMatch(key -> seal.matches(0, rows[key], found, key * ROW_BYTES, ROW_BYTES));
    }
}
