package org.morphogen.gateway.state;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.Wave;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;
import org.morphogen.snapshot.BlockInfo;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.AccountWrites;

/**
 * Values that were proven at some block, and the access lists (EIP-7928) of the blocks after it. A header commits to its list, so a value
 * stays proven at each block that lists lead to. A list never makes a leaf known that was not looked up. Secret; thread-safe.
 */
final class StateCache {
    /** The parties' usual window, and some blocks that reorgs have replaced. */
    private static final int MAX_BLOCKS = 72;

    private static final int MAX_VALUES_OF_A_BLOCK = 16_384;
    private static final int MAX_ENTRIES = 1 << 18;
    private static final int MAX_PROOFS = 4096;
    /** In place of a storage root that a block has changed: a list has none. */
    private static final Bytes32 UNKNOWN_ROOT = Keccak256.of(new byte[1]);

    private final CodeStore codes;
    private final SequencedMap<Bytes32, Block> blocks = new LinkedHashMap<>();
    private final Recent<Place, Value> proofs = new Recent<>(MAX_PROOFS);
    /** Asking again at that block would tell a party that lies that its guess was right. */
    private final Recent<Place, MorphogenException> failures = new Recent<>(MAX_PROOFS);

    private record Place(BlockInfo block, Leaf leaf) {}

    private static final class Block {
        final BlockInfo info;
        final Recent<Leaf, Value> values = new Recent<>(MAX_VALUES_OF_A_BLOCK);
        Optional<Block> parent = Optional.empty();
        /** What has changed since the parent. */
        Map<Address, AccountWrites> writes = Map.of();

        int writtenEntries;

        Block(BlockInfo info) {
            this.info = info;
        }
    }

    StateCache(CodeStore codes) {
        this.codes = codes;
    }

    /** Returns whether a block was read at or followed. */
    synchronized boolean has(Bytes32 block) {
        return blocks.containsKey(block);
    }

    /** Adds a block at which nothing is known, unless it is there. */
    synchronized void add(BlockInfo info) {
        block(info);
    }

    /** Adds a block with its access list, which the caller has checked. Fails with RlpException if that cannot be read. */
    void follow(BlockHeader header, byte[] accessList) {
        Map<Address, AccountWrites> writes = new HashMap<>();
        AccountWrites.forEach(
                accessList, (address, fields) -> writes.put(Address.of(address), AccountWrites.read(fields)));
        writes.values()
                .removeIf(one -> one.slots().isEmpty()
                        && one.balance().isEmpty()
                        && one.nonce().isEmpty()
                        && one.code().isEmpty());
        int entries = writes.values().stream()
                .mapToInt(one -> 1
                        + one.slots().size()
                        + one.code().map(code -> code.length / 256).orElse(0))
                .sum();
        synchronized (this) {
            Block block = block(header.block());
            block.parent = Optional.ofNullable(blocks.get(header.parentHash()));
            block.writes = writes;
            block.writtenEntries = entries;
        }
    }

    private Block block(BlockInfo info) {
        Block known = blocks.get(info.hash());
        if (known != null && known.info.equals(info)) {
            return known;
        }
        while (blocks.size() >= MAX_BLOCKS || (blocks.size() > 1 && entries() > MAX_ENTRIES)) {
            forget(blocks.pollFirstEntry().getValue());
        }
        Block added = new Block(info);
        blocks.put(info.hash(), added);
        return added;
    }

    private long entries() {
        return blocks.values().stream()
                .mapToLong(block -> block.values.size() + block.writtenEntries)
                .sum();
    }

    /** Hands a block's values on to its children. */
    private void forget(Block old) {
        for (Block child : blocks.values()) {
            if (child.parent.equals(Optional.of(old))) {
                Map<Leaf, Value> own = child.values.entries();
                old.values.entries().forEach((leaf, value) -> child.values.add(leaf, after(child, leaf, value)));
                own.forEach(child.values::add);
                child.parent = Optional.empty();
                child.writes = Map.of();
                child.writtenEntries = 0;
            }
        }
    }

    /** Keeps what a wave has proved. */
    synchronized void add(Wave asked, ProvenWave wave) {
        BlockInfo info = wave.asOf().block();
        Block block = block(info);
        wave.codes().values().forEach(codes::add);
        wave.accounts().forEach((address, account) -> {
            ProvenAccount alone =
                    new ProvenAccount(account.asOf(), account.root(), account.leaf(), account.proof(), List.of());
            proofs.add(new Place(info, Leaf.account(address)), new Value(alone));
            block.values.add(Leaf.account(address), new Value(account.leaf().orElse(Value.NO_ACCOUNT)));
            for (ProvenSlot slot : account.slots()) {
                proofs.add(new Place(info, Leaf.slot(address, slot.slot())), new Value(slot));
                block.values.add(Leaf.slot(address, slot.slot()), new Value(slot.value()));
            }
        });
        for (AccountSlots one : asked.leaves()) {
            MorphogenException failure = wave.failures().get(one.account());
            if (failure != null) {
                Stream.concat(
                                Stream.of(Leaf.account(one.account())),
                                one.slots().stream().map(slot -> Leaf.slot(one.account(), slot)))
                        .filter(leaf -> proof(info, leaf).isEmpty())
                        .forEach(leaf -> failures.add(new Place(info, leaf), failure));
                if (asked.codes().contains(one.account())
                        && find(info, Leaf.code(one.account())).isEmpty()) {
                    failures.add(new Place(info, Leaf.code(one.account())), failure);
                }
            }
        }
    }

    /** Returns a leaf with its proof, if it was looked up at this very block. */
    synchronized Optional<Value> proof(BlockInfo block, Leaf leaf) {
        return proofs.find(new Place(block, leaf));
    }

    /** Returns why a leaf cannot be proved at a block, if that was tried. */
    synchronized Optional<MorphogenException> failure(BlockInfo block, Leaf leaf) {
        return failures.find(new Place(block, leaf));
    }

    /** Returns what a leaf holds after a block, if that is known. */
    synchronized Optional<Value> find(BlockInfo info, Leaf leaf) {
        if (leaf.kind() == Leaf.Kind.CODE) {
            return find(info, Leaf.account(leaf.account()))
                    .flatMap(account -> codes.find(account.account().codeHash()))
                    .map(Value::new);
        }
        return Optional.ofNullable(blocks.get(info.hash()))
                .filter(block -> block.info.equals(info))
                .flatMap(block -> find(block, leaf));
    }

    private Optional<Value> find(Block block, Leaf leaf) {
        return block.values
                .find(leaf)
                .or(() -> block.parent.flatMap(parent -> find(parent, leaf)).map(before -> after(block, leaf, before)));
    }

    private Value after(Block block, Leaf leaf, Value before) {
        AccountWrites writes = block.writes.get(leaf.account());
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

    boolean hasCode(Bytes32 hash) {
        return codes.find(hash).isPresent();
    }
}
