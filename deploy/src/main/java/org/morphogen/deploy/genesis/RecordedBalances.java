package org.morphogen.deploy.genesis;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.morphogen.hash.Bytes32;

/**
 * The balances and storage slots that the recorded blocks change, as the recorded execution client reported them.
 * Immutable.
 */
public final class RecordedBalances {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int HEX = 16;

    /** Balances in wei, by address and then by the block after which the account has that balance. */
    private final Map<String, TreeMap<Long, BigInteger>> balances = new LinkedHashMap<>();

    /** Words in storage slots, by contract and slot, and then by the block after which the slot has that word. */
    private final Map<String, TreeMap<Long, Bytes32>> words = new LinkedHashMap<>();

    private RecordedBalances() {}

    /** Reads the balances from the recorded blocks. */
    public static RecordedBalances read() throws IOException {
        RecordedBalances read = new RecordedBalances();
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(RecordedBlocks.open(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                JsonNode block = JSON.readTree(line);
                long number = Long.decode(block.get("number").asText());
                for (JsonNode transaction : block.get("trace")) {
                    read.add(number, transaction.get("result").get("post"));
                }
            }
        }
        return read;
    }

    private void add(long block, JsonNode post) {
        post.properties().forEach(account -> {
            account.getValue()
                    .path("storage")
                    .properties()
                    .forEach(slot -> words.computeIfAbsent(
                                    slotOf(account.getKey(), Bytes32.parse(slot.getKey())), _ -> new TreeMap<>())
                            .put(block, Bytes32.parse(slot.getValue().asText())));
            JsonNode balance = account.getValue().get("balance");
            if (balance != null) {
                balances.computeIfAbsent(account.getKey(), _ -> new TreeMap<>())
                        .put(block, new BigInteger(balance.asText().substring(2), HEX));
            }
        });
    }

    /** Returns the addresses of all accounts whose balance changes, in the order of their first change. */
    public Set<String> touched() {
        return balances.keySet();
    }

    /** Returns the word in a contract's storage slot after a block; zero if no recorded block has written it by then. */
    public Bytes32 wordAfter(long block, String contract, Bytes32 slot) {
        return Optional.ofNullable(words.get(slotOf(contract, slot)))
                .map(known -> known.floorEntry(block))
                .map(Map.Entry::getValue)
                .orElse(Bytes32.ZERO);
    }

    private static String slotOf(String contract, Bytes32 slot) {
        return contract + " " + slot;
    }

    /** Returns an account's balance in wei after a block; empty if no recorded block has changed it by then. */
    public Optional<BigInteger> after(long block, String address) {
        return Optional.ofNullable(balances.get(address))
                .map(known -> known.floorEntry(block))
                .map(Map.Entry::getValue);
    }
}
