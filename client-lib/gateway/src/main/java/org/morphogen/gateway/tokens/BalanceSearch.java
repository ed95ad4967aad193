package org.morphogen.gateway.tokens;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.tokens.BalanceMapping;
import org.morphogen.client.tokens.BalanceMapping.Language;
import org.morphogen.failure.FailureReason;
import org.morphogen.gateway.blocks.Upstream;
import org.morphogen.gateway.rpc.Hex;

/**
 * Finds out where a token's contract keeps balances: it compares what the contract says of holders with the slots where a
 * balance could be. The Ethereum node that is asked learns which token it is.
 */
public final class BalanceSearch {
    private static final int MAX_SLOTS = 300;
    private static final int MAX_HOLDERS = 3;
    /** A gateway searches no more. */
    private static final int BLOCKS = 99;

    /**
     * The width of a balance whose word has a flag in its highest bit, as USDC's for a frozen account. No other width is guessed:
     * where a number shares the word, a few holders do not show at which bit it begins.
     */
    private static final int FLAGGED_BITS = 255;

    private static final int ADDRESS_DIGITS = 40;
    private static final String BALANCE_OF = "0x70a08231";
    /** Hash of {@code Transfer(address,address,uint256)}. */
    private static final String TRANSFER = "0xddf252ad1be2c89b69c2b068fc378daa952ba7f163c4a11628f55a4df523b3ef";

    private final Upstream.Node node;
    private final String token;

    /** Prepares a search for the token with this contract, or this proxy. */
    public BalanceSearch(Upstream.Node node, String token) {
        this.node = node;
        this.token = token;
    }

    /**
     * Returns the mapping that has the balances of all these holders; empty if there is none.
     *
     * @param holders some who have tokens; if none are given, those who got some in the newest blocks
     */
    public Optional<BalanceMapping> find(List<String> holders) {
        List<String> checked = (holders.isEmpty() ? receivers() : holders.stream())
                .filter(holder -> balance(holder).signum() > 0)
                .limit(MAX_HOLDERS)
                .toList();
        if (checked.isEmpty()) {
            throw FailureReason.REQUEST_INVALID.because(
                    "Nobody is known who has such tokens. Name somebody with --holder.");
        }
        return LongStream.range(0, MAX_SLOTS)
                .boxed()
                .flatMap(slot -> Arrays.stream(Language.values()).map(language -> new BalanceMapping(slot, language)))
                .flatMap(mapping -> fitted(mapping, checked).stream())
                .findFirst()
                .map(mapping -> NamedToken.withKnownWidth(Address.parse(token), mapping));
    }

    private Stream<String> receivers() {
        long newest = Long.decode(node.call("eth_blockNumber").asText());
        Set<String> receivers = new LinkedHashSet<>();
        for (JsonNode log : node.call(
                "eth_getLogs",
                Map.of(
                        "address",
                        token,
                        "topics",
                        List.of(TRANSFER),
                        "fromBlock",
                        "0x" + Long.toHexString(Math.max(0, newest - BLOCKS))))) {
            String topic = log.path("topics").path(2).asText();
            receivers.add("0x" + topic.substring(Math.max(0, topic.length() - ADDRESS_DIGITS)));
        }
        return receivers.stream().filter(receiver -> receiver.length() == 2 + ADDRESS_DIGITS);
    }

    /** Returns the mapping with the width at which it has these holders' balances; empty if there is none. */
    private Optional<BalanceMapping> fitted(BalanceMapping mapping, List<String> holders) {
        int bits = BalanceMapping.WORD_BITS;
        for (String holder : holders) {
            String slot = mapping.slotOf(Address.parse(holder)).toString();
            BigInteger word = numberIn(node.call("eth_getStorageAt", token, slot, "latest"));
            BigInteger balance = balance(holder);
            if (word.equals(balance)) {
                continue;
            }
            if (!word.clearBit(FLAGGED_BITS).equals(balance)) {
                return Optional.empty();
            }
            bits = FLAGGED_BITS;
        }
        return Optional.of(new BalanceMapping(mapping.slot(), mapping.language(), bits));
    }

    private BigInteger balance(String holder) {
        return numberIn(node.call("eth_call", balanceOf(token, holder), "latest"));
    }

    /** Returns the call that asks a contract for a holder's balance; both are given in hex. */
    static Map<String, String> balanceOf(String token, String holder) {
        return Map.of("to", token, "data", BALANCE_OF + "0".repeat(24) + holder.substring(2));
    }

    /** An account that is no token returns no word, and counts as having no holders. */
    private static BigInteger numberIn(JsonNode word) {
        try {
            return Hex.number(word);
        } catch (IllegalArgumentException e) {
            return BigInteger.ZERO;
        }
    }
}
