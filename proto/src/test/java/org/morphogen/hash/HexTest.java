package org.morphogen.hash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.node.TextNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HexTest {
    @Test
    void readsBytesInEitherCase() {
        assertThat(Hex.bytes(TextNode.valueOf("0x00aB7f"))).containsExactly(0, 0xab, 0x7f);
        assertThat(Hex.bytes(TextNode.valueOf("0x"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "00ab", "0X00", "0x0", "0xzz", "0x-1", "0x+1", " 0x00", "0x00\r\n", "0x１２"})
    void refusesMalformedBytesWithoutQuotingThem(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Hex.bytes(TextNode.valueOf(text)))
                .withMessage("bytes are missing or malformed")
                .withNoCause();
    }
}
