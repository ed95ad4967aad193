package org.morphogen.coordinator.building.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Keccak256;
import org.morphogen.row.BasicAccount;
import org.morphogen.row.BytesValue;
import org.morphogen.row.RowSchema;
import org.morphogen.trie.AccountLeaf;

class EntryEncoderTest {
    private static final String ADDRESS = "5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed";
    private static final String HASH = "12".repeat(32);

    @ParameterizedTest
    @CsvSource({"5, 5", "0x5, 5", "0xfF, 255", "0, 0", "79228162514264337593543950335, 79228162514264337593543950335"})
    void balancesAreDecimalOrPrefixedHex(String text, BigInteger balance) {
        assertThat(decoded("account-32", "address=0x" + ADDRESS, "balance=" + text))
                .isEqualTo(new BasicAccount(balance, 0, false));
    }

    @Test
    void accountsKeepTheirNonceAndWhetherThereIsCode() {
        String[] fields = {"address=" + ADDRESS, "balance=1", "nonce=140737488355327", "code_hash="};
        BasicAccount account = new BasicAccount(BigInteger.ONE, (1L << 47) - 1, false);

        assertThat(decoded("account-32", fields)).isEqualTo(account);
        fields[3] += AccountLeaf.NO_CODE.hex();
        assertThat(decoded("account-32", fields)).isEqualTo(account);
        fields[3] = "code_hash=" + "0".repeat(64);
        assertThat(decoded("account-32", fields)).isEqualTo(account);
        fields[3] = "code_hash=" + HASH;
        assertThat(decoded("account-32", fields)).isEqualTo(new BasicAccount(BigInteger.ONE, (1L << 47) - 1, true));
    }

    @Test
    void keysAreHashesOfAddressesAndBytes() {
        assertThat(key("account-32", "address=0X" + ADDRESS, "balance=0"))
                .isEqualTo(Keccak256.of(HexFormat.of().parseHex(ADDRESS)).hex());
        assertThat(key("bytes-32", "key=0x0102", "value=")).isEqualTo("0102");
    }

    @Test
    void plainBytesMayBeEmptyOrFillTheRow() {
        assertThat(decoded("bytes-32", "key=01", "value=")).isEqualTo(new BytesValue(new byte[0]));
        assertThat(decoded("bytes-32", "key=01", "value=" + "ff".repeat(12)))
                .isEqualTo(new BytesValue(HexFormat.of().parseHex("ff".repeat(12))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "account-32 | balance=1 | address: is missing",
                "account-32 | address= balance=1 | address: is empty",
                "account-32 | address=0x12 balance=1 | address: is not 40 hex digits",
                "account-32 | address=0x00112233445566778899aabbccddeeff0011223g balance=1 | address: is not 40 hex",
                "account-32 | address=@ | balance: is missing",
                "account-32 | address=@ balance= | balance: is empty",
                "account-32 | address=@ balance=-1 | balance: is neither",
                "account-32 | address=@ balance=1e3 | balance: is neither",
                "account-32 | address=@ balance=0x | balance: is not 0x",
                "account-32 | address=@ balance=0xg | balance: is not 0x",
                "account-32 | address=@ balance=79228162514264337593543950336 | balance: must be below 2^96",
                "account-32 | address=@ balance=1 nonce=0x800000000000 | nonce: must be below 2^47",
                "account-32 | address=@ balance=1 nonce=x | nonce: is neither",
                "account-32 | address=@ balance=1 code_hash=0x12 | code_hash: is not 64 hex digits",
                "bytes-32 | key=01 value=01020304050607080910111213 | value: bytes-32 holds 12 bytes, not 13",
                "bytes-32 | key= value=01 | key: bytes-32 takes 1 to 64 bytes, not 0",
                "bytes-32 | key=012 value=01 | key: is not an even number of hex digits",
                "bytes-32 | key=01 | value: is missing",
            })
    void refusesAndNamesTheField(String schema, String fields, String reason) {
        String[] given = fields.replace("@", ADDRESS).split(" ", -1);
        assertThatThrownBy(() -> decoded(schema, given))
                .isInstanceOfSatisfying(
                        MorphogenException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(FailureReason.REQUEST_INVALID))
                .hasMessageStartingWith(reason);
    }

    private static Object decoded(String schema, String... fields) {
        EntryEncoder encoder = new EntryEncoder(RowSchema.parse(schema));
        encoder.encode(fields(fields));
        return RowSchema.parse(schema).decode(encoder.row());
    }

    private static String key(String schema, String... fields) {
        return HexFormat.of().formatHex(new EntryEncoder(RowSchema.parse(schema)).encode(fields(fields)));
    }

    private static EntryFields fields(String... pairs) {
        EntryFields fields = new EntryFields();
        for (String pair : pairs) {
            int equals = pair.indexOf('=');
            fields.set(Column.named(pair.substring(0, equals)).orElseThrow(), pair.substring(equals + 1));
        }
        return fields;
    }
}
