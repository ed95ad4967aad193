package org.morphogen.node.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfEvaluator;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.dpf.DpfNodes;
import org.morphogen.fixture.Seeds;

/** Compares the key expanders in C with the one in Java. */
class KeyExpanderTest {
    private static final long SEED = 7411;
    private static final byte UNTOUCHED = 0x5a;
    private static final int GAP_BYTES = 32;

    private final DpfEvaluator evaluator = new DpfEvaluator();
    private final DpfKeyGenerator generator = new DpfKeyGenerator(Seeds.secureRandom());

    @ParameterizedTest
    @CsvSource({
        "0, 0, 3",
        "1, 0, 1",
        "1, 1, 2",
        "2, 0, 5",
        "3, 1, 8",
        "3, 0, 2",
        "4, 0, 9",
        "5, 0, 3",
        "9, 4, 33",
        "12, 1, 2",
        "17, 3, 1"
    })
    void computesTheSameBits(int depth, int level, int keyCount) {
        Random random = new Random(SEED + depth);
        DpfDomain domain = new DpfDomain((long) DpfDomain.ROWS_PER_LEAF << depth);
        DpfKey[] keys = new DpfKey[keyCount];
        DpfNodes[] nodes = new DpfNodes[keyCount];
        for (int key = 0; key < keyCount; key++) {
            keys[key] =
                    generator.generate(domain, random.nextLong(domain.rows())).of(key % 2);
            nodes[key] = new DpfNodes();
            evaluator.expand(keys[key], level, 0, 1 << level, nodes[key]);
        }
        int strideBytes = (DpfDomain.LEAF_BYTES << (depth - level)) + GAP_BYTES;
        for (long node = 0; node < 1 << level; node++) {
            SelectionBits expected = untouched(keyCount, strideBytes);
            KeyExpander.inJava().expand(keys, nodes, node, expected);
            for (Map.Entry<String, KeyExpander> expander :
                    RunnableEngines.expandersInC().entrySet()) {
                SelectionBits found = untouched(keyCount, strideBytes);
                expander.getValue().expand(keys, nodes, node, found);
                assertThat(found.bits())
                        .as("%s, seed %d, node %d", expander.getKey(), SEED, node)
                        .isEqualTo(expected.bits());
            }
        }
    }

    @Test
    void refusesTooLittleRoom() {
        DpfKey[] keys = {generator.generate(new DpfDomain(1024), 7).of(0)};
        DpfNodes[] nodes = {new DpfNodes()};
        evaluator.expand(keys[0], 1, 0, 2, nodes[0]);
        for (KeyExpander expander : RunnableEngines.expandersInC().values()) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> expander.expand(keys, nodes, 0, new SelectionBits(1, 48)));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> expander.expand(keys, nodes, 2, new SelectionBits(1, 64)));
        }
    }

    private static SelectionBits untouched(int keys, int strideBytes) {
        SelectionBits bits = new SelectionBits(keys, strideBytes);
        Arrays.fill(bits.bits(), UNTOUCHED);
        return bits;
    }
}
