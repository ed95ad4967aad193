package org.morphogen.deploy.cluster;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.coordinator.feed.Authority;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.Geth;
import org.morphogen.deploy.ethereum.GethGenesis;

/**
 * Random EVM programs, and blocks that run them: creations of both kinds, self-destructs, reverted frames, writes and clears,
 * delegations and withdrawals. Few slots and addresses, so that they meet often.
 */
final class RandomPrograms {
    static final String GAS = Anvil.hex(8_000_000);
    static final int SLOTS = 4;

    private static final ObjectMapper JSON =
            JsonMapper.builder().enable(JsonReadFeature.ALLOW_SINGLE_QUOTES).build();
    private static final int CONTRACTS = 24;
    private static final String HALF_THE_GAS = "5a60011c";

    private final Random random;
    private final List<String> contracts = new ArrayList<>();
    private final List<Authority> authorities = new ArrayList<>();
    private final List<String> strangers = new ArrayList<>();
    private final List<String> created = new ArrayList<>();

    RandomPrograms(long seed) {
        random = new Random(seed);
        IntStream.range(0, CONTRACTS).forEach(i -> contracts.add(HardTransactions.address(0x3000 + i)));
        IntStream.range(0, 3).forEach(_ -> authorities.add(new Authority(random)));
        IntStream.range(0, 60).forEach(i -> strangers.add(HardTransactions.address(0x4000 + i)));
    }

    GethGenesis prepare(GethGenesis genesis) {
        contracts.forEach(contract -> genesis.contract(contract, "0x" + program(2) + ending(), SLOTS / 2));
        return genesis;
    }

    /** Returns the accounts that blocks may have changed, but for those that contracts have created. */
    List<String> accounts() {
        return Stream.of(contracts, authorities.stream().map(Authority::address).toList(), strangers, created)
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /** Makes a block, or two. */
    void mine(Geth geth) {
        if (random.nextInt(6) == 0) {
            geth.withdraw(anybody(), random.nextInt(3));
        }
        long nonce = geth.nonce();
        List<Map<String, Object>> transactions = new ArrayList<>();
        // The pool takes one authorization of an account at a time.
        if (random.nextInt(3) == 0) {
            transactions.add(delegation(geth));
        }
        for (int left = 1 + random.nextInt(6); left > 0; left--) {
            if (random.nextInt(3) > 0) {
                transactions.add(transaction("to", anybody()));
                continue;
            }
            if (random.nextInt(3) == 0) {
                String next = HardTransactions.created(Geth.SENDER, nonce + transactions.size() + 1);
                transactions.add(Map.of("to", next, "value", "0x5", "gas", GAS));
            }
            created.add(HardTransactions.created(Geth.SENDER, nonce + transactions.size()));
            transactions.add(transaction("data", "0x" + initCode(2)));
        }
        geth.mine(transactions);
    }

    private Map<String, Object> transaction(String field, String value) {
        return Map.of(field, value, "value", Anvil.hex(random.nextInt(3) * 5L), "gas", GAS);
    }

    /** Sets or clears a delegation, and calls the account or another one. */
    private Map<String, Object> delegation(Geth geth) {
        Authority authority = one(authorities);
        long nonce = Long.decode(geth.call("eth_getTransactionCount", authority.address(), "latest")
                .asText());
        String target = random.nextInt(3) == 0 ? HardTransactions.address(0) : one(contracts);
        return delegation(authority, target, nonce, random.nextBoolean() ? authority.address() : anybody());
    }

    static Map<String, Object> delegation(Authority authority, String target, long nonce, String called) {
        return authorizations(called, authority.delegates(Geth.CHAIN_ID, target, nonce));
    }

    /** Returns a call with these results of {@link Authority#delegates}. */
    static Map<String, Object> authorizations(String called, String... signed) {
        try {
            return Map.of(
                    "to", called, "gas", GAS, "authorizationList", JSON.readTree("[" + String.join(",", signed) + "]"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns statements that leave the stack empty; {@code depth} bounds the creations within creations. */
    private String program(int depth) {
        return Stream.generate(() -> statement(depth))
                .limit(1 + random.nextInt(4))
                .collect(Collectors.joining());
    }

    private String statement(int depth) {
        String slot = "60%02x".formatted(random.nextInt(SLOTS));
        String wei = "60%02x".formatted(random.nextInt(2));
        return switch (random.nextInt(depth > 0 ? 11 : 7)) {
            case 0, 1 -> one(List.of("5f", "6001", "43", "33", "4340", "43600116")) + slot + "55";
            // Changes a word, and restores it.
            case 2 -> slot + "5480600101" + slot + "55" + slot + "55";
            case 3 -> "5f5f5f5f" + wei + push(anybody()) + HALF_THE_GAS + "f150";
            case 4 -> "5f5f5f5f" + push(one(contracts)) + HALF_THE_GAS + "f450";
            case 5 -> push(anybody()) + one(List.of("3150", "3f50"));
            case 6 -> random.nextInt(4) == 0 ? "435f62200000" + wei + "f550" : slot + "5450";
            case 7, 8 -> inMemory(initCode(depth - 1)) + wei + "f0" + afterCreation();
            default -> one(List.of("5f", "43")) + inMemory(initCode(depth - 1)) + wei + "f5" + afterCreation();
        };
    }

    /** Takes the new address from the stack, and maybe calls it: directly, or in a frame that is reverted. */
    private String afterCreation() {
        return one(List.of(
                "50",
                "5f5f5f5f600185" + HALF_THE_GAS + "f15050",
                "5f525f5f60205f5f" + push(HardTransactions.REVERTER) + HALF_THE_GAS + "f150"));
    }

    private String initCode(int depth) {
        return program(depth) + (random.nextInt(4) == 0 ? ending() : inMemory(program(0) + ending()) + "f3");
    }

    private String ending() {
        return one(List.of("00", "00", "00", "00", "5f5ffd", "30ff", "33ff", push(one(strangers)) + "ff"));
    }

    /** Writes code to memory, and leaves its length and offset on the stack. */
    private static String inMemory(String code) {
        StringBuilder writes = new StringBuilder();
        for (int at = 0; at < code.length(); at += 64) {
            writes.append("7f").append((code + "0".repeat(64)), at, at + 64).append("61%04x52".formatted(at / 2));
        }
        return writes + "61%04x5f".formatted(code.length() / 2);
    }

    private static String push(String address) {
        return "73" + address.substring(2);
    }

    private String anybody() {
        return switch (random.nextInt(created.isEmpty() ? 5 : 7)) {
            case 0 -> one(strangers);
            case 1 -> one(authorities).address();
            case 2, 3, 4 -> one(contracts);
            default -> one(created);
        };
    }

    private <T> T one(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }
}
