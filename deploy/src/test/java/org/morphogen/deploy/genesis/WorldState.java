package org.morphogen.deploy.genesis;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.AccountLeaf;

/** Accounts and storage in plain maps, and the state root that they result in (yellow paper, section 4.1). */
public final class WorldState {
    private final Map<String, AccountValue> accounts = new TreeMap<>();
    private final Map<String, Map<Bytes32, Bytes32>> slots = new TreeMap<>();

    /** Returns a state of accounts without nonces and code. */
    public static WorldState of(Map<String, BigInteger> balances) {
        WorldState state = new WorldState();
        balances.forEach(
                (address, balance) -> state.accounts.put(address, new AccountValue(balance, 0, AccountLeaf.NO_CODE)));
        return state;
    }

    /** Applies the changes of a block. */
    public void apply(BlockChanges block) {
        block.accounts().forEach(change -> set(change.address().toString(), change.after()));
        block.credits().forEach(credit -> {
            AccountValue before = accounts.getOrDefault(
                    credit.address().toString(), new AccountValue(BigInteger.ZERO, 0, AccountLeaf.NO_CODE));
            BigInteger balance = before.balance().add(credit.wei());
            accounts.put(credit.address().toString(), new AccountValue(balance, before.nonce(), before.codeHash()));
        });
        block.slots().forEach(change -> {
            Map<Bytes32, Bytes32> words = slots.computeIfAbsent(change.address().toString(), _ -> new HashMap<>());
            change.after().ifPresentOrElse(word -> words.put(change.slot(), word), () -> words.remove(change.slot()));
        });
    }

    private void set(String address, Optional<AccountValue> after) {
        after.ifPresentOrElse(value -> accounts.put(address, value), () -> accounts.remove(address));
    }

    /** Returns accounts by address (0x and 40 lower-case hex digits). */
    public Map<String, AccountValue> accounts() {
        return accounts;
    }

    /** Returns slots by address, then by slot number, without zero values. */
    public Map<String, Map<Bytes32, Bytes32>> slots() {
        return slots;
    }

    /** Returns the root of the state trie. */
    public Bytes32 stateRoot() {
        Map<String, Bytes32> storageRoots = new TreeMap<>();
        slots.forEach((address, words) -> storageRoots.put(address, storageRoot(words)));
        return stateRoot(accounts, storageRoots);
    }

    /**
     * Returns the state root for accounts of whose storage only the root is known.
     *
     * @param storageRoots storage roots of the accounts that have storage
     */
    public static Bytes32 stateRoot(Map<String, AccountValue> accounts, Map<String, Bytes32> storageRoots) {
        SortedMap<String, byte[]> leaves = new TreeMap<>();
        Bytes32 none = storageRoot(Map.of());
        accounts.forEach((address, value) -> leaves.put(
                hashed(HexFormat.of().parseHex(address.substring(2))),
                leaf(value, storageRoots.getOrDefault(address, none))));
        return Bytes32.of(MerklePatricia.root(leaves));
    }

    private static Bytes32 storageRoot(Map<Bytes32, Bytes32> words) {
        SortedMap<String, byte[]> leaves = new TreeMap<>();
        words.forEach((slot, word) -> leaves.put(hashed(slot.bytes()), Rlp.string(number(word.bytes()))));
        return Bytes32.of(MerklePatricia.root(leaves));
    }

    private static byte[] leaf(AccountValue value, Bytes32 storageRoot) {
        return Rlp.list(List.of(
                Rlp.string(number(BigInteger.valueOf(value.nonce()).toByteArray())),
                Rlp.string(number(value.balance().toByteArray())),
                Rlp.string(storageRoot.bytes()),
                Rlp.string(value.codeHash().bytes())));
    }

    private static String hashed(byte[] key) {
        return HexFormat.of().formatHex(MerklePatricia.keccak256(key));
    }

    /** Returns the big-endian number without leading zeros. */
    private static byte[] number(byte[] bytes) {
        int from = 0;
        while (from < bytes.length && bytes[from] == 0) {
            from++;
        }
        return Arrays.copyOfRange(bytes, from, bytes.length);
    }
}
