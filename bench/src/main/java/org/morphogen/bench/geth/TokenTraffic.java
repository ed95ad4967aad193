package org.morphogen.bench.geth;

import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.morphogen.deploy.ethereum.Anvil;
import org.morphogen.deploy.ethereum.GethGenesis;

/**
 * Blocks of some 60 million gas that resemble token transfers: each transaction reads eight slots of a contract and changes
 * four, and pays an account. Not thread-safe.
 */
final class TokenTraffic {
    private static final int CONTRACTS = 200;
    private static final int SLOTS = 500;
    private static final int ACCOUNTS = 20_000;
    private static final int CODE_BYTES = 12_000;
    private static final int READS = 8;
    private static final int WRITES = 4;

    private final SplittableRandom random = new SplittableRandom(1);

    static GethGenesis prepare(GethGenesis genesis) {
        String code = code();
        for (int i = 0; i < CONTRACTS; i++) {
            genesis.contract(
                    contract(i),
                    code
                            + "fe".repeat(CODE_BYTES - code.length() / 2)
                            + HexFormat.of().toHexDigits(i),
                    SLOTS);
        }
        for (int i = 0; i < ACCOUNTS; i++) {
            genesis.account(account(i), BigInteger.ONE);
        }
        return genesis;
    }

    /** The input has a word for each slot, and then the payee. */
    private static String code() {
        StringBuilder code = new StringBuilder("0x");
        for (int i = 0; i < READS + WRITES; i++) {
            code.append("61%04x35".formatted(32 * i)).append(i < READS ? "5450" : "80546001019055");
        }
        return code + "5f5f5f5f600161%04x355af100".formatted(32 * (READS + WRITES));
    }

    List<Map<String, Object>> block(int transactions) {
        return Stream.generate(this::transaction).limit(transactions).toList();
    }

    private Map<String, Object> transaction() {
        String slots = random.ints(READS + WRITES, 0, SLOTS)
                .mapToObj("%064x"::formatted)
                .collect(Collectors.joining());
        String payee = "0".repeat(24) + account(random.nextInt(ACCOUNTS)).substring(2);
        return Map.of(
                "to", contract(random.nextInt(CONTRACTS)), "data", "0x" + slots + payee, "gas", Anvil.hex(200_000));
    }

    static String contract(int number) {
        return "0x%040x".formatted(0x200000 + number);
    }

    private static String account(int number) {
        return "0x%040x".formatted(0x300000 + number);
    }
}
