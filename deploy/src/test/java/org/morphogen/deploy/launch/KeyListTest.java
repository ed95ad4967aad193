package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyListTest {
    /** An example of EIP-55. */
    private static final String RIGHT = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed";

    private static InputStream input(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    private static List<TypedKey> read(KeyList list, String text) {
        return list.of(List.of("-"), input(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  0xbb\n\n0xcc\r\n",
                "\ufeff\"0xbb\"\r\"0xcc\"",
                "My wallets\nAddress\n0xbb\n0xcc\n",
                "name;address\nx;0xbb\n;\ny;0xcc\n",
                "key,value\n0xbb,1\n0xcc,2\n"
            })
    void aDashStandsForTheKeysOfTheInput(String text) {
        assertThat(KeyList.HEX.of(List.of("0xaa", "-", "0xdd"), input(text)))
                .extracting(TypedKey::text)
                .containsExactly("0xaa", "0xbb", "0xcc", "0xdd");
    }

    @Test
    void aRoundsKeyMayLookLikeAHeader() {
        assertThat(read(KeyList.TEXT, "key\nSmith, J\n"))
                .extracting(TypedKey::text)
                .containsExactly("key", "Smith, J");
        assertThat(read(KeyList.TEXT, "a\nkey,b\n")).extracting(TypedKey::text).containsExactly("a", "key,b");
        assertThat(read(KeyList.TEXT, "key,value\n\"Smith, J\",3\n"))
                .extracting(TypedKey::text)
                .containsExactly("Smith, J");
    }

    @Test
    void aTitleAboveARoundsPairsIsNotTakenForKeys() {
        assertThatThrownBy(() -> read(KeyList.TEXT, "Votes\nkey,value\nSmith,3\n"))
                .hasMessageContaining("line 2: looks like a header");
        assertThat(read(KeyList.TEXT, "a\n\"key,value\"\n"))
                .extracting(TypedKey::text)
                .containsExactly("a", "key,value");
    }

    @Test
    void aTableIsReadAsItWasPublishedOrBuilt() {
        assertThat(read(KeyList.TEXT, "key,value\nb ,1,2\n"))
                .extracting(TypedKey::text)
                .containsExactly("b ");
        assertThatThrownBy(() -> read(KeyList.HEX, "key,value,address\n0xaa,1,0xbb\n"))
                .hasMessageContaining("both columns");
        assertThatThrownBy(() -> read(KeyList.HEX, "Name,Wallet\nx,0xaa\n"))
                .hasMessageContaining("line 1: has several cells; a table needs a header");
    }

    @Test
    void withoutADashTheInputIsNotRead() {
        InputStream input = input("0xbb");

        assertThat(KeyList.HEX.of(List.of("0xaa"), input)).hasSize(1);
        assertThat(input).hasContent("0xbb");
    }

    @Test
    void refusesNoKeysAndTooMany() {
        assertThatThrownBy(() -> read(KeyList.HEX, "\n")).hasMessageContaining("no key on standard input");
        assertThatThrownBy(() -> read(KeyList.HEX, "0xaa\n".repeat(300_000)))
                .hasMessageContaining("across several calls")
                .hasMessageNotContaining("0xaa");
    }

    @Test
    void aWrongKeyIsNamedByItsLineAlone() {
        String start = RIGHT.substring(0, 41);
        List<TypedKey> keys =
                read(KeyList.HEX, String.join("\n", RIGHT, start + "e", start, start + "g", "J\ufffdrgen"));

        assertThat(keys.getFirst().address()).isNotNull();
        assertThatThrownBy(keys.get(1)::address).hasMessageMatching("line 2: (?!.*5aAe).*checksum.*");
        assertThatThrownBy(keys.get(2)::address).hasMessageMatching("line 3: (?!.*5aAe).*41 characters.*");
        assertThatThrownBy(keys.get(3)::address).hasMessageMatching("line 4: (?!.*5aAe).*non-hex character.*");
        assertThatThrownBy(keys.get(4)::plain).hasMessageStartingWith("line 5: is not UTF-8");
    }
}
