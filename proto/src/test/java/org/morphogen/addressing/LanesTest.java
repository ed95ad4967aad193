package org.morphogen.addressing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.transport.Limits;

class LanesTest {
    private static JsonNode vectors() throws IOException {
        try (InputStream file = LanesTest.class.getResourceAsStream("/vectors/lane-vectors.json")) {
            return new ObjectMapper().readTree(file);
        }
    }

    private static int[] numbers(JsonNode list) {
        return list.valueStream().mapToInt(JsonNode::asInt).toArray();
    }

    @Test
    void stripesHaveTheKeysOfTheVectors() throws IOException {
        JsonNode vectors = vectors();
        ByteBuffer seed = ByteBuffer.wrap(
                        HexFormat.of().parseHex(vectors.path("seed").asText()))
                .order(ByteOrder.LITTLE_ENDIAN);
        assertThat(vectors.path("keys"))
                .isNotEmpty()
                .allSatisfy(one -> assertThat(new Lanes(
                                        one.path("lanes").asInt(),
                                        one.path("keysPerLane").asInt(),
                                        new HashSeed(seed.getLong(0), seed.getLong(8)),
                                        one.path("rowBytes").asInt())
                                .keysOf(one.path("row").asLong()))
                        .isEqualTo(numbers(one.path("keys"))));
    }

    @Test
    void lanesAreChosenAsInTheVectors() throws IOException {
        assertThat(vectors()
                        .path("table")
                        .valueStream()
                        .map(LanesTest::numbers)
                        .map(line -> new LaneChoice(line[0], line[1], line[2], line[3])))
                .isEqualTo(LaneChoice.TABLE);
        assertThat(vectors().path("choices"))
                .allSatisfy(one -> assertThat(LaneChoice.of(
                                        one.path("lookups").asInt(),
                                        one.path("rowsPerWay").asLong(),
                                        one.path("rowBytes").asInt())
                                .map(LaneChoice::lanes)
                                .orElse(0))
                        .isEqualTo(one.path("lanes").asInt()));
    }

    @Test
    void noLineHasAMisfitOnceInABillion() {
        assertThat(LaneChoice.TABLE)
                .allSatisfy(line -> assertThat(misfitBound(line))
                        .as("%s", line)
                        .isPositive()
                        .isLessThan(1e-9));
        assertThat(misfitBound(new LaneChoice(32, 64, 5, 7))).isGreaterThan(1e-9);
    }

    /** These are mainnet's tables of branches, and the places for accounts and slots that wallets' waves have. */
    @ParameterizedTest
    @CsvSource({"0.8, 4", "0.8, 8", "0.8, 16", "5.4, 8", "5.4, 16", "5.4, 32", "5.4, 256"})
    void noMessageForBranchesHasOver32KeysARowInADeepTrie(double gigabytes, int places) {
        int rowBytes = 560;
        long rowsPerWay = (long) (gigabytes * 1e9 / 3 / rowBytes);
        for (int levels = 8; levels <= 16; levels++) {
            for (int left = levels * places; left > 0; left -= Limits.MAX_KEYS_PER_WAY) {
                int lookups = Math.min(left, Limits.MAX_KEYS_PER_WAY);
                assertThat(LaneChoice.of(lookups, rowsPerWay, rowBytes)
                                .map(LaneChoice::lanes)
                                .orElse(lookups))
                        .as("%d lookups at %d levels", lookups, levels)
                        .isLessThanOrEqualTo(32);
            }
        }
    }

    /** A union bound over Hall's condition: some t rows lie in s stripes that have fewer than t keys together. */
    private static double misfitBound(LaneChoice line) {
        int rows = line.lookups();
        double[][] stripes = occupancy(rows, line.stripes());
        double[][] keysOfALane = occupancy(rows, line.keysPerLane());
        double bound = 0;
        for (int s = 1; s <= rows; s++) {
            double[] keys = {1};
            for (int lane = 0; lane < line.lanes(); lane++) {
                keys = sum(keys, Arrays.copyOf(keysOfALane[s], line.keysPerLane() + 1));
            }
            double sets = 1;
            double fewer = 0;
            for (int t = 1; t <= rows; t++) {
                sets *= (rows - t + 1.0) / t;
                fewer += t <= keys.length ? keys[t - 1] : 0;
                bound += sets * stripes[t][s] * fewer;
            }
        }
        return bound;
    }

    /** Returns the probability of each number of occupied bins, for each number of balls. */
    private static double[][] occupancy(int balls, int bins) {
        double[][] chance = new double[balls + 1][balls + 1];
        chance[0][0] = 1;
        for (int ball = 1; ball <= balls; ball++) {
            for (int filled = 1; filled <= Math.min(ball, bins); filled++) {
                chance[ball][filled] =
                        (chance[ball - 1][filled] * filled + chance[ball - 1][filled - 1] * (bins - filled + 1)) / bins;
            }
        }
        return chance;
    }

    /** Returns the distribution of the sum of two numbers. */
    private static double[] sum(double[] one, double[] other) {
        double[] sum = new double[one.length + other.length - 1];
        for (int i = 0; i < one.length; i++) {
            for (int j = 0; j < other.length; j++) {
                sum[i + j] += one[i] * other[j];
            }
        }
        return sum;
    }
}
