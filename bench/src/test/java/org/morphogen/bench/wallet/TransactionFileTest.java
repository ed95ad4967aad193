package org.morphogen.bench.wallet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.hash.Bytes32;

class TransactionFileTest {
    private static final String ADDRESS = "0x" + "aB".repeat(20);
    private static final String BLOCK = """
            {"fields": {"number": "0x10", "timestamp": "0x20", "miner": "@", "mixHash": "0x1"},
             "state": {"@": {"balance": "0x5", "nonce": "0x1", "code": "0x00", "storage": {"0x1": "0x7", "0x2": "0x8"}}},
             "calls": [{"index": 0, "call": {"from": "@", "to": "@", "data": "0xA9059CBB", "value": "0x0"}},
                       {"index": 3, "call": {"from": "@", "to": "@", "data": "0x", "value": "0x0"},
                        "own": {"@": {"balance": "0x6", "nonce": "0x1", "storage": {"0x2": "0x0"}}}}]}
            """.replace("@", ADDRESS);

    @TempDir
    Path folder;

    @Test
    void aCallsOwnStateIsLaidOverItsBlocks() throws IOException {
        List<RecordedTransaction> all = read(BLOCK);

        assertThat(all).extracting(RecordedTransaction::name).containsExactly("16/0", "16/3");
        assertThat(all).extracting(RecordedTransaction::isSimple).containsExactly(true, false);
        assertThat(all.getLast().state().values())
                .containsExactly(new RecordedTransaction.Account(
                        BigInteger.valueOf(6),
                        1,
                        ContractCode.of(new byte[1]),
                        Map.of(word(1), word(7), word(2), word(0))));
        assertThat(all.getLast().lacksSlotOf(accessList(2))).isFalse();
        assertThat(all.getLast().lacksSlotOf(accessList(3))).isTrue();
    }

    @Test
    void accountsMayBeAsGethsPrestateTracerGivesThem() throws IOException {
        String first = "\"nonce\": \"0x1\", \"code.*?}";

        assertThat(read(BLOCK.replace("\"nonce\": \"0x1\"", "\"nonce\": 1"))).isEqualTo(read(BLOCK));
        assertThat(read(BLOCK.replaceFirst(", " + first, "")))
                .isEqualTo(read(BLOCK.replaceFirst(first, "\"nonce\": 0, \"code\": \"0x\", \"storage\": {}")));
    }

    @Test
    void gzipAndUtf16AreRecognised() throws IOException {
        Path file = folder.resolve("packed");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
            out.write(("[" + BLOCK + "]").getBytes(StandardCharsets.UTF_16));
        }

        assertThat(TransactionFile.read(file)).isEqualTo(read(BLOCK));
    }

    @Test
    void aSampleIsSpreadOverTheFile() throws IOException {
        String blocks = IntStream.range(0, 6)
                .mapToObj(i -> BLOCK.replace("0x10", "0x" + i))
                .collect(Collectors.joining(","));

        assertThat(RecordedTransaction.sample(read(blocks), 2))
                .extracting(RecordedTransaction::name)
                .containsExactly("1/3", "3/0", "4/3");
        assertThat(RecordedTransaction.sample(read(blocks), Integer.MAX_VALUE)).isEqualTo(read(blocks));
    }

    @Test
    void aMistakeIsNamedWithItsPlace() {
        assertThatThrownBy(() -> read(BLOCK.replace("0xA9", "0xA")))
                .hasMessageContaining("/0/calls/0/call/data must be");
        assertThatThrownBy(() -> read(BLOCK + "," + BLOCK.replace("0x00", "0x01")))
                .hasMessageContaining("different code");
        assertThatThrownBy(() -> read(BLOCK + "][")).hasMessageContaining("line 6");
        assertThatThrownBy(() -> read(BLOCK.replace("miner", "coinbase")))
                .hasMessageContaining("/0/fields/miner is missing");
        assertThatThrownBy(() -> read(BLOCK.replace("storage", "Storage")))
                .hasMessageContaining("/Storage must be one of");
        assertThatThrownBy(() -> read("")).hasMessageContaining("no calls");
    }

    private List<RecordedTransaction> read(String blocks) throws IOException {
        return TransactionFile.read(Files.writeString(folder.resolve("calls.json"), "[" + blocks + "]"));
    }

    private static JsonNode accessList(int slot) {
        return new ObjectMapper()
                .valueToTree(List.of(Map.of(
                        "address", ADDRESS, "storageKeys", List.of(word(slot).toString()))));
    }

    private static Bytes32 word(int number) {
        return Bytes32.parse(Abi.word(number));
    }
}
