package org.morphogen.coordinator.feed.trace;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.common.collect.Iterables;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.morphogen.coordinator.feed.ChangeScope;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.SlotKey;
import org.morphogen.coordinator.feed.block.BlockHeader;
import org.morphogen.coordinator.feed.json.InvalidJsonException;
import org.morphogen.coordinator.feed.json.Json;
import org.morphogen.coordinator.feed.json.JsonHex;
import org.morphogen.coordinator.feed.rpc.EthereumNodeConnection;
import org.morphogen.coordinator.feed.rpc.RpcAnswer;
import org.morphogen.coordinator.feed.rpc.RpcCall;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;

/**
 * Requests accounts and storage slots as they are after a block from an execution client. Names the block by its hash,
 * so that the answer cannot be that of another block. Every failure has the reason UNAVAILABLE. Not thread-safe.
 */
final class EthereumStateReader {
    private static final String OLD_STATE =
            "follow an archive node (geth: --gcmode archive); otherwise only a newer snapshot helps.";

    static final String OLD_STATE_ADVICE =
            "A trace needs the state before its block: if the block is old, " + OLD_STATE;

    private static final String AT_BLOCK_HASH =
            " by block hash (EIP-1898) and still has the state of that block: " + OLD_STATE;
    private static final String ACCOUNT_ADVICE = "Accounts whose new value is not in the trace need an execution client"
            + " that serves eth_getBalance, eth_getTransactionCount and eth_getCode" + AT_BLOCK_HASH;
    private static final String STORAGE_ADVICE =
            "Storage tries need an execution client that serves eth_getStorageAt" + AT_BLOCK_HASH;

    private static final int CALLS_FOR_ACCOUNT = 3;
    private static final int CALLS_WITHOUT_CODE = 2;

    private static final int NONCE_BITS = 64;

    private final EthereumNodeConnection node;

    EthereumStateReader(EthereumNodeConnection node) {
        this.node = node;
    }

    /**
     * Requests accounts and, unless the scope has none, storage slots, with those that system calls write. Slots normally need
     * one request of some twenty calls.
     *
     * @param newCode whether to keep the code of an account with this value; all code would not fit into the heap
     */
    StateOverrides after(
            BlockHeader header,
            Collection<AccountAddress> accounts,
            BiPredicate<AccountAddress, AccountValue> newCode,
            Collection<SlotKey> slots,
            ChangeScope scope)
            throws InterruptedException {
        Map<AccountAddress, AccountValue> values = new HashMap<>();
        Set<ContractCode> codes = new HashSet<>();
        for (List<AccountAddress> batch : Iterables.partition(accounts, RpcCall.MAX_BATCH_CALLS / CALLS_FOR_ACCOUNT)) {
            Iterator<String> texts = accountTexts(header, batch, CALLS_FOR_ACCOUNT);
            for (AccountAddress address : batch) {
                String balance = texts.next();
                String nonce = texts.next();
                ContractCode code = code(texts.next());
                AccountValue value = value(balance, nonce, code.hash());
                values.put(address, value);
                if (newCode.test(address, value)) {
                    codes.add(code);
                }
            }
        }
        if (scope == ChangeScope.ACCOUNTS) {
            return new StateOverrides(values, Map.of());
        }
        Set<SlotKey> all = new LinkedHashSet<>(SystemCallSlots.of(header.block().number(), timestamp(header)));
        all.addAll(slots);
        return new StateOverrides(values, words(header, all), List.copyOf(codes));
    }

    /** Returns those of these accounts that have another balance or nonce after the block. Code changes only with the nonce. */
    List<AccountAddress> changed(BlockHeader header, Map<AccountAddress, AccountValue> before)
            throws InterruptedException {
        List<AccountAddress> changed = new ArrayList<>();
        for (List<AccountAddress> batch :
                Iterables.partition(before.keySet(), RpcCall.MAX_BATCH_CALLS / CALLS_WITHOUT_CODE)) {
            Iterator<String> texts = accountTexts(header, batch, CALLS_WITHOUT_CODE);
            for (AccountAddress address : batch) {
                AccountValue old = before.getOrDefault(address, AccountValue.NONE);
                if (!value(texts.next(), texts.next(), old.codeHash()).equals(old)) {
                    changed.add(address);
                }
            }
        }
        return changed;
    }

    /** Returns those of these slots that have another word after the block. */
    List<SlotKey> changedSlots(BlockHeader header, Map<SlotKey, Bytes32> before) throws InterruptedException {
        return words(header, before.keySet()).entrySet().stream()
                .filter(after -> !Objects.equals(after.getValue(), before.get(after.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the answers to the first {@code calls} of balance, nonce and code, account by account. */
    private Iterator<String> accountTexts(BlockHeader header, List<AccountAddress> addresses, int calls)
            throws InterruptedException {
        return texts(
                        header,
                        "account state",
                        ACCOUNT_ADVICE,
                        addresses.stream()
                                .flatMap(address -> RpcCall.account(header, address).stream()
                                        .limit(calls))
                                .toList())
                .iterator();
    }

    private ContractCode code(String text) {
        try {
            return ContractCode.of(JsonHex.bytes("code", text));
        } catch (InvalidJsonException e) {
            throw unusable(e);
        }
    }

    private AccountValue value(String balance, String nonce, Bytes32 codeHash) {
        try {
            BigInteger count = JsonHex.quantity("nonce", nonce);
            if (count.bitLength() > NONCE_BITS) {
                throw new InvalidJsonException("nonce: must be below 2^" + NONCE_BITS);
            }
            return new AccountValue(JsonHex.quantity("balance", balance), count.longValue(), codeHash);
        } catch (InvalidJsonException | MorphogenException e) {
            throw unusable(e);
        }
    }

    private Map<SlotKey, Bytes32> words(BlockHeader header, Collection<SlotKey> slots) throws InterruptedException {
        Map<SlotKey, Bytes32> words = new HashMap<>();
        for (List<SlotKey> part : Iterables.partition(slots, RpcCall.MAX_BATCH_CALLS)) {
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
            return JsonHex.word("storage", text);
        } catch (InvalidJsonException e) {
            throw unusable(e);
        }
    }

    private MorphogenException unusable(Exception unfit) {
        return node.unavailable("sent unusable data: " + unfit.getMessage(), unfit);
    }

    private long timestamp(BlockHeader header) {
        return header.timestamp()
                .orElseThrow(() ->
                        node.unavailable("sent block " + header.block().number() + " without its timestamp", null));
    }

    /** Sends these calls to the execution client and returns their results as text; fails if a call has no result. */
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
                "answered a request for " + what + " at block " + header.block().number() + " with " + answered,
                advice,
                null);
    }
}
