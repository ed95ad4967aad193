package org.morphogen.client.internal.round;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.morphogen.dpf.DpfEvaluator;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.dpf.DpfKeyPair;
import org.morphogen.fixture.Seeds;
import org.morphogen.round.Band;
import org.morphogen.round.RoundShape;

class LeafPatternsTest {
    private static final int LEAF_BYTES = 16;

    /** The keys of both ways together select the rows of the band and no others, wherever it starts. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5, 8})
    void anyBandComesOutOfTheKeys(int leavesPerWay) {
        long seed = Seeds.seed();
        SplittableRandom random = new SplittableRandom(seed);
        RoundShape shape = new RoundShape(leavesPerWay);
        DpfKeyGenerator generator = new DpfKeyGenerator(Seeds.secureRandom());
        for (int start = 0; start <= shape.rows() - 128; start += 1 + random.nextInt(9)) {
            Band band = new Band(start, random.nextLong() | 1, random.nextLong());
            DpfKeyPair[] keys = LeafPatterns.keys(generator, shape, band);
            assertThat(selected(shape, keys)).as("seed %d", seed).isEqualTo(expected(band));
            assertThat(DpfKeyCodec.encode(keys[0].party0()))
                    .hasSameSizeAs(DpfKeyCodec.encode(keys[1].party1()))
                    .hasSize(DpfKeyCodec.encodedBytes(shape.domain().depth()));
        }
    }

    private static List<Integer> expected(Band band) {
        List<Integer> rows = new ArrayList<>();
        for (int bit = 0; bit < 128; bit++) {
            if (((bit < 64 ? band.low() : band.high()) >>> bit & 1) == 1) {
                rows.add(band.start() + bit);
            }
        }
        return rows;
    }

    private static List<Integer> selected(RoundShape shape, DpfKeyPair[] keys) {
        TreeSet<Integer> rows = new TreeSet<>();
        int leaves = shape.leavesPerWay();
        DpfEvaluator evaluator = new DpfEvaluator();
        for (int way = 0; way < RoundShape.WAYS; way++) {
            byte[] bits = new byte[leaves * LEAF_BYTES];
            byte[] others = new byte[bits.length];
            evaluator.leaves(keys[way].party0(), 0, leaves, bits, 0);
            evaluator.leaves(keys[way].party1(), 0, leaves, others, 0);
            for (int row = 0; row < 8 * bits.length; row++) {
                if (((bits[row / 8] ^ others[row / 8]) >>> row % 8 & 1) == 1) {
                    int leaf = row / 128 * RoundShape.WAYS + way;
                    rows.add(leaf * 128 + row % 128);
                }
            }
        }
        return List.copyOf(rows);
    }
}
