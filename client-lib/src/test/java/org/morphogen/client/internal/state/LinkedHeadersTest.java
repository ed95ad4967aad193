package org.morphogen.client.internal.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.morphogen.client.lookup.BlockChoice;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.snapshot.BlockInfo;

class LinkedHeadersTest {
    private final BlockHeader first = header(Bytes32.ZERO, 1, 1);
    private final BlockHeader second = header(hashOf(first), 2, 2);
    private final BlockHeader third = header(hashOf(second), 3, 3);
    private final BlockHeader forged = header(hashOf(first), 2, 9);
    private final List<BlockInfo> fetched = new ArrayList<>();

    @Test
    void theNewestBlockIsTheNewestHeadThatThePartiesServe() {
        assertThat(linked(List.of(second, first), first, second, third).resolve(BlockChoice.LATEST))
                .isEqualTo(new BlockChoice.OfHash(hashOf(second)));
        assertThat(linked(List.of(third, second), first, second).resolve(BlockChoice.LATEST))
                .isEqualTo(new BlockChoice.OfHash(hashOf(second)));
        assertThat(linked(List.of(third), first).resolve(new BlockChoice.OfNumber(1)))
                .isEqualTo(new BlockChoice.OfNumber(1));
    }

    @Test
    void theHeadAndItsAncestorsCountAndAreFetchedOnce() {
        LinkedHeaders linked = linked(List.of(second), first, second, third);

        assertThat(rootOf(linked, second)).contains(second.block().stateRoot());
        assertThat(rootOf(linked, first)).contains(first.block().stateRoot());
        assertThat(rootOf(linked, third)).isEmpty();
        assertThat(fetched).containsExactly(second.block(), first.block());
    }

    @Test
    void aBlockThatThePartiesSlipInBeforeTheHeadDoesNotCount() {
        assertThat(rootOf(linked(List.of(third), first, forged, third), forged)).isEmpty();
    }

    @Test
    void aForgedChainIsRefused() {
        assertThatThrownBy(() -> linked(List.of(third, second), first, forged).resolve(BlockChoice.LATEST))
                .hasMessageContaining("none of the blocks");
    }

    private LinkedHeaders linked(List<BlockHeader> heads, BlockHeader... served) {
        return new LinkedHeaders(
                () -> heads.stream().map(LinkedHeadersTest::hashOf).toList(),
                () -> Stream.of(served).map(BlockHeader::block).toList(),
                blocks -> {
                    fetched.addAll(blocks);
                    return Stream.of(served)
                            .filter(header -> blocks.contains(header.block()))
                            .toList();
                });
    }

    private static Optional<Bytes32> rootOf(LinkedHeaders linked, BlockHeader header) {
        return linked.stateRoot(header.block().number(), hashOf(header));
    }

    private static Bytes32 hashOf(BlockHeader header) {
        return header.block().hash();
    }

    private static BlockHeader header(Bytes32 parent, int number, int state) {
        byte[][] fields = new byte[15][];
        Arrays.fill(fields, Rlp.string(new byte[0]));
        fields[0] = Rlp.string(parent.bytes());
        fields[3] = Rlp.string(Keccak256.of(new byte[] {(byte) state}).bytes());
        fields[8] = Rlp.string(new byte[] {(byte) number});
        return BlockHeader.parse(Rlp.list(fields)).orElseThrow();
    }
}
