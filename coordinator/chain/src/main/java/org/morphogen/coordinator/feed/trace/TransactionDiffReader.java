package org.morphogen.coordinator.feed.trace;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.StorageWords;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.hash.Bytes32;
import org.morphogen.transport.http.PrintableText;

/**
 * Reads the diffs of a block's transactions from an execution client's trace or a file of recorded blocks. Accepts at
 * most {@value Json#MAX_ENTRIES} accounts and storage slots in total.
 */
final class TransactionDiffReader {
    private static final int BALANCE_BITS = 256;
    private static final int NONCE_BITS = 64;

    private final JsonParser parser;
    private int entries;

    /** Creates a reader for the diffs of one block, which begin at the parser's position. */
    TransactionDiffReader(JsonParser parser) {
        this.parser = parser;
    }

    /**
     * Reads the diff of one transaction: {@code {pre, post}} or {@code {result: {pre, post}, txHash}}.
     *
     * @param path names the transaction in error messages
     */
    Element element(String path) throws IOException {
        count();
        Element element = new Element(path);
        Json.object(path, parser, element::read);
        return element;
    }

    /** Reads the accounts that one transaction touched, as the tracer tells them outside diff mode, bare or as {@code result}. */
    Map<AccountAddress, PartialAccount> touched(String path) throws IOException {
        count();
        Map<AccountAddress, PartialAccount> accounts = new HashMap<>();
        Element element = new Element(path);
        Json.object(path, parser, name -> {
            if (name.equals("result")) {
                accounts.putAll(side(path));
            } else if (name.startsWith("0x")) {
                accounts.put(JsonHex.address(path, name), account(path));
                count();
            } else {
                element.read(name);
            }
        });
        return accounts;
    }

    /** Reads the diff of one transaction, whose JSON fields may come in any order. */
    final class Element {
        private final String path;
        private @Nullable Map<AccountAddress, PartialAccount> pre;
        private @Nullable Map<AccountAddress, PartialAccount> post;
        private @Nullable Bytes32 txHash;

        private Element(String path) {
            this.path = path;
        }

        /** Returns the transaction's hash, if the execution client reports it. */
        Optional<Bytes32> hash() {
            return Optional.ofNullable(txHash);
        }

        TransactionDiff diff() throws InvalidJsonException {
            if (pre == null || post == null) {
                throw new InvalidJsonException(
                        path + ": lacks pre or post; the tracer must be prestateTracer with diffMode");
            }
            return new TransactionDiff(pre, post);
        }

        private void read(String name) throws IOException {
            switch (name) {
                case "result" -> Json.object(path, parser, this::read);
                case "pre" -> {
                    Json.once(path + ".pre", pre != null);
                    pre = side(path + ".pre");
                }
                case "post" -> {
                    Json.once(path + ".post", post != null);
                    post = side(path + ".post");
                }
                case "txHash" -> txHash = JsonHex.hash(path, Json.text(path, parser));
                case "error" -> failed();
                default -> parser.skipChildren();
            }
        }

        private void failed() throws IOException {
            if (parser.currentToken() != JsonToken.VALUE_NULL) {
                throw new InvalidJsonException(
                        path + ": could not be traced: " + PrintableText.of(Json.text(path, parser)));
            }
        }
    }

    private Map<AccountAddress, PartialAccount> side(String side) throws IOException {
        Map<AccountAddress, PartialAccount> accounts = new HashMap<>();
        Json.object(side, parser, name -> {
            AccountAddress address = JsonHex.address(side, name);
            String path = side + "." + address;
            Json.once(path, accounts.put(address, account(path)) != null);
            count();
        });
        return accounts;
    }

    private PartialAccount account(String path) throws IOException {
        Fields fields = new Fields(path);
        Json.object(path, parser, fields::read);
        return fields.part();
    }

    private void count() throws InvalidJsonException {
        if (++entries > Json.MAX_ENTRIES) {
            throw new InvalidJsonException("diffs: more than " + Json.MAX_ENTRIES + " accounts and slots in one block");
        }
    }

    /** Reads the fields of one account in a diff. */
    private final class Fields {
        private final String path;
        private @Nullable BigInteger balance;
        private @Nullable Long nonce;
        private @Nullable AccountCode code;
        private @Nullable Bytes32 codeHash;
        private final Map<Bytes32, Bytes32> storage = new HashMap<>();

        Fields(String path) {
            this.path = path;
        }

        void read(String name) throws IOException {
            String fieldPath = path + "." + name;
            switch (name) {
                case "balance" -> balance = number(fieldPath, BALANCE_BITS);
                case "nonce" -> nonce = number(fieldPath, NONCE_BITS).longValue();
                case "code" -> code = AccountCode.of(JsonHex.bytes(fieldPath, Json.text(fieldPath, parser)));
                case "codeHash" -> codeHash = JsonHex.word(fieldPath, Json.text(fieldPath, parser));
                case "storage" -> storage(fieldPath);
                default -> parser.skipChildren();
            }
        }

        PartialAccount part() throws InvalidJsonException {
            return new PartialAccount(Optional.ofNullable(balance), Optional.ofNullable(nonce), codePart(), storage);
        }

        private Optional<AccountCode> codePart() throws InvalidJsonException {
            if (codeHash == null || code == null) {
                return Optional.ofNullable(codeHash).map(AccountCode::ofHash).or(() -> Optional.ofNullable(code));
            }
            if (!code.hash().equals(codeHash) && !StorageWords.isZero(codeHash)) {
                throw new InvalidJsonException(path + ": codeHash does not match code");
            }
            return Optional.of(new AccountCode(codeHash, code.mayDelegate(), code.whole()));
        }

        private void storage(String fieldPath) throws IOException {
            Json.object(fieldPath, parser, name -> {
                Bytes32 word = JsonHex.word(fieldPath, Json.text(fieldPath, parser));
                Json.once(
                        fieldPath + "." + PrintableText.of(name),
                        storage.put(JsonHex.word(fieldPath, name), word) != null);
                count();
            });
        }
    }

    /**
     * Reads a number that is either text in hex or a JSON number, because execution clients write nonces in different
     * ways.
     */
    private BigInteger number(String path, int bits) throws IOException {
        BigInteger number = parser.currentToken() == JsonToken.VALUE_NUMBER_INT
                ? parser.getBigIntegerValue()
                : JsonHex.quantity(path, Json.text(path, parser));
        if (number.signum() < 0 || number.bitLength() > bits) {
            throw new InvalidJsonException(path + ": must be 0 or more and below 2^" + bits);
        }
        return number;
    }
}
