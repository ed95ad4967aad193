package org.morphogen.client.internal.state;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.morphogen.client.internal.query.PinnedLookups;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.client.proof.ProvenWave;
import org.morphogen.client.proof.UnfinishedCodes;
import org.morphogen.client.proof.Wave;
import org.morphogen.client.proof.WaveOptions;
import org.morphogen.client.proof.WaveShape;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.proof.ProofVerifier;

/** The round trips of one wave. What they send, and when, depends on its shape alone. Secret; used once, by one thread. */
final class WaveRead {
    /** Decoding the large folds of cover traffic gets as much time as the proofs of this many leaves. */
    private static final int COVER_DECODING_LEAVES = 16;

    private final PinnedLookups lookups;
    private final StateVersion asOf;
    private final Wave wave;
    private final HeaderCheck headers;
    private final StateReaderSettings settings;
    private final Map<Address, ProvenAccount> accounts = new HashMap<>();
    private final Map<Bytes32, byte[]> codes = new HashMap<>();
    private final Map<Address, MorphogenException> failures = new HashMap<>();
    /** Made in any case, since that takes time. */
    private final MorphogenException invalid = ProofVerifier.invalid();

    private Optional<UnfinishedCodes> unfinished;

    WaveRead(PinnedLookups lookups, Wave wave, HeaderCheck headers, StateReaderSettings settings) {
        this.lookups = lookups;
        this.asOf = lookups.asOf();
        this.wave = wave;
        this.headers = headers;
        this.settings = settings;
        this.unfinished = wave.unfinished();
        if (wave.known().values().stream().anyMatch(one -> !one.asOf().block().equals(asOf.block()))) {
            throw FailureReason.REQUEST_INVALID.because("known: has an account that was proven at another block.");
        }
    }

    ProvenWave ask(WaveOptions options) throws InterruptedException {
        RoundTripPause base = new RoundTripPause(settings.roundPause());
        WaveShape shape = wave.shape();
        RoundTripPause pause = base.forLeaves(shape.accounts() + shape.slots());
        TrieRoundTrips rounds = new TrieRoundTrips(
                options.isCover() ? lookups.forCover() : lookups,
                pause,
                accountLeaves(),
                shape.accounts(),
                slotLeaves(),
                shape.slots());
        CompletableFuture<Optional<Bytes32>> header = headers.begin(asOf.block());
        FoundPieces found =
                rounds.ask(() -> base.beforeWave(shape.slots()).await(wave.begin()), options.onBranchKeysSent());
        headers.finish(header, asOf.block());
        LeafProofs proofs = new LeafProofs(asOf, headers.root(), found);
        wave.leaves().forEach(one -> prove(one, proofs, found));
        RoundTripPause afterGroups =
                base.forLeaves(shape.accounts() + shape.slots() + (options.isCover() ? COVER_DECODING_LEAVES : 0));
        if (shape.codes() == 0) {
            return after(afterGroups, rounds.answeredAt(), found.areIntact());
        }
        int pageCount = settings.codePages(lookups.maxCodeBytes());
        CodePages pages = new CodePages(lookups, new PagePool(lackingCodes(), shape.codes(), pageCount, unfinished));
        afterGroups.await(rounds.answeredAt());
        boolean arePagesIntact = pages.ask();
        take(pages.join(), StateReader.tooLong(pageCount));
        return after(base.forLeaves(shape.codes()), pages.answeredAt(), found.areIntact() && arePagesIntact);
    }

    private ProvenWave after(RoundTripPause pause, long answeredAt, boolean intact) throws InterruptedException {
        ProvenWave result = intact
                ? new ProvenWave(asOf, true, accounts, codes, failures, unfinished.orElse(UnfinishedCodes.NONE))
                : new ProvenWave(asOf, false, Map.of(), Map.of(), Map.of());
        pause.await(answeredAt);
        return result;
    }

    private List<TrieRoundTrips.Leaf> accountLeaves() {
        return wave.leaves().stream()
                .filter(one -> !wave.known().containsKey(one.account()))
                .map(one -> TrieRoundTrips.Leaf.ofAccount(asOf.block().stateRoot(), one.account()))
                .toList();
    }

    private List<TrieRoundTrips.Leaf> slotLeaves() {
        return wave.leaves().stream()
                .flatMap(one -> one.slots().stream()
                        .map(slot -> TrieRoundTrips.Leaf.ofSlot(
                                one.account(), known(one.account()).map(ProvenAccount::storageRoot), slot)))
                .toList();
    }

    private Optional<ProvenAccount> known(Address address) {
        return Optional.ofNullable(wave.known().get(address));
    }

    private void prove(AccountSlots wanted, LeafProofs proofs, FoundPieces found) {
        Address address = wanted.account();
        TrieRoundTrips.Leaf leaf = TrieRoundTrips.Leaf.ofAccount(asOf.block().stateRoot(), address);
        known(address)
                .or(() -> attempt(address, () -> proofs.account(address), () -> found.isExcused(leaf)))
                .ifPresent(account -> accounts.put(
                        address, LeafProofs.with(account, slots(wanted, account.storageRoot(), proofs, found))));
    }

    private List<ProvenSlot> slots(AccountSlots wanted, Bytes32 root, LeafProofs proofs, FoundPieces found) {
        Address address = wanted.account();
        return wanted.slots().stream()
                .flatMap(slot -> attempt(
                        address,
                        () -> proofs.slot(address, root, slot),
                        () -> found.isExcused(TrieRoundTrips.Leaf.ofSlot(address, Optional.of(root), slot)))
                        .stream())
                .toList();
    }

    private <T> Optional<T> attempt(Address address, Supplier<T> proof, BooleanSupplier isExcused) {
        try {
            return Optional.of(proof.get());
        } catch (MorphogenException | RlpException e) {
            if (!isExcused.getAsBoolean()) {
                failures.put(address, invalid);
            }
            return Optional.empty();
        }
    }

    private Optional<Bytes32> codeHash(Address address) {
        return Optional.ofNullable(accounts.get(address)).map(ProvenAccount::codeHash);
    }

    private List<Bytes32> lackingCodes() {
        return wave.codes().stream()
                .flatMap(address -> codeHash(address).stream())
                .distinct()
                .filter(hash ->
                        !hash.equals(AccountLeaf.NO_CODE) && !wave.hasCode().test(hash))
                .limit(wave.shape().codes())
                .toList();
    }

    private void take(PagePool.Joined joined, MorphogenException tooLong) {
        codes.putAll(joined.codes());
        unfinished = unfinished.map(earlier -> joined.unfinished());
        joined.invalid().forEach(hash -> fail(hash, invalid));
        joined.tooLong().forEach(hash -> fail(hash, tooLong));
    }

    private void fail(Bytes32 hash, MorphogenException why) {
        wave.codes().stream()
                .filter(address -> codeHash(address).equals(Optional.of(hash)))
                .forEach(address -> failures.putIfAbsent(address, why));
    }
}
