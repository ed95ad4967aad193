package org.morphogen.bintree.edit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.morphogen.bintree.Leaf;
import org.morphogen.bintree.PieceId;
import org.morphogen.bintree.Prefix;
import org.morphogen.bintree.TreeCutter;
import org.morphogen.bintree.TreeKeys;
import org.morphogen.fixture.Seeds;
import org.morphogen.fixture.Tier;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.trie.AccountLeaf;

@Tag("sized")
class TreeEditorTest {
    private final Random random = new Random(Seeds.seed());
    private final NavigableMap<Prefix, Leaf> leaves = new TreeMap<>();
    private final Map<PieceId, byte[]> pieces = new HashMap<>();
    private Bytes32 root = Bytes32.ZERO;
    private int reads;

    /** The tree grows and shrinks in turn, so pieces split, move and merge at every depth. */
    @Test
    @Tag("slow")
    void aTreeThatIsEditedHasThePiecesOfOneThatIsBuiltAtOnce() {
        for (int block = 0; block < Tier.size(120, 3000); block++) {
            boolean grows = block % 60 < 30;
            TreeEditor editor = editor();
            for (int left = random.nextInt(8); left >= 0; left--) {
                Bytes32 address = word(random.nextInt(12));
                if (!grows && random.nextInt(3) == 0) {
                    Prefix gone =
                            random.nextBoolean() ? TreeKeys.storagePrefix(address) : TreeKeys.accountStem(address);
                    assertThat(editor.removeAll(gone, 1 << 20)).isTrue();
                    leaves.keySet().removeIf(key -> key.startsWith(gone));
                } else {
                    someKeys(address).forEach(key -> put(editor, key, grows ? someValue() : Bytes32.ZERO));
                }
            }
            requireAsIfBuilt(editor);
        }
        TreeEditor editor = editor();
        List.copyOf(leaves.keySet()).forEach(key -> put(editor, key, Bytes32.ZERO));
        requireAsIfBuilt(editor);
        assertThat(pieces).isEmpty();
    }

    @Test
    void aSmallEditReadsOnePathAndTooMuchStorageIsNotRead() {
        TreeEditor first = editor();
        IntStream.range(0, 5000).forEach(slot -> put(first, TreeKeys.slot(word(1), word(slot)), someValue()));
        requireAsIfBuilt(first);

        reads = 0;
        TreeEditor second = editor();
        put(second, TreeKeys.slot(word(1), word(4000)), word(1));
        requireAsIfBuilt(second);
        assertThat(reads).isLessThan(10);

        assertThat(editor().removeAll(TreeKeys.storagePrefix(word(1)), 10_000)).isFalse();
    }

    @Test
    void aMissingPieceIsNamed() {
        root = word(5);

        assertThatThrownBy(this::editor).hasMessageContaining("lack a piece");
    }

    private List<Prefix> someKeys(Bytes32 address) {
        int count = 1 + random.nextInt(random.nextBoolean() ? 3 : 200);
        int first = random.nextInt(600);
        IntStream numbers = IntStream.range(first, first + count);
        return switch (random.nextInt(4)) {
            case 0 ->
                numbers.mapToObj(number -> TreeKeys.account(word(number)).get(number % 3))
                        .toList();
            case 1 ->
                numbers.mapToObj(number -> TreeKeys.slot(address, word(number % 320)))
                        .toList();
            case 2 ->
                numbers.mapToObj(number -> TreeKeys.slot(address, word(256L * number)))
                        .toList();
            default ->
                Lists.transform(
                        TreeKeys.chunks("code".repeat(first % 5 * 300).getBytes(StandardCharsets.UTF_8)), Leaf::path);
        };
    }

    private Bytes32 someValue() {
        return switch (random.nextInt(3)) {
            case 0 -> AccountLeaf.NO_CODE;
            case 1 -> word(1 + random.nextInt(1000));
            default -> Keccak256.of(word(random.nextInt(1000)).bytes());
        };
    }

    private static Bytes32 word(long number) {
        return Bytes32.parse("%064x".formatted(number));
    }

    private TreeEditor editor() {
        return new TreeEditor(root, ids -> {
            reads += ids.size();
            return Maps.toMap(ids, id -> Stream.ofNullable(pieces.get(id)).toList());
        });
    }

    private void put(TreeEditor editor, Prefix key, Bytes32 value) {
        assertThat(editor.get(key))
                .isEqualTo(leaves.containsKey(key) ? leaves.get(key).value() : Bytes32.ZERO);
        editor.put(key, value);
        leaves.compute(key, (_, _) -> value.equals(Bytes32.ZERO) ? null : new Leaf(key, value));
    }

    private void requireAsIfBuilt(TreeEditor editor) {
        TreeEditor.Edited edited = editor.finish();
        edited.pieces().forEach((id, change) -> {
            assertThat(change.before().orElse(null)).isEqualTo(pieces.get(id));
            pieces.compute(id, (_, _) -> change.after().orElse(null));
        });
        Map<PieceId, byte[]> built = new HashMap<>();
        root = TreeCutter.cut(leaves.values().iterator(), (id, piece) -> built.put(id, piece.bytes()));

        assertThat(edited.root()).isEqualTo(root);
        assertThat(Maps.transformValues(pieces, ByteBuffer::wrap).equals(Maps.transformValues(built, ByteBuffer::wrap)))
                .isTrue();
    }
}
