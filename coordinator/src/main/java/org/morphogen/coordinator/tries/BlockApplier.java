package org.morphogen.coordinator.tries;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.coordinator.feed.account.AccountAddress;
import org.morphogen.coordinator.feed.account.SlotChange;
import org.morphogen.coordinator.feed.block.BlockChanges;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.Rlp;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.ChangedTrie;
import org.morphogen.trie.LeafChange;
import org.morphogen.trie.PieceChange;
import org.morphogen.trie.PieceKey;
import org.morphogen.trie.PieceReader;
import org.morphogen.trie.TrieChange;
import org.morphogen.trie.TrieEditor;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;
import org.morphogen.trie.TrieShape;

/**
 * Applies a block to the state: first to the storage tries of all contracts, whose roots are part of the accounts, then to
 * the world trie. What a feed does not tell, such as the balance before a withdrawal, comes from the accounts' leaves
 * before the block. Used for one block; not thread-safe.
 */
public final class BlockApplier {
    /** Most bytes of pieces that are read into the heap to remove the storage of one deleted account. */
    private static final int MAX_REMOVED_BYTES = 64 << 20;

    private final TrieKind kind = TrieKind.ofEthereum();
    private final TrieEditor tries;
    private final SortedMap<AccountAddress, AccountEdit> edits = new TreeMap<>();
    private final Map<TrieId, ChangedTrie> changed = new HashMap<>();
    private final Set<Bytes32> codes = new HashSet<>();

    /**
     * Creates an editor.
     *
     * @param accounts the shape of the world trie
     * @param slots the shape of all storage tries
     * @param pieces reads pieces as they are before the block
     */
    public BlockApplier(TrieShape accounts, TrieShape slots, PieceReader pieces) {
        this.tries = new TrieEditor(kind, accounts, slots, pieces);
    }

    /**
     * Returns the state after a block; empty if accounts with so much storage are gone that no delta can hold the change.
     *
     * @param rootBefore the state root before the block
     */
    public Optional<ChangedState> apply(BlockChanges block, Bytes32 rootBefore) {
        block.accounts().forEach(change -> edit(change.address()).set(change));
        block.updates().forEach(update -> edit(update.address()).update(update));
        block.credits().forEach(credit -> edit(credit.address()).credit(credit.wei()));
        block.slots().forEach(slot -> edit(slot.address()).add(leaf(slot)));
        Map<Bytes32, AccountLeaf> before = leaves(rootBefore);
        if (!removeStorage(before)) {
            return Optional.empty();
        }
        changeStorage(before);
        List<LeafChange> accounts = new ArrayList<>();
        for (AccountEdit edit : edits.values()) {
            Optional<AccountLeaf> old = Optional.ofNullable(before.get(edit.key()));
            Optional<AccountLeaf> now = edit.after(old, storageRoot(edit, old));
            accounts.add(new LeafChange(edit.key(), now.map(AccountLeaf::stored)));
            now.map(AccountLeaf::codeHash)
                    .filter(code -> !code.equals(old.map(AccountLeaf::codeHash).orElse(AccountLeaf.NO_CODE)))
                    .filter(code -> !code.equals(AccountLeaf.NO_CODE))
                    .ifPresent(codes::add);
        }
        ChangedTrie world = tries.change(List.of(new TrieChange(TrieId.WORLD, rootBefore, accounts)))
                .getFirst();
        Map<PieceKey, PieceChange> pieces = new HashMap<>(world.pieces());
        changed.values().forEach(trie -> pieces.putAll(trie.pieces()));
        return Optional.of(new ChangedState(world.root(), pieces, codes));
    }

    private AccountEdit edit(AccountAddress address) {
        return edits.computeIfAbsent(address, _ -> new AccountEdit(kind.accountKey(address.bytes())));
    }

    private LeafChange leaf(SlotChange slot) {
        return new LeafChange(kind.slotKey(slot.slot()), slot.after().map(word -> Rlp.number(word.bytes())));
    }

    /** Returns the accounts' leaves before the block, and reads the pieces of storage tries in the same rounds. */
    private Map<Bytes32, AccountLeaf> leaves(Bytes32 rootBefore) {
        List<Bytes32> accounts = edits.values().stream().map(AccountEdit::key).toList();
        Map<TrieId, List<Bytes32>> expected = new HashMap<>();
        expected.put(TrieId.WORLD, accounts);
        for (AccountEdit edit : edits.values()) {
            if (!edit.slots().isEmpty() && !edit.losesStorage()) {
                expected.put(
                        edit.storage(),
                        edit.slots().stream().map(LeafChange::key).toList());
            }
        }
        tries.expect(expected);
        Map<Bytes32, AccountLeaf> leaves = new HashMap<>();
        tries.leaves(TrieId.WORLD, rootBefore, accounts)
                .forEach((key, value) -> leaves.put(key, AccountLeaf.ofStored(value)));
        return leaves;
    }

    /** Empties the storage tries of accounts that were deleted; returns false if their pieces are too many for a delta. */
    private boolean removeStorage(Map<Bytes32, AccountLeaf> before) {
        for (AccountEdit edit : edits.values()) {
            AccountLeaf old = before.get(edit.key());
            if (edit.losesStorage() && old != null && !old.storageRoot().equals(AccountLeaf.EMPTY_ROOT)) {
                Optional<ChangedTrie> removed = tries.remove(edit.storage(), old.storageRoot(), MAX_REMOVED_BYTES);
                if (removed.isEmpty()) {
                    return false;
                }
                changed.put(edit.storage(), removed.get());
            }
        }
        return true;
    }

    private void changeStorage(Map<Bytes32, AccountLeaf> before) {
        List<TrieChange> changes = new ArrayList<>();
        for (AccountEdit edit : edits.values()) {
            Optional<AccountLeaf> old = Optional.ofNullable(before.get(edit.key()));
            Bytes32 root = storageRoot(edit, old);
            if (!edit.slots().isEmpty() && edit.after(old, root).isPresent()) {
                changes.add(new TrieChange(edit.storage(), root, edit.slots()));
            }
        }
        tries.change(changes).forEach(trie -> changed.merge(trie.trie(), trie, ChangedTrie::then));
    }

    /** Returns the root of an account's storage as far as the block is applied to it. */
    private Bytes32 storageRoot(AccountEdit edit, Optional<AccountLeaf> before) {
        ChangedTrie now = changed.get(edit.storage());
        return now != null ? now.root() : before.map(AccountLeaf::storageRoot).orElse(AccountLeaf.EMPTY_ROOT);
    }
}
