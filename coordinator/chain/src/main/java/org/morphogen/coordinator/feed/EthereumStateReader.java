package org.morphogen.coordinator.feed;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/**
 * Requests accounts and storage slots as they are after a block from an Ethereum node. Names the block by its hash, so
 * that the answer cannot be that of another block. Every failure has the reason UNAVAILABLE. Not thread-safe.
 */
final class EthereumStateReader {
    private static final String AT_BLOCK_HASH =
            " at a block's hash (EIP-1898) and still has the state of that block: follow"
                    + " an archive node, or publish a snapshot of a newer block.";
    private static final String ACCOUNT_ADVICE = "Accounts whose new value is not in the trace need an execution client"
            + " that serves eth_getBalance, eth_getTransactionCount and eth_getCode" + AT_BLOCK_HASH;
    private static final String STORAGE_ADVICE =
            "Tries of storage slots need an execution client that serves eth_getStorageAt" + AT_BLOCK_HASH;

    private static final int SLOTS_AT_A_TIME = 32;
    private static final int CALLS_FOR_ACCOUNT = 3;
    private static final int ACCOUNTS_AT_A_TIME = 10;

    private static final int NONCE_BITS = 64;

    private final EthereumNodeConnection node;

    EthereumStateReader(EthereumNodeConnection node) {
        this.node = node;
    }

    /**
     * Requests what the diffs of a block do not determine: some accounts, and the storage slots that system calls
     * write. Slots normally need one request of some twenty calls; accounts normally need none.
     */
    StateOverrides after(BlockHeader header, BlockDiffs diffs, ChangeScope scope) throws InterruptedException {
        List<ContractCode> codes = new ArrayList<>();
        Map<AccountAddress, AccountValue> accounts = accounts(header, diffs.unknownAccounts(), codes);
        return switch (scope) {
            case ACCOUNTS -> new StateOverrides(accounts, Map.of());
            case ACCOUNTS_AND_SLOTS -> {
                Set<SlotKey> slots =
                        new LinkedHashSet<>(SystemCallSlots.of(header.block().number(), timestamp(header)));
                slots.addAll(diffs.unknownSlots());
                yield new StateOverrides(accounts, words(header, List.copyOf(slots)), codes);
            }
        };
    }

    /** Returns the values of these accounts, and adds their code to {@code codes}. */
    private Map<AccountAddress, AccountValue> accounts(
            BlockHeader header, List<AccountAddress> addresses, List<ContractCode> codes) throws InterruptedException {
        Map<AccountAddress, AccountValue> values = new HashMap<>();
        for (int from = 0; from < addresses.size(); from += ACCOUNTS_AT_A_TIME) {
            List<AccountAddress> part = addresses.subList(from, Math.min(addresses.size(), from + ACCOUNTS_AT_A_TIME));
            List<RpcCall> calls = part.stream()
                    .flatMap(address -> RpcCall.account(header, address).stream())
                    .toList();
            List<String> texts = texts(header, "account state", ACCOUNT_ADVICE, calls);
            for (int i = 0; i < part.size(); i++) {
                int first = i * CALLS_FOR_ACCOUNT;
                ContractCode code = code(texts.get(first + 2));
                codes.add(code);
                values.put(part.get(i), value(texts.get(first), texts.get(first + 1), code));
            }
        }
        return values;
    }

    private ContractCode code(String text) {
        try {
            return ContractCode.of(Hex.bytes("code", text));
        } catch (InvalidJsonException e) {
            throw unusable(e);
        }
    }

    private AccountValue value(String balance, String nonce, ContractCode code) {
        try {
            BigInteger count = Hex.quantity("nonce", nonce);
            if (count.bitLength() > NONCE_BITS) {
                throw new InvalidJsonException("nonce: must be below 2^" + NONCE_BITS);
            }
            return new AccountValue(Hex.quantity("balance", balance), count.longValue(), code.hash());
        } catch (InvalidJsonException | MorphogenException e) {
            throw unusable(e);
        }
    }

    private Map<SlotKey, Bytes32> words(BlockHeader header, List<SlotKey> slots) throws InterruptedException {
        Map<SlotKey, Bytes32> words = new HashMap<>();
        for (int from = 0; from < slots.size(); from += SLOTS_AT_A_TIME) {
            List<SlotKey> part = slots.subList(from, Math.min(slots.size(), from + SLOTS_AT_A_TIME));
            List<RpcCall> calls =
                    part.stream().map(slot -> RpcCall.storage(header, slot)).toList();
            List<String> texts = texts(header, "storage", STORAGE_ADVICE, calls);
            for (int i = 0; i < part.size(); i++) {
                words.put(part.get(i), word(texts.get(i)));
            }
        }
        return words;
    }

    private Bytes32 word(String text) {
        try {
            return Hex.word("storage", text);
        } catch (InvalidJsonException e) {
            throw unusable(e);
        }
    }

    private MorphogenException unusable(Exception unfit) {
        return node.unavailable("sent what cannot be used: " + unfit.getMessage(), unfit);
    }

    private long timestamp(BlockHeader header) {
        return header.timestamp()
                .orElseThrow(() ->
                        node.unavailable("sent block " + header.block().number() + " without its timestamp", null));
    }

    /** Sends these calls to the node and returns their results as text; fails if a call has no result. */
    private List<String> texts(BlockHeader header, String what, String advice, List<RpcCall> calls)
            throws InterruptedException {
        List<String> texts = new ArrayList<>();
        for (RpcAnswer<Optional<String>> answer : node.ask(calls, parser -> text(what, parser))) {
            texts.add(
                    switch (answer) {
                        case RpcAnswer.Refusal<Optional<String>> refusal ->
                            throw lacking(header, what, refusal.explained(), advice);
                        case RpcAnswer.Result<Optional<String>>(Optional<String> text) ->
                            text.orElseThrow(() -> lacking(header, what, "null", advice));
                    });
        }
        return texts;
    }

    private static Optional<String> text(String what, JsonParser parser) throws IOException {
        return parser.currentToken() == JsonToken.VALUE_NULL ? Optional.empty() : Optional.of(Json.text(what, parser));
    }

    private MorphogenException lacking(BlockHeader header, String what, String answered, String advice) {
        return node.unavailable(
                "answered for " + what + " at block " + header.block().number() + " with " + answered, advice, null);
    }
}
