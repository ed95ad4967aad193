package org.morphogen.deploy.release;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.deploy.genesis.WorldState;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;

/** A few accounts and one contract, and blocks that change them. The same every time. */
final class SmallChain {
    static final String CONTRACT = address(1_000);
    static final Bytes32 SLOT = slot(0);
    private static final int ACCOUNTS = 40;
    private static final String CODE = "600160020160005260206000f3";

    private final WorldState state;
    private final List<String> lines = new ArrayList<>();
    private final Map<Bytes32, Bytes32> words = new HashMap<>();
    private final String genesis;
    private final List<BlockInfo> blocks = new ArrayList<>();

    /** Makes the chain with this many blocks after the first. */
    SmallChain(int count) {
        Map<String, BigInteger> balances = new LinkedHashMap<>();
        for (int i = 1; i <= ACCOUNTS; i++) {
            balances.put(address(i), BigInteger.valueOf(1_000L * i));
        }
        state = WorldState.of(balances);
        state.accounts()
                .put(
                        CONTRACT,
                        new AccountValue(
                                BigInteger.TEN, 1, Keccak256.of(HexFormat.of().parseHex(CODE))));
        words.put(SLOT, word(7));
        state.slots().put(CONTRACT, words);
        genesis = genesis(balances);
        blocks.add(block(0));
        for (int i = 1; i <= count; i++) {
            add(i);
        }
    }

    /** Each block pays somebody, makes a new account, and writes two slots. */
    private void add(int number) {
        String paid = address(number);
        String made = address(ACCOUNTS + number);
        AccountValue before = Objects.requireNonNull(state.accounts().get(paid));
        AccountValue after = new AccountValue(before.balance().add(BigInteger.ONE), 1, AccountLeaf.NO_CODE);
        state.accounts().put(paid, after);
        state.accounts().put(made, new AccountValue(BigInteger.valueOf(number), 0, AccountLeaf.NO_CODE));
        words.put(SLOT, word(100 + number));
        words.put(slot(number), word(number));
        BlockInfo parent = blocks.getLast();
        BlockInfo last = block(number);
        blocks.add(last);
        lines.add("""
                {"number":"0x%x","hash":"%s","parentHash":"%s","stateRoot":"%s","withdrawals":[],"diffs":[{"pre":{"%s":{"balance":"0x%x","nonce":0}},"post":{"%s":{"balance":"0x%x","nonce":1},"%s":{"balance":"0x%x"}}}],"slots":{"%s":{"%s":"%s","%s":"%s"}},"codes":[]}""".formatted(
                        number,
                        last.hash(),
                        parent.hash(),
                        last.stateRoot(),
                        paid,
                        before.balance(),
                        paid,
                        after.balance(),
                        made,
                        number,
                        CONTRACT,
                        SLOT,
                        word(100 + number),
                        slot(number),
                        word(number)));
    }

    private BlockInfo block(int number) {
        Bytes32 root = state.stateRoot();
        return new BlockInfo(number, Keccak256.of((number + " " + root).getBytes(StandardCharsets.UTF_8)), root);
    }

    private static String genesis(Map<String, BigInteger> balances) {
        String accounts = balances.entrySet().stream()
                .map(account -> "\"%s\":{\"balance\":\"%d\"}".formatted(account.getKey(), account.getValue()))
                .collect(Collectors.joining(",\n"));
        return "{\"alloc\":{%s,\n\"%s\":{\"balance\":\"10\",\"nonce\":\"1\",\"code\":\"0x%s\",\"storage\":{\"%s\":\"%s\"}}}}"
                .formatted(accounts, CONTRACT, CODE, SLOT, word(7));
    }

    /** Returns the first state as a genesis file. */
    String genesis() {
        return genesis;
    }

    /** Returns the block of the first state. */
    BlockInfo first() {
        return blocks.getFirst();
    }

    /** Returns the first block and all later ones. */
    List<BlockInfo> blocks() {
        return blocks;
    }

    /** Returns the state root of a block, as a {@link org.morphogen.client.proof.HeaderSource} does. */
    Optional<Bytes32> stateRoot(long number, Bytes32 hash) {
        return blocks.stream()
                .filter(block -> block.number() == number && block.hash().equals(hash))
                .map(BlockInfo::stateRoot)
                .findFirst();
    }

    /** Returns the later blocks, as {@code morphogen record} writes them. */
    List<String> lines() {
        return lines;
    }

    /** Returns the balance of each account after the last block. */
    Map<String, BigInteger> balances() {
        return state.accounts().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, account -> account.getValue().balance()));
    }

    /** Returns what the contract has at {@link #SLOT} after the last block. */
    Bytes32 word() {
        return Objects.requireNonNull(words.get(SLOT));
    }

    private static String address(int number) {
        return "0x%040x".formatted(BigInteger.valueOf(number).multiply(BigInteger.valueOf(0x1234_5678_9abcL)));
    }

    private static Bytes32 slot(int number) {
        return word(number);
    }

    private static Bytes32 word(int value) {
        return Bytes32.parse("0x%064x".formatted(value));
    }
}
