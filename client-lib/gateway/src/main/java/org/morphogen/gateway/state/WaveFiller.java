package org.morphogen.gateway.state;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.client.proof.ProofRoot;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.Wave;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.BlockInfo;

/** Builds one wave from accounts, slots and code, in the order offered, until it is full. Holds private data. */
final class WaveFiller {
    private final WaveShape shape;
    private final BlockInfo block;
    private final StateCache cache;
    private final Predicate<Leaf> excluded;
    private final Map<Address, Set<Bytes32>> slots = new LinkedHashMap<>();
    private final Map<Address, ProvenAccount> known = new HashMap<>();
    private final Set<Address> codes = new LinkedHashSet<>();
    private final Set<Leaf> awaitingRoot = new HashSet<>();
    private final long begin = System.nanoTime();
    /** If present, a public contract's storage root counts as known only if its account is among these. */
    private Optional<Set<Leaf>> usableRoots = Optional.empty();

    private int slotCount;

    WaveFiller(WaveShape shape, BlockInfo block, StateCache cache, Predicate<Leaf> excluded) {
        this.shape = shape;
        this.block = block;
        this.cache = cache;
        this.excluded = excluded;
    }

    /**
     * If some public contracts' storage roots could not be read, uses only those that the burst has {@code lookedUp}
     * since, so that dust singles out no contract. Earlier waves may have proven just the dusted ones.
     */
    void useAllListedRootsOrNone(Set<Leaf> lookedUp) {
        boolean hasAll = cache.publicLeaves(block)
                .filter(all -> all.withoutRoot().isEmpty())
                .isPresent();
        usableRoots = hasAll ? Optional.empty() : Optional.of(lookedUp);
    }

    BlockInfo block() {
        return block;
    }

    /**
     * Adds a lookup for each uncached account, slot or bytecode in {@code leaves}, while the wave has room. A slot or
     * code that finds a place although the accounts' places are taken shows that its account is cached. So after some
     * refusals, only public contracts are tried.
     */
    void offer(List<Leaf> leaves, boolean withProofs) {
        int maxAwaiting = awaitingRoot.size() + Misses.MAX_COUNTED;
        int refusals = 0;
        for (Leaf wanted : leaves) {
            // If this wave has no room for bytecode, fetch the account instead: its code hash shows whether the code is
            // cached.
            Leaf leaf = wanted.kind() == Leaf.Kind.CODE && shape.codes() == 0 ? Leaf.account(wanted.account()) : wanted;
            boolean fits = switch (leaf.kind()) {
                case ACCOUNT -> hasRoomForAccount();
                case SLOT -> hasRoomForSlotOf(leaf.account());
                case CODE -> true;
            };
            boolean mayTry = fits && (refusals < Misses.MAX_COUNTED || isOfPublicContract(leaf));
            if (!mayTry || excluded.test(leaf) || !isMissing(leaf, withProofs)) {
                continue;
            }
            if (leaf.kind() == Leaf.Kind.SLOT && shape.slots() == 0) {
                reserveRoot(leaf, maxAwaiting);
            } else if (tryReserveAccount(leaf)) {
                add(leaf);
            } else {
                refusals++;
            }
        }
    }

    private boolean hasRoomForAccount() {
        return slots.size() - known.size() < shape.accounts();
    }

    /** In a wave without slots, a slot needs a place for its account alone. */
    private boolean hasRoomForSlotOf(Address account) {
        return shape.slots() > 0 ? slotCount < shape.slots() : hasRoomForAccount() || slots.containsKey(account);
    }

    /** Looks up a slot's account if its storage root is unknown, so that the next wave can take the slot. */
    private void reserveRoot(Leaf slot, int maxAwaiting) {
        boolean isReserved =
                cachedAccountWithRoot(slot.account()).isEmpty() && tryReserveAccount(Leaf.account(slot.account()));
        if (isReserved && awaitingRoot.size() < maxAwaiting) {
            awaitingRoot.add(slot);
        }
    }

    private boolean isOfPublicContract(Leaf leaf) {
        return cache.listedAccount(block, Leaf.account(leaf.account())).isPresent();
    }

    private boolean isMissing(Leaf leaf, boolean withProof) {
        return (withProof ? cache.proof(block, leaf) : cache.find(block, leaf)).isEmpty()
                && cache.failure(block, leaf).isEmpty();
    }

    /**
     * Reserves a lookup of the leaf's account in the wave; returns false if there is no room. A slot or bytecode is
     * verified against its account, so it needs the account lookup unless the account and storage root are cached at
     * this block.
     */
    private boolean tryReserveAccount(Leaf leaf) {
        Address account = leaf.account();
        if (slots.containsKey(account) && (leaf.kind() != Leaf.Kind.ACCOUNT || !known.containsKey(account))) {
            return true;
        }
        Optional<ProvenAccount> cached =
                leaf.kind() == Leaf.Kind.ACCOUNT ? Optional.empty() : cachedAccountWithRoot(account);
        if (cached.isEmpty() && !hasRoomForAccount()) {
            return false;
        }
        cached.ifPresentOrElse(found -> known.put(account, found), () -> known.remove(account));
        slots.putIfAbsent(account, new LinkedHashSet<>());
        return true;
    }

    /**
     * Returns the cached account if its storage root at this block is known. For a preloaded contract, the result has
     * an empty account proof: the storage root alone is enough to verify slots.
     */
    private Optional<ProvenAccount> cachedAccountWithRoot(Address account) {
        Leaf leaf = Leaf.account(account);
        if (usableRoots.isPresent() && !usableRoots.get().contains(leaf) && isOfPublicContract(leaf)) {
            return Optional.empty();
        }
        return cache.proof(block, leaf)
                .map(Value::provenAccount)
                .or(() -> cache.listedAccount(block, leaf)
                        .filter(listed -> usableRoots.isEmpty() && listed.hasRoot())
                        .map(listed -> new ProvenAccount(
                                new StateVersion(Bytes32.ZERO, 0, block),
                                ProofRoot.BOTH_PARTIES,
                                Optional.of(listed.account()),
                                List.of(),
                                List.of())));
    }

    private void add(Leaf leaf) {
        if (leaf.kind() == Leaf.Kind.CODE) {
            codes.add(leaf.account());
        } else if (leaf.kind() == Leaf.Kind.SLOT
                && Objects.requireNonNull(slots.get(leaf.account())).add(leaf.slot())) {
            slotCount++;
        }
    }

    /** Returns the accounts and slots added to this wave so far. */
    Set<Leaf> leaves() {
        Set<Leaf> leaves = new HashSet<>();
        slots.forEach((account, wanted) -> {
            if (!known.containsKey(account)) {
                leaves.add(Leaf.account(account));
            }
            wanted.forEach(slot -> leaves.add(Leaf.slot(account, slot)));
        });
        return leaves;
    }

    /** Returns the slots for whose storage root the wave looks up an account. */
    Set<Leaf> slotsAwaitingRoot() {
        return Set.copyOf(awaitingRoot);
    }

    Wave wave(int replica) {
        List<AccountSlots> leaves = slots.entrySet().stream()
                .map(entry -> new AccountSlots(entry.getKey(), List.copyOf(entry.getValue())))
                .toList();
        return new Wave(shape, leaves, List.copyOf(codes), known, cache::hasCode, replica, begin);
    }
}
