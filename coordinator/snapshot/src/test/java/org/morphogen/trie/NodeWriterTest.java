package org.morphogen.trie;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.fixture.Seeds;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;

/** Nodes as one thread hashes them, which counts how many it has hashed. */
class NodeWriterTest {
    private static final int SINGLE_HASHES = 1 << 17;
    private static final byte[] SLOT = {5};
    private static final byte[] NO_ACCOUNT = {(byte) 0xc1, 5};

    private final long seed = Seeds.seed();

    @Test
    @Tag("slow")
    void severalHashesAtATimeAreTheSame() {
        assertThat(ModuleLayer.boot().findModule("jdk.incubator.vector"))
                .as("the JVM's vectors")
                .isPresent();
        for (int nodes = 0, round = 0; nodes < 2 * SINGLE_HASHES; round++) {
            boolean accounts = round % 2 == 0;
            RandomLeaves leaves = new RandomLeaves(
                    new Random(seed + round), accounts ? TrieId.WORLD : TrieId.storageOf(Bytes32.ZERO));
            leaves.change(2000);
            Bytes32 root =
                    leaves.build(TrieBuilder.DEFAULT_LIMIT, (key, piece) -> {}).root();
            assertThat(root)
                    .as("-Dmorphogen.seed=%d", seed + round)
                    .isEqualTo(leaves.plain().root());
            nodes += leaves.stored().size();
        }
    }

    @Test
    void aNodeThatCannotBeFinishedLeavesNothingBehind() {
        NodeWriter writer = new NodeWriter();
        Leaves sound = leaves(0, SLOT, SLOT, SLOT);
        NodeReference expected = writer.references(sound, new int[] {0, 3}, 0).getFirst();
        Leaves unsound = leaves(5, SLOT, SLOT, NO_ACCOUNT);

        assertThatThrownBy(() -> writer.references(unsound, new int[] {0, 3}, 0).getFirst())
                .isInstanceOf(RlpException.class);

        assertThat(writer.references(sound, new int[] {0, 3}, 0).getFirst()).isEqualTo(expected);
    }

    /** Returns leaves whose keys differ in their first nibble. */
    private static Leaves leaves(int nibble, byte[]... values) {
        Leaves leaves = new Leaves();
        for (int i = 0; i < values.length; i++) {
            byte[] key = new byte[Bytes32.LENGTH];
            key[0] = (byte) ((nibble + i) << 4);
            leaves.add(key, values[i]);
        }
        return leaves;
    }
}
