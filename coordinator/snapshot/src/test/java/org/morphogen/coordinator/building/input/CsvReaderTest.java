package org.morphogen.coordinator.building.input;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.runtime.text.TextReader;

class CsvReaderTest {
    @Test
    void columnsMayStandInAnyOrder() throws IOException {
        assertThat(read("account-32", "nonce,address,code_hash,balance\n1,0xa,0xc,5\n"))
                .containsExactly("2: address=0xa balance=5 nonce=1 code_hash=0xc");
        assertThat(read("bytes-64", "value,key\n1,2\n")).containsExactly("2: value=1 key=2");
        assertThat(read("bytes-32", "key,value\n01,02\n")).containsExactly("2: value=02 key=01");
    }

    @Test
    void takesWindowsLinesQuotesSpacesBlankLinesAndByteOrderMark() throws IOException {
        assertThat(read("account-32", "\ufeffaddress, \"balance\"\r\n\r\n \"0xa\" ,5\r\n0xb,\r\n"))
                .containsExactly("3: address=0xa balance=5", "4: address=0xb balance=");
    }

    @Test
    void reportsLinesWithTooFewAndTooManyFieldsAndGoesOn() throws IOException {
        assertThat(read("account-32", "address,balance\n0xa\n0xb,1\n0xc,1,2\n0xd,4\n"))
                .containsExactly(
                        "2! has 1 fields, but the header has 2",
                        "3: address=0xb balance=1",
                        "4! has 3 fields, but the header has 2",
                        "5: address=0xd balance=4");
    }

    @Test
    void stopsAtALineThatIsTooLong() throws IOException {
        String tooLong = "0".repeat(TextReader.MAX_LINE_CHARS + 1);
        assertThat(read("account-32", "address,balance\n" + tooLong + "\n0xd,4\n"))
                .containsExactly("2! is longer than 1048576 characters");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "address,balance,nonse | 'nonse' would be skipped; rename it to nonce",
                "address,balance,balance | balance appears twice",
                "address,nonce | header with the columns address, balance",
                "address,slot,value | expected a header",
                "0xabc,5 | expected a header",
            })
    void badHeaderIsTheOnlyError(String header, String reason) throws IOException {
        assertThat(read("account-32", header + "\n0xa,1,2\n0xb\n"))
                .singleElement()
                .asString()
                .startsWith("1! ")
                .contains(reason);
    }

    @Test
    void emptyInputLacksAHeader() throws IOException {
        assertThat(read("account-32", "")).singleElement().asString().startsWith("1! expected a header");
        assertThat(read("account-32", "address,balance\n")).isEmpty();
    }

    @Test
    void furtherColumnsAreSkippedAndNamesMayHaveAnyCase() throws IOException {
        assertThat(read("account-32", "Note;Address;codeHash;Balance;value\nx;0xa;0xc;5;9\n"))
                .containsExactly("2: address=0xa balance=5 code_hash=0xc");
    }

    private static List<String> read(String schema, String csv) throws IOException {
        return RecordedEntries.of(new CsvReader(), schema, csv);
    }
}
