package org.morphogen.runtime.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CsvTableTest {
    private static final CsvColumns COLUMNS =
            new CsvColumns(List.of("address", "balance"), List.of("nonce"), CsvColumns.HEX_KEY);
    private static final String CLEAN = "address,balance\n0xaa,1\n0xbb,2\n";

    private static List<String> rows(InputStream in) throws IOException {
        CsvTable table = CsvTable.open(in, COLUMNS);
        List<String> rows = new ArrayList<>();
        while (table.advance()) {
            rows.add(table.misfit()
                    .map(why -> table.line() + " " + why)
                    .orElseGet(() -> table.cell(table.header().place("address")) + "="
                            + table.cell(table.header().place("balance"))));
        }
        return rows;
    }

    private static List<String> rows(String text, Charset charset) throws IOException {
        return rows(new ByteArrayInputStream(text.getBytes(charset)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "address,balance\r0xaa,1\r0xbb,2",
                "Balance;ADDRESS\r\n1;0xaa\r\n;\r\n\r\n2;0xbb\r\n;\r\n",
                "\"address\"\t\"balance\"\n\"0xaa\"\t\"1\"\n\"0xbb\"\t\"2\"\n",
                "address, balance,\n 0xaa , 1,\n0xbb,2,\n",
                "Balances, 2026 \"final\n\nsep=;\naddress;balance\n0xaa;1\n0xbb;2\n",
                "note,address,balance\n\"a,\n\"\"b\"\"\",0xaa,1\n5\" disk,0xbb,2\n",
            })
    void everySpellingGivesTheCleanRows(String text) throws IOException {
        assertThat(rows(text, UTF_8)).containsExactly("0xaa=1", "0xbb=2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void everyEncodingDoesWithItsMark(String name) throws IOException {
        assertThat(rows("\ufeff" + CLEAN, Charset.forName(name))).containsExactly("0xaa=1", "0xbb=2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void withoutItsMarkOnlyUtf8IsText(String name) {
        assertThatThrownBy(() -> rows(CLEAN, Charset.forName(name)))
                .hasMessageStartingWith("line 1: is not text")
                .hasMessageContainingAll("UTF-16 without a byte order mark", "Save it as UTF-8");
    }

    @Test
    void aSkippedColumnMayHaveAnyBytes() throws IOException {
        assertThat(rows("address,balance,name\n0xaa,1,M\u00fcller\n", ISO_8859_1))
                .containsExactly("0xaa=1");
    }

    @Test
    void linesAreCountedAsAnEditorDoes() throws IOException {
        assertThat(rows("title\r\naddress,balance,note\r\n\r\n0xaa,1,\"two\r\nlines\"\r\n0xbb,2,000,x", UTF_8))
                .containsExactly("0xaa=1", "6 has 4 fields, but the header has 3");
    }

    @Test
    void whatCouldLoseDataIsRefused() {
        assertThatThrownBy(() -> rows("0xaa,1\n" + CLEAN, UTF_8)).hasMessageStartingWith("line 1: looks like a row");
        assertThatThrownBy(() -> rows("address,balance,Nonces\n", UTF_8)).hasMessageContaining("rename it to nonce");
        assertThatThrownBy(() -> rows(CLEAN + "\"0xcc,3\n0xdd,4\n", UTF_8))
                .hasMessageStartingWith("line 4: has a quote that is not closed");
        assertThatThrownBy(() -> rows("address,balance,note\n0xaa,5,\"Bob\n0xbb,7,\"Al\"\n", UTF_8))
                .hasMessageStartingWith("line 2: has a quote");
        assertThatThrownBy(() -> rows("address,balance\n0xaa,\"12\"34", UTF_8))
                .hasMessageStartingWith("line 2: has a quote");
        assertThatThrownBy(() -> rows("address,balance,nocne\n", UTF_8)).hasMessageContaining("rename it to nonce");
        assertThatThrownBy(() -> rows("PK\3\4\24\0", UTF_8)).hasMessageContainingAll("workbook", "as CSV");
    }

    @Test
    void anEndlessLineOrCellIsRefused() {
        assertThatThrownBy(() -> rows(endless("", 'x'))).hasMessageStartingWith("line 1: is longer than");
        assertThatThrownBy(() -> rows(endless(CLEAN, ' '))).hasMessageStartingWith("line 4: is longer than");
        assertThatThrownBy(() -> rows(endless(CLEAN, '\0'))).hasMessageStartingWith("line 4: is not text");
        assertThatThrownBy(() -> rows(endless(CLEAN + "\"", '\n'))).hasMessageStartingWith("line 4: has a quote");
    }

    @SuppressWarnings("InputStreamSlowMultibyteRead")
    private static InputStream endless(String beginning, char rest) {
        return new SequenceInputStream(new ByteArrayInputStream(beginning.getBytes(UTF_8)), new InputStream() {
            @Override
            public int read() {
                return rest;
            }
        });
    }
}
