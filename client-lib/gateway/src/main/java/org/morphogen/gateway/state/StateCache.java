package org.morphogen.gateway.state;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.Wave;
import org.morphogen.failure.MorphogenException;
import org.morphogen.gateway.cache.Recent;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/**
 * Values that were proven at some block, and the lists of the blocks after it, which carry each value on. Secret; thread-safe.
 */
final class StateCache {
    /** The parties' usual window, and some blocks that reorgs have replaced. */
    private static final int MAX_BLOCKS = 136;

    private static final int MAX_VALUES_OF_A_BLOCK = 16_384;
    private static final int MAX_ENTRIES = 1 << 18;
    private static final int MAX_PROOFS = 4096;
    private final CodeStore codes;
    private final CodeStore publicCodes;
    private final Set<Address> listed;
    private final boolean weighsValues;
    private final SequencedMap<Bytes32, Block> blocks = new LinkedHashMap<>();
    private final Recent<Place, Value> proofs = new Recent<>(MAX_PROOFS);
    /** Asking again at that block would tell a party that lies that its guess was right. */
    private final Recent<Place, MorphogenException> failures = new Recent<>(MAX_PROOFS);

    private record Place(BlockInfo block, Leaf leaf) {}

    /** A block's parent, and what has changed since. */
    private record Link(Block parent, BlockWrites writes) {}

    private static final class Block {
        final BlockInfo info;
        final Recent<Leaf, Value> values = new Recent<>(MAX_VALUES_OF_A_BLOCK);
        Optional<Link> link = Optional.empty();
        /** They lie apart from the values, so that no private use evicts them or adds to them. */
        Optional<PublicLeaves> publicLeaves = Optional.empty();
        /** Whether a change list has carried some of its values to it. */
        boolean restsOnChangeList;

        Block(BlockInfo info) {
            this.info = info;
        }
    }

    /**
     * @param weighsValues false under cover traffic, whose ticks bound the values. A party can see which blocks were forgotten, by
     *     the lists that are fetched when it rolls its view back
     */
    StateCache(CodeStore codes, CodeStore publicCodes, Set<Address> listed, boolean weighsValues) {
        this.weighsValues = weighsValues;
        this.listed = listed;
        this.publicCodes = publicCodes;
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

    /** Adds a block with what its list says, which the caller has checked. */
    synchronized void follow(BlockHeader header, BlockWrites writes) {
        Block block = block(header.block());
        block.link = Optional.ofNullable(blocks.get(header.parentHash())).map(parent -> new Link(parent, writes));
        block.restsOnChangeList = writes instanceof BlockWrites.OfChangeList
                || block.link.filter(link -> link.parent().restsOnChangeList).isPresent();
        carryPublicLeaves(block);
    }

    /** Returns whether a list has carried values to a block. */
    synchronized boolean isCarriedTo(BlockInfo info) {
        return known(info).flatMap(block -> block.link).isPresent();
    }

    /** Returns what the warm-ups of the public contracts have read, if that is known at a block. */
    synchronized Optional<PublicLeaves> publicLeaves(BlockInfo info) {
        return known(info).flatMap(block -> block.publicLeaves);
    }

    /** Keeps what the warm-ups have read at a block, and carries it to those that were followed meanwhile. */
    synchronized void setPublicLeaves(BlockInfo info, PublicLeaves leaves) {
        Block block = block(info);
        block.publicLeaves = Optional.of(leaves);
        carryToChildren(block);
    }

    private void carryToChildren(Block parent) {
        blocks.values().stream()
                .filter(child -> child.publicLeaves.isEmpty()
                        && child.link
                                .filter(link -> link.parent().equals(parent))
                                .isPresent())
                .forEach(child -> {
                    carryPublicLeaves(child);
                    carryToChildren(child);
                });
    }

    private static void carryPublicLeaves(Block block) {
        block.publicLeaves = block.publicLeaves.or(() -> block.link.flatMap(
                link -> link.parent().publicLeaves.map(leaves -> leaves.with(link.writes()::after))));
    }

    CodeStore publicCodes() {
        return publicCodes;
    }

    /** Returns whether what is known at a block may rest on the parties' change lists. */
    synchronized boolean restsOnChangeList(BlockInfo info) {
        return known(info).filter(block -> block.restsOnChangeList).isPresent();
    }

    /** Forgets all values, but for those with proofs. */
    synchronized void clear() {
        blocks.clear();
    }

    private Optional<Block> known(BlockInfo info) {
        return Optional.ofNullable(blocks.get(info.hash())).filter(block -> block.info.equals(info));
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
                .mapToLong(block -> (weighsValues ? block.values.size() : 0)
                        + block.link.map(link -> link.writes().weight()).orElse(0))
                .sum();
    }

    /** Hands a block's values on to its children. */
    private void forget(Block old) {
        for (Block child : blocks.values()) {
            child.link.filter(link -> link.parent().equals(old)).ifPresent(link -> {
                Map<Leaf, Value> own = child.values.entries();
                old.values
                        .entries()
                        .forEach((leaf, value) ->
                                child.values.add(leaf, link.writes().after(leaf, value)));
                own.forEach(child.values::add);
                child.link = Optional.empty();
            });
        }
    }

    /** Keeps what a wave has proved, but for the leaves that were only spot-checked. */
    synchronized void add(Wave asked, ProvenWave wave, Set<Leaf> spotChecked) {
        BlockInfo info = wave.asOf().block();
        Block block = block(info);
        wave.codes().values().forEach(codes::add);
        Value.provenBy(asked, wave).forEach((leaf, proof) -> {
            if (!spotChecked.contains(leaf)) {
                proofs.add(new Place(info, leaf), proof);
                block.values.add(leaf, proof.withoutProof());
            }
        });
        for (AccountSlots one : asked.leaves()) {
            MorphogenException failure = wave.failures().get(one.account());
            if (failure != null) {
                Stream.concat(
                                Stream.of(Leaf.account(one.account())),
                                one.slots().stream().map(slot -> Leaf.slot(one.account(), slot)))
                        .filter(leaf ->
                                !spotChecked.contains(leaf) && proof(info, leaf).isEmpty())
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
                    .flatMap(account -> code(leaf.account(), account.account().codeHash()))
                    .map(Value::new);
        }
        return listedAccount(info, leaf).or(() -> known(info).flatMap(block -> find(block, leaf)));
    }

    /** Returns a leaf if it is a public contract's own account. All else that warm-ups have read serves only calls into them. */
    synchronized Optional<Value> listedAccount(BlockInfo info, Leaf leaf) {
        return publicLeaves(info)
                .filter(_ -> leaf.kind() == Leaf.Kind.ACCOUNT)
                .flatMap(leaves -> leaves.warmUpOf(leaf.account()))
                .map(PublicLeaves.WarmUp::account);
    }

    private static Optional<Value> find(Block block, Leaf leaf) {
        return block.values
                .find(leaf)
                .or(() -> block.link.flatMap(link ->
                        find(link.parent(), leaf).map(before -> link.writes().after(leaf, before))));
    }

    /** Other code that a warm-up has read spares no lookup: a listed contract could test guessed addresses by it. */
    private Optional<byte[]> code(Address account, Bytes32 hash) {
        return (listed.contains(account) ? publicCodes.find(hash) : Optional.<byte[]>empty())
                .or(() -> codes.find(hash));
    }

    boolean hasCode(Bytes32 hash) {
        return codes.find(hash).isPresent();
    }
}
