package org.morphogen.rlp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RlpTest {
    @Test
    void writesTheExamplesOfTheYellowPaper() {
        assertThat(hex(Rlp.string(ascii("dog")))).isEqualTo("83646f67");
        assertThat(hex(Rlp.list(Rlp.string(ascii("cat")), Rlp.string(ascii("dog")))))
                .isEqualTo("c88363617483646f67");
        assertThat(hex(Rlp.string(new byte[0]))).isEqualTo("80");
        assertThat(hex(Rlp.list())).isEqualTo("c0");
        assertThat(hex(Rlp.string(bytes("0f")))).isEqualTo("0f");
        assertThat(hex(Rlp.string(bytes("80")))).isEqualTo("8180");
        assertThat(hex(Rlp.string(new byte[55]))).startsWith("b700");
        assertThat(hex(Rlp.string(new byte[56]))).startsWith("b83800");
        assertThat(hex(Rlp.list(Rlp.string(new byte[1021])))).startsWith("f90400b903fd00");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 55, 56, 255, 256, 65_535, 65_536, 16_777_216})
    void readsWhatItHasWritten(int length) {
        byte[] content = new byte[length];
        Arrays.fill(content, (byte) 7);
        RlpReader reader = new RlpReader(Rlp.list(Rlp.string(content), Rlp.list(), Rlp.string(bytes("0400"))));

        assertThat(reader.nextIsList()).isTrue();
        RlpReader list = reader.list();
        assertThat(list.nextIsList()).isFalse();
        assertThat(Arrays.equals(list.string(), content)).isTrue();
        assertThat(list.list().hasNext()).isFalse();
        assertThat(list.number()).isEqualTo(1024);
        list.expectEnd();
        reader.expectEnd();
    }

    @ParameterizedTest
    @CsvSource({
        "8100, a single byte below 0x80 has a length prefix",
        "817f, a single byte below 0x80 has a length prefix",
        "b80100, a short item has a long-form length prefix",
        "f800, a length begins with a zero",
        "b90038, a length begins with a zero",
        "b9, a length is cut off",
        "83646f, an item is longer",
        "c2c1, an item is longer",
        "bfffffffffffffffff, an item is longer",
        "ff8000000000000000, an item is longer",
        "bb7fffffff, an item is longer"
    })
    void refusesWhatIsNotCanonical(String item, String why) {
        assertThatThrownBy(() -> new RlpReader(bytes(item)).skip())
                .isInstanceOf(RlpException.class)
                .hasMessageStartingWith(why);
    }

    @ParameterizedTest
    @ValueSource(strings = {"00", "820001", "888000000000000000", "89010000000000000000", "c0"})
    void refusesWhatIsNoNumber(String item) {
        assertThatThrownBy(() -> new RlpReader(bytes(item)).number()).isInstanceOf(RlpException.class);
    }

    @Test
    void refusesAnotherKindAMissingItemAndBytesLeftOver() {
        assertThatThrownBy(() -> new RlpReader(bytes("c0")).string()).hasMessageStartingWith("expected a string");
        assertThatThrownBy(() -> new RlpReader(bytes("80")).list()).hasMessageStartingWith("expected a list");
        assertThatThrownBy(() -> new RlpReader(new byte[0]).skip()).hasMessageStartingWith("an item is missing");
        assertThatThrownBy(() -> new RlpReader(bytes("80")).expectEnd()).hasMessageStartingWith("bytes are left");
    }

    /** Whatever random bytes are accepted must be what the writer makes of their content. */
    @Test
    @Tag("slow")
    void acceptsOneFormOnly() {
        Random random = new Random(20261218);
        int accepted = 0;
        for (int i = 0; i < 200_000; i++) {
            byte[] item = new byte[1 + random.nextInt(70)];
            random.nextBytes(item);
            item[0] = (byte) (0x80 + random.nextInt(64));
            if (random.nextBoolean()) {
                item[0] = (byte) 0xb8;
                item[item.length > 1 ? 1 : 0] = (byte) (item.length - 2);
            }
            RlpReader reader = new RlpReader(item);
            try {
                byte[] content = reader.string();
                accepted++;
                assertThat(Rlp.string(content)).isEqualTo(Arrays.copyOf(item, reader.position()));
            } catch (RlpException e) {
                assertThat(reader.position()).isZero();
            }
        }
        assertThat(accepted).isGreaterThan(1000);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
