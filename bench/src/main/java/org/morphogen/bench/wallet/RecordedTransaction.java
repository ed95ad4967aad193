package org.morphogen.bench.wallet;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Maps;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.morphogen.bench.follow.RealAccount;
import org.morphogen.bench.follow.SharedHolders;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Hex;

/**
 * A real transaction with the state before it.
 *
 * @param name its block's number and its index there
 * @param overrides its block's number, time and the like, as a call's block overrides
 */
public record RecordedTransaction(
        String name, Map<String, String> call, Map<String, String> overrides, Map<AccountAddress, Account> state) {
    private static final Set<String> SIMPLE_SELECTORS = Set.of(
            Abi.selector("transfer(address,uint256)"),
            Abi.selector("transferFrom(address,address,uint256)"),
            Abi.selector("approve(address,uint256)"));
    private static final int OTHERS_PER_SIMPLE = 4;
    private static final int SELECTOR_END = 10;
    private static final int WORD_DIGITS = 64;
    // Shorter numbers are mostly offsets, lengths and fee tiers, and longer ones addresses and hashes.
    private static final int MIN_AMOUNT_BITS = 20;
    private static final int MAX_AMOUNT_BITS = 112;
    /** A number within about a year of the block's time is taken for a deadline. */
    private static final int DEADLINE_BITS = 25;
    /** Keeps a contract's storage from being empty, which would spare the wallet the lookups of its slots. */
    private static final Bytes32 FILLER = Bytes32.parse("5a".repeat(Bytes32.LENGTH));

    /** An account with those of its slots that are known, empty ones included. */
    public record Account(BigInteger balance, long nonce, ContractCode code, Map<Bytes32, Bytes32> words) {
        /** Returns this account with the code and the further slots of an earlier state. */
        Account over(Account earlier) {
            Map<Bytes32, Bytes32> all = new HashMap<>(earlier.words);
            all.putAll(words);
            return new Account(balance, nonce, earlier.code, all);
        }

        RealAccount at(AccountAddress address) {
            Map<Bytes32, Bytes32> stored = new HashMap<>(Maps.filterValues(words, word -> !Bytes32.ZERO.equals(word)));
            if (!words.isEmpty()) {
                stored.put(FILLER, FILLER);
            }
            AccountValue value = new AccountValue(balance, nonce, code.hash());
            return new RealAccount(address, value, code, stored, SharedHolders.NONE);
        }
    }

    /** Returns whether it is a token's transfer or approval. */
    public boolean isSimple() {
        return SIMPLE_SELECTORS.stream()
                .anyMatch(selector -> call.getOrDefault("data", "").startsWith("0x" + selector));
    }

    /** Returns up to {@code count} that are not simple and a quarter as many that are, evenly spaced and in their order. */
    public static List<RecordedTransaction> sample(List<RecordedTransaction> all, int count) {
        return IntStream.concat(spaced(all, false, count), spaced(all, true, Math.ceilDiv(count, OTHERS_PER_SIMPLE)))
                .sorted()
                .mapToObj(all::get)
                .toList();
    }

    private static IntStream spaced(List<RecordedTransaction> all, boolean isSimple, int max) {
        int[] places = IntStream.range(0, all.size())
                .filter(i -> all.get(i).isSimple() == isSimple)
                .toArray();
        int count = Math.min(max, places.length);
        return IntStream.range(0, count).map(i -> places[(int) ((i + 0.5) * places.length / count)]);
    }

    /**
     * Returns it with an amount that is less by one, wherever that occurs. The amount is its value, or else the first
     * argument that looks like one; empty if there is neither.
     */
    Optional<RecordedTransaction> withOtherAmount() {
        String data = call.getOrDefault("data", "0x");
        BigInteger value = number(call, "value");
        return Optional.of(value)
                .filter(one -> one.signum() > 0)
                .or(() -> amountIn(data))
                .map(amount -> {
                    BigInteger less = amount.subtract(BigInteger.ONE);
                    Map<String, String> changed = new HashMap<>(call);
                    changed.put("value", Hex.of(value.min(less)));
                    changed.put("data", data.replace("%064x".formatted(amount), "%064x".formatted(less)));
                    return new RecordedTransaction(name, changed, overrides, state);
                });
    }

    private Optional<BigInteger> amountIn(String data) {
        return IntStream.iterate(SELECTOR_END, at -> at + WORD_DIGITS <= data.length(), at -> at + WORD_DIGITS)
                .mapToObj(at -> new BigInteger(data.substring(at, at + WORD_DIGITS), 16))
                .filter(word -> word.bitLength() >= MIN_AMOUNT_BITS && word.bitLength() <= MAX_AMOUNT_BITS)
                .filter(word -> word.subtract(number(overrides, "time")).bitLength() > DEADLINE_BITS)
                .findFirst();
    }

    private static BigInteger number(Map<String, String> fields, String name) {
        return new BigInteger(fields.getOrDefault(name, "0x0").substring(2), 16);
    }

    List<Object> parameters() {
        return List.of(call, "latest", Map.of(), overrides);
    }

    /** Returns whether an access list has a slot that was not recorded. A contract that the call creates needs none. */
    boolean lacksSlotOf(JsonNode accessList) {
        return accessList.valueStream().anyMatch(entry -> {
            Account account = state.get(AccountAddress.of(Hex.bytes(entry.path("address"))));
            return account != null
                    && account.code().bytes().length > 0
                    && !entry.path("storageKeys").valueStream().map(Hex::hash).allMatch(account.words()::containsKey);
        });
    }
}
