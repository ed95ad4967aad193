package org.morphogen.coordinator.feed.block;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;
import org.morphogen.snapshot.BlockInfo;

/**
 * Reads a block's header from JSON, field by field: either from an execution client's reply or from a file of recorded
 * blocks. Not thread-safe.
 */
public final class BlockHeaderReader {
    private static final int GWEI_BITS = 64;
    /** The value of {@code withdrawalsRoot} for a block without withdrawals. */
    private static final Bytes32 EMPTY_ROOT =
            Bytes32.parse("0x56e81f171bcc55a6ff8345e692c0f86e5b48e01b996cadc001622fb5e363b421");

    private final JsonParser parser;
    private @Nullable Long number;
    private @Nullable Bytes32 hash;
    private @Nullable Bytes32 parentHash;
    private @Nullable Bytes32 stateRoot;
    private OptionalLong timestamp = OptionalLong.empty();
    private @Nullable Bytes32 withdrawalsRoot;
    private boolean hasTransactions;
    private final List<Bytes32> transactions = new ArrayList<>();
    private final List<Withdrawal> withdrawals = new ArrayList<>();
    private final Map<String, String> fields = new HashMap<>();

    public BlockHeaderReader(JsonParser parser) {
        this.parser = parser;
    }

    /**
     * Reads an execution client's answer to eth_getBlockByNumber; returns empty if the client does not have the block.
     */
    public static Optional<BlockHeader> ofNode(JsonParser parser) throws IOException {
        if (parser.currentToken() == JsonToken.VALUE_NULL) {
            return Optional.empty();
        }
        BlockHeaderReader reader = new BlockHeaderReader(parser);
        Json.object("block", parser, reader::readOfNode);
        BlockHeader header = reader.header();
        reader.requireComplete();
        return Optional.of(header);
    }

    private void readOfNode(String name) throws IOException {
        if (HeaderRlp.FIELDS.contains(name) && parser.currentToken() == JsonToken.VALUE_STRING) {
            fields.put(name, checked(name, parser.getText()));
        }
        switch (name) {
            case "timestamp" -> timestamp = OptionalLong.of(JsonHex.number(name, Json.text(name, parser)));
            case "withdrawalsRoot" -> {
                if (parser.currentToken() != JsonToken.VALUE_NULL) {
                    withdrawalsRoot = JsonHex.hash(name, Json.text(name, parser));
                }
            }
            default -> read(name);
        }
    }

    /** Checks the fields that {@link BlockHeader} interprets. */
    private static String checked(String name, String text) throws InvalidJsonException {
        return switch (name) {
            case HeaderRlp.ACCESS_LIST_HASH -> JsonHex.hash(name, text).toString();
            case "gasUsed" -> Hex.of(JsonHex.number(name, text));
            default -> text;
        };
    }

    /**
     * Fails if the execution client left out the block's transactions or withdrawals. Otherwise the block would be
     * taken for one that has none.
     */
    private void requireComplete() throws InvalidJsonException {
        if (!hasTransactions) {
            throw new InvalidJsonException("transactions: is missing");
        }
        if (withdrawalsRoot != null && withdrawals.isEmpty() != withdrawalsRoot.equals(EMPTY_ROOT)) {
            throw new InvalidJsonException("withdrawals: do not match withdrawalsRoot");
        }
    }

    /** Reads the JSON field with this name if it belongs to the header, and skips any other field. */
    public void read(String name) throws IOException {
        switch (name) {
            case "number" -> number = JsonHex.number(name, Json.text(name, parser));
            case "hash" -> hash = JsonHex.hash(name, Json.text(name, parser));
            case "parentHash" -> parentHash = JsonHex.hash(name, Json.text(name, parser));
            case "stateRoot" -> stateRoot = JsonHex.hash(name, Json.text(name, parser));
            case "transactions" -> {
                Json.array(
                        name,
                        parser,
                        () -> bounded(name, transactions).add(JsonHex.hash(name, Json.text(name, parser))));
                hasTransactions = true;
            }
            case "withdrawals" -> withdrawals();
            default -> parser.skipChildren();
        }
    }

    /** Whether the block's number, hash, parent hash and state root have been read. */
    public boolean hasPosition() {
        return number != null && hash != null && parentHash != null && stateRoot != null;
    }

    public BlockHeader header() throws InvalidJsonException {
        BlockInfo block =
                new BlockInfo(required("number", number), required("hash", hash), required("stateRoot", stateRoot));
        return new BlockHeader(block, required("parentHash", parentHash), timestamp, transactions, withdrawals, fields);
    }

    private void withdrawals() throws IOException {
        if (parser.currentToken() == JsonToken.VALUE_NULL) {
            return;
        }
        Json.array("withdrawals", parser, () -> {
            WithdrawalFields one = new WithdrawalFields();
            Json.object("withdrawals", parser, one::read);
            bounded("withdrawals", withdrawals).add(one.withdrawal());
        });
    }

    private final class WithdrawalFields {
        private @Nullable AccountAddress address;
        private @Nullable BigInteger gwei;

        void read(String name) throws IOException {
            String path = "withdrawals." + name;
            switch (name) {
                case "address" -> address = JsonHex.address(path, Json.text(path, parser));
                case "amount" -> gwei = JsonHex.quantity(path, Json.text(path, parser));
                default -> parser.skipChildren();
            }
        }

        Withdrawal withdrawal() throws InvalidJsonException {
            BigInteger amount = required("withdrawals.amount", gwei);
            if (amount.bitLength() > GWEI_BITS) {
                throw new InvalidJsonException("withdrawals.amount: must be below 2^64");
            }
            return Withdrawal.ofGwei(required("withdrawals.address", address), amount);
        }
    }

    private static <T> List<T> bounded(String name, List<T> list) throws InvalidJsonException {
        if (list.size() == Json.MAX_ENTRIES) {
            throw new InvalidJsonException(name + ": more than " + Json.MAX_ENTRIES);
        }
        return list;
    }

    private static <T> T required(String name, @Nullable T value) throws InvalidJsonException {
        if (value == null) {
            throw new InvalidJsonException(name + ": is missing");
        }
        return value;
    }
}
