package org.morphogen.coordinator.following.epoch;

import com.google.common.collect.Sets;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.AccountValue;
import org.morphogen.coordinator.feed.account.ContractCode;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.Rlp;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.ChangeList;
import org.morphogen.trie.TrieBuilder;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/** The state of a chain in plain maps. */
final class PlainState {
    static final Comparator<Bytes32> ORDER = Comparator.comparing(Bytes32::bytes, Arrays::compareUnsigned);

    private static final Account NONE =
            new Account(0, BigInteger.ZERO, ContractCode.of(new byte[0]), new TreeMap<>(ORDER));

    private final SortedMap<AccountAddress, Account> accounts = new TreeMap<>();

    /** An account with its code and its slots that are not zero. */
    record Account(long nonce, BigInteger balance, ContractCode code, SortedMap<Bytes32, Bytes32> slots) {
        AccountValue value() {
            return new AccountValue(balance, nonce, code.hash());
        }

        Account with(BigInteger newBalance) {
            return new Account(nonce, newBalance, code, slots);
        }

        Account with(Bytes32 slot, Optional<Bytes32> word) {
            SortedMap<Bytes32, Bytes32> changed = new TreeMap<>(ORDER);
            changed.putAll(slots);
            word.ifPresentOrElse(now -> changed.put(slot, now), () -> changed.remove(slot));
            return new Account(nonce, balance, code, changed);
        }
    }

    PlainState copy() {
        PlainState copy = new PlainState();
        copy.accounts.putAll(accounts);
        return copy;
    }

    SortedMap<AccountAddress, Account> accounts() {
        return accounts;
    }

    Bytes32 root() {
        Map<Bytes32, byte[]> leaves = new TreeMap<>(ORDER);
        accounts.forEach(
                (address, account) -> leaves.put(address.hash(), leaf(account).stored()));
        return root(leaves);
    }

    private static AccountLeaf leaf(Account account) {
        Map<Bytes32, byte[]> slots = new TreeMap<>(ORDER);
        account.slots().forEach((slot, word) -> slots.put(Keccak256.of(slot.bytes()), Rlp.string(number(word))));
        return new AccountLeaf(
                account.nonce(), account.balance(), root(slots), account.code().hash());
    }

    /** Returns the root of a trie with these stored values, which must ascend by their keys. */
    static Bytes32 root(Map<Bytes32, byte[]> leaves) {
        TrieBuilder trie =
                new TrieBuilder(TrieKind.ofEthereum(), TrieId.WORLD, TrieBuilder.DEFAULT_LIMIT, (_, _) -> {});
        leaves.forEach((key, value) -> trie.add(key.bytes(), value));
        return trie.finish().root();
    }

    private static byte[] number(Bytes32 word) {
        byte[] bytes = word.bytes();
        int first = 0;
        while (bytes[first] == 0) {
            first++;
        }
        return Arrays.copyOfRange(bytes, first, bytes.length);
    }

    /** Returns the change list from this state to another, by comparing all of both. */
    ChangeList listTo(PlainState after, Bytes32 blockHash) {
        SortedMap<ChangeList.Key, Optional<ChangeList.Account>> listed = new TreeMap<>();
        for (AccountAddress address : Sets.union(accounts.keySet(), after.accounts.keySet())) {
            Optional<Account> old = Optional.ofNullable(accounts.get(address));
            Optional<Account> now = Optional.ofNullable(after.accounts.get(address));
            if (!old.map(PlainState::leaf).equals(now.map(PlainState::leaf))) {
                listed.put(ChangeList.Key.of(address.hash()), now.map(account -> listed(old.orElse(NONE), account)));
            }
        }
        return new ChangeList(blockHash, listed);
    }

    private static ChangeList.Account listed(Account old, Account now) {
        SortedMap<ChangeList.Key, Bytes32> slots = new TreeMap<>();
        for (Bytes32 slot : Sets.union(old.slots().keySet(), now.slots().keySet())) {
            Bytes32 word = now.slots().getOrDefault(slot, Bytes32.ZERO);
            if (!now.slots().isEmpty() && !word.equals(old.slots().getOrDefault(slot, Bytes32.ZERO))) {
                slots.put(ChangeList.Key.of(Keccak256.of(slot.bytes())), word);
            }
        }
        return new ChangeList.Account(
                now.nonce(),
                now.balance(),
                Optional.of(leaf(now).storageRoot())
                        .filter(root -> !root.equals(leaf(old).storageRoot())),
                Optional.of(now.code().hash())
                        .filter(hash -> !hash.equals(old.code().hash())),
                slots);
    }

    /** Returns the state as a genesis file. */
    String genesis() {
        List<String> entries = new ArrayList<>();
        accounts.forEach((address, account) -> {
            List<String> slots = new ArrayList<>();
            account.slots().forEach((slot, word) -> slots.add("\"%s\":\"%s\"".formatted(slot, word)));
            entries.add("\"%s\":{\"balance\":\"%d\",\"nonce\":\"0x%x\",\"code\":\"0x%s\",\"storage\":{%s}}"
                    .formatted(
                            address,
                            account.balance(),
                            account.nonce(),
                            HexFormat.of().formatHex(account.code().bytes()),
                            String.join(",", slots)));
        });
        return "{\"alloc\":{" + String.join(",\n", entries) + "}}";
    }
}
