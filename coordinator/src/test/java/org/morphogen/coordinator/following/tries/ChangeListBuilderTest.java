package org.morphogen.coordinator.following.tries;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.LeafChange;

class ChangeListBuilderTest {
    private static final Bytes32 PATH = Bytes32.parse("ab".repeat(32));
    private static final Bytes32 TWIN = Bytes32.parse("ab".repeat(20) + "cd".repeat(12));
    private static final Bytes32 OTHER = Bytes32.parse("ab".repeat(19) + "cd".repeat(13));

    @Test
    void keysThatShareTheirTwentyBytesGiveNoList() {
        assertThat(list(1000, List.of(PATH, OTHER), List.of(PATH, OTHER))).isPresent();
        assertThat(list(1000, List.of(PATH, TWIN), List.of(PATH))).isEmpty();
        assertThat(list(1000, List.of(PATH), List.of(PATH, TWIN))).isEmpty();
    }

    @Test
    void aListMayBeAsLongAsTheLimitAndNoLonger() {
        int bytes =
                list(1000, List.of(PATH), List.of(PATH, OTHER)).orElseThrow().size();

        assertThat(list(bytes, List.of(PATH), List.of(PATH, OTHER))).isPresent();
        assertThat(list(bytes - 1, List.of(PATH), List.of(PATH, OTHER))).isEmpty();
        assertThat(list(30, List.of(PATH), List.of(PATH, OTHER))).isEmpty();
    }

    private static Optional<ByteString> list(int maxBytes, List<Bytes32> accounts, List<Bytes32> slots) {
        ChangeListBuilder list = new ChangeListBuilder(maxBytes);
        AccountLeaf leaf = new AccountLeaf(1, BigInteger.ONE, PATH, AccountLeaf.NO_CODE);
        for (Bytes32 account : accounts) {
            list.add(
                    account,
                    Optional.empty(),
                    Optional.of(leaf),
                    to -> slots.forEach(slot -> to.accept(new LeafChange(slot, Optional.of(new byte[] {1})))));
        }
        return list.encode(Bytes32.ZERO);
    }
}
