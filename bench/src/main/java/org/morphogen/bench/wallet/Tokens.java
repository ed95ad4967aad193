package org.morphogen.bench.wallet;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.morphogen.bench.follow.RealAccount;
import org.morphogen.bench.follow.SharedHolders;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/**
 * Numbered tokens, the users who hold all of them, and balance checkers. Each token has code of its own, and every fourth stands
 * behind a proxy. No two balances of users are equal, so a result from the wrong token or block shows. Not thread-safe.
 */
final class Tokens {
    /** Number of tokens, from the first on, that have further holders. */
    static final int POPULAR = 1000;

    static final int ALL = 2000;
    static final int USERS = 16;
    /** Only the first call of a checker is new to a gateway. */
    static final int CHECKERS = 4;
    /** What each user and checker has. */
    static final BigInteger ETHER = BigInteger.TEN.pow(18);

    private static final int MAX_HOLDERS = 10_000;
    /** The popular tokens then have a tenth of a state that is too small for them. */
    private static final int LEAVES_PER_HOLDER = 10 * POPULAR;

    private static final int TOKENS_PER_PROXY = 4;
    private static final long LEAST_BALANCE = 1L << 60;
    private static final Bytes32 NAME_SLOT = Bytes32.parse(Abi.word(3));
    private static final Bytes32 SYMBOL_SLOT = Bytes32.parse(Abi.word(4));

    private final Map<Holding, Integer> changes = new HashMap<>();

    /** A user's balance in a token, by their numbers. */
    record Holding(int user, int token) {}

    static AccountAddress token(int number) {
        return address("token " + number);
    }

    static AccountAddress user(int number) {
        return address("user " + number);
    }

    static AccountAddress checker(int number) {
        return address("checker " + number);
    }

    static String symbol(int token) {
        return "T" + token;
    }

    static String name(int token) {
        return "Token " + token;
    }

    static long nonce(int user) {
        return 1L + user;
    }

    private static AccountAddress address(String name) {
        return AccountAddress.of(Arrays.copyOf(
                Keccak256.of(name.getBytes(StandardCharsets.US_ASCII)).bytes(), AccountAddress.LENGTH));
    }

    /** Returns a balance after all changes so far. */
    long balance(Holding holding) {
        return firstBalance(holding) + (long) ALL * USERS * changes.getOrDefault(holding, 0);
    }

    private static long firstBalance(Holding holding) {
        return LEAST_BALANCE + (long) holding.token() * USERS + holding.user();
    }

    /** Changes a balance, and returns the write that a block must have for that. */
    SlotChange change(Holding holding) {
        changes.merge(holding, 1, Integer::sum);
        return new SlotChange(
                token(holding.token()), slot(holding.user()), Optional.of(Bytes32.parse(Abi.word(balance(holding)))));
    }

    private static Bytes32 slot(int user) {
        return Keccak256.of(HexFormat.of().parseHex(Abi.word(user(user)) + Abi.word(0)));
    }

    /** Returns these accounts and the deployed ones before any change, for a state of {@code leaves} leaves. */
    static List<RealAccount> accounts(Contracts contracts, int leaves) {
        SharedHolders others = new SharedHolders(Math.clamp(leaves / LEAVES_PER_HOLDER, USERS, MAX_HOLDERS) - USERS);
        List<RealAccount> accounts = new ArrayList<>(contracts.accounts());
        for (int token = 0; token < ALL; token++) {
            accounts.addAll(ofToken(contracts, token, token < POPULAR ? others : SharedHolders.NONE));
        }
        for (int user = 0; user < USERS; user++) {
            accounts.add(withoutStorage(user(user), nonce(user), ETHER, new byte[0]));
        }
        for (int checker = 0; checker < CHECKERS; checker++) {
            accounts.add(withoutStorage(checker(checker), 1, ETHER, numbered(contracts.code("checker"), checker)));
        }
        return accounts;
    }

    private static List<RealAccount> ofToken(Contracts contracts, int token, SharedHolders others) {
        Map<Bytes32, Bytes32> words = new HashMap<>();
        for (int user = 0; user < USERS; user++) {
            words.put(slot(user), Bytes32.parse(Abi.word(firstBalance(new Holding(user, token)))));
        }
        words.put(NAME_SLOT, stored(name(token)));
        words.put(SYMBOL_SLOT, stored(symbol(token)));
        byte[] code = numbered(contracts.code("token"), token);
        if (token % TOKENS_PER_PROXY != TOKENS_PER_PROXY - 1) {
            return List.of(withStorage(token(token), code, words, others));
        }
        AccountAddress implementation = address("implementation " + token);
        words.put(contracts.implementationSlot(), Bytes32.parse(Abi.word(implementation)));
        return List.of(
                withStorage(token(token), contracts.code("proxy"), words, others),
                withoutStorage(implementation, 1, BigInteger.ZERO, code));
    }

    /** Returns a string of up to 31 bytes as Solidity stores it. */
    private static Bytes32 stored(String text) {
        byte[] word = Arrays.copyOf(text.getBytes(StandardCharsets.US_ASCII), Bytes32.LENGTH);
        word[Bytes32.LENGTH - 1] = (byte) (2 * text.length());
        return Bytes32.of(word);
    }

    /** Returns code that does the same, and has a hash of its own. */
    private static byte[] numbered(byte[] code, int number) {
        return ByteBuffer.allocate(code.length + Integer.BYTES)
                .put(code)
                .putInt(number)
                .array();
    }

    private static RealAccount withStorage(
            AccountAddress address, byte[] bytes, Map<Bytes32, Bytes32> words, SharedHolders others) {
        ContractCode code = ContractCode.of(bytes);
        return new RealAccount(address, new AccountValue(BigInteger.ZERO, 1, code.hash()), code, words, others);
    }

    private static RealAccount withoutStorage(AccountAddress address, long nonce, BigInteger balance, byte[] bytes) {
        ContractCode code = ContractCode.of(bytes);
        return new RealAccount(
                address, new AccountValue(balance, nonce, code.hash()), code, Map.of(), SharedHolders.NONE);
    }
}
