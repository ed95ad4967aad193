package org.morphogen.gateway.state;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.morphogen.client.lookup.Address;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.rlp.RlpException;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.AccountWrites;
import org.morphogen.trie.ChangeList;
import org.morphogen.trie.TrieKind;

/** What a block has changed, as one of its lists tells it. A list never makes a leaf known that was not looked up. */
sealed interface BlockWrites {
    /** In place of a storage root that a block has changed: an access list has none. */
    Bytes32 UNKNOWN_ROOT = Keccak256.of(new byte[1]);

    /** Returns what an account or a slot holds after the block. */
    Value after(Leaf leaf, Value before);

    /** Returns roughly how many values take as much memory. */
    int weight();

    /** Reads a block access list (EIP-7928); fails with RlpException. */
    static BlockWrites ofAccessList(byte[] rlp, CodeStore codes) {
        Map<Address, AccountWrites> writes = new HashMap<>();
        AccountWrites.forEach(rlp, (address, fields) -> writes.put(Address.of(address), AccountWrites.read(fields)));
        writes.values()
                .removeIf(one -> one.slots().isEmpty()
                        && one.balance().isEmpty()
                        && one.nonce().isEmpty()
                        && one.code().isEmpty());
        int weight = writes.values().stream()
                .mapToInt(one -> 1
                        + one.slots().size()
                        + one.code().map(code -> code.length / 256).orElse(0))
                .sum();
        return new OfAccessList(writes, codes, weight);
    }

    /** Reads a change list; fails with RlpException, also if it is another block's. */
    static BlockWrites ofChangeList(byte[] rlp, BlockInfo block, Keys keys) {
        ChangeList list = ChangeList.decode(rlp);
        if (!list.blockHash().equals(block.hash())) {
            throw new RlpException("a change list names another block");
        }
        int weight = list.accounts().values().stream()
                .mapToInt(one -> 1 + one.map(account -> account.slots().size()).orElse(0))
                .sum();
        return new OfChangeList(list, keys, weight);
    }

    /** The keys of leaves in change lists. A leaf is looked for in the list of each block, and hashed once. Secret. */
    final class Keys {
        private static final int MAX_KEYS = 1 << 15;

        private final Recent<Leaf, ChangeList.Key> known = new Recent<>(MAX_KEYS);

        ChangeList.Key of(Leaf leaf) {
            return known.find(leaf).orElseGet(() -> {
                Bytes32 path = leaf.kind() == Leaf.Kind.SLOT
                        ? TrieKind.ofEthereum().slotKey(leaf.slot())
                        : Bytes32.of(leaf.account().secretBytes());
                return known.add(leaf, ChangeList.Key.of(path));
            });
        }
    }

    /** The block's header commits to these. */
    record OfAccessList(Map<Address, AccountWrites> accounts, CodeStore codes, int weight) implements BlockWrites {
        @Override
        public Value after(Leaf leaf, Value before) {
            AccountWrites writes = accounts.get(leaf.account());
            if (writes == null) {
                return before;
            }
            if (leaf.kind() == Leaf.Kind.SLOT) {
                return new Value(writes.slots().getOrDefault(leaf.slot(), before.word()));
            }
            AccountLeaf old = before.account();
            return new Value(new AccountLeaf(
                    writes.nonce().orElse(old.nonce()),
                    writes.balance().orElse(old.balance()),
                    writes.slots().isEmpty() ? old.storageRoot() : UNKNOWN_ROOT,
                    writes.code().map(codes::add).orElse(old.codeHash())));
        }
    }

    /** These are the word of both parties. */
    record OfChangeList(ChangeList list, Keys keys, int weight) implements BlockWrites {
        @Override
        public Value after(Leaf leaf, Value before) {
            Optional<ChangeList.Account> account = list.accounts().get(keys.of(Leaf.account(leaf.account())));
            if (account == null) {
                return before;
            }
            return leaf.kind() == Leaf.Kind.SLOT
                    ? new Value(account.map(one -> one.after(keys.of(leaf), before.word()))
                            .orElse(Bytes32.ZERO))
                    : new Value(account.map(one -> one.after(before.account())).orElse(Value.NO_ACCOUNT));
        }
    }
}
