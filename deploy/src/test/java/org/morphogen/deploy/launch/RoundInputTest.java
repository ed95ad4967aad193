package org.morphogen.deploy.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RoundInputTest {
    @TempDir
    private Path folder;

    private List<String> read(String text) throws IOException {
        return RoundInput.read(Files.writeString(folder.resolve("pairs.csv"), text), 1000)
                .pairsFor(16)
                .entrySet()
                .stream()
                .map(pair -> new String(pair.getKey().secretBytes(), UTF_8) + "=" + new String(pair.getValue(), UTF_8))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "key,value\n\"Smith, J\",3\n\"member-17\",\"4\"\n\n",
                "\ufeffkey,value\r\n\"Smith, J\",0x33\r\nmember-17,\"4\"\r\n,\r\n",
                "Value;Key;note\n3;Smith, J;\n4;member-17;x",
                "key, value\n\"Smith, J\", 3\nmember-17, 4\n"
            })
    void readsCsvAsProgramsWriteIt(String text) throws IOException {
        assertThat(read(text)).containsExactly("Smith, J=3", "member-17=4");
    }

    @Test
    void anUnquotedValueIsTheRestOfItsLine() throws IOException {
        assertThat(read("key,value\na,1,2\nb ,{\"x\":1,\"y\":2}\nc,\nd, 4"))
                .containsExactly("a=1,2", "b ={\"x\":1,\"y\":2}", "c=", "d= 4");
        assertThat(read("key,value\na,\"x\" and \"y\"\nb,\"4\" \nc,{\"s\":\"x,\"}\nd,\"two\nlines\""))
                .containsExactly("a=\"x\" and \"y\"", "b=4", "c={\"s\":\"x,\"}", "d=two\nlines");
        assertThat(read("key,value\n")).isEmpty();
    }

    @Test
    void aMistakeIsNamedByItsLine() {
        assertThatThrownBy(() -> read("")).hasMessageContaining("header with the columns key, value");
        assertThatThrownBy(() -> read("key,value\na,1\na,2")).hasMessageContaining("line 3: duplicates the key");
        assertThatThrownBy(() -> read("key,value\n,1")).hasMessageContaining("line 2: key: must have");
        assertThatThrownBy(() -> read("key,value\na")).hasMessageContaining("line 2: has 1 field,");
        assertThatThrownBy(() -> read("key,value\na,0x1")).hasMessageContaining("line 2: the value begins with 0x");
        assertThatThrownBy(() -> read("key,value\na,1\nb," + "x".repeat(17)))
                .hasMessageContaining("line 3: the value has 17 bytes");
        assertThatThrownBy(() -> read("key,value\na," + "x".repeat(1000))).hasMessageContaining("half of the heap");
        assertThatThrownBy(() -> read("key,value\na," + "x".repeat(2000))).hasMessageContaining("larger than the heap");
        assertThatThrownBy(() -> read("key,value\na,1\nb,1\nc,1\nd,1\ne,1")).hasMessageContaining("5 values padded");
        assertThatThrownBy(() -> read("key,value\na,\"1\nb,2")).hasMessageContaining("line 2: has a quote");
    }
}
