package org.morphogen.client.internal.state;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.morphogen.client.internal.query.BatchSizes;
import org.morphogen.client.internal.query.PinnedLookups;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;

/** The question for some accounts and some of their slots. Secret; used once, by one thread. */
final class AccountRead implements ProvenRead<ProvenAccount> {
    private final StateVersion asOf;
    private final HeaderCheck headers;
    private final List<AccountSlots> wanted;
    private final TrieRoundTrips rounds;

    AccountRead(PinnedLookups lookups, RoundTripPause pause, HeaderCheck headers, List<AccountSlots> accounts) {
        this.asOf = lookups.asOf();
        this.headers = headers;
        this.wanted = List.copyOf(accounts);
        List<TrieRoundTrips.Leaf> slots = wanted.stream()
                .flatMap(one -> one.slots().stream()
                        .map(slot -> TrieRoundTrips.Leaf.ofSlot(one.account(), Optional.empty(), slot)))
                .toList();
        this.rounds = new TrieRoundTrips(
                lookups,
                pause,
                wanted.stream()
                        .map(one -> TrieRoundTrips.Leaf.ofAccount(asOf.block().stateRoot(), one.account()))
                        .toList(),
                BatchSizes.sizeFor(wanted.size()),
                slots,
                BatchSizes.sizeFor(slots.size()));
    }

    @Override
    public Optional<List<ProvenAccount>> ask() throws InterruptedException {
        CompletableFuture<Optional<Bytes32>> header = headers.begin(asOf.block());
        FoundPieces found = rounds.ask(() -> {}, () -> {});
        headers.finish(header, asOf.block());
        if (!found.areIntact()) {
            return Optional.empty();
        }
        LeafProofs proofs = new LeafProofs(asOf, headers.root(), found);
        try {
            return Optional.of(wanted.stream().map(one -> proven(one, proofs)).toList());
        } catch (MorphogenException | RlpException e) {
            return Optional.empty();
        }
    }

    @Override
    public long answeredAt() {
        return rounds.answeredAt();
    }

    private static ProvenAccount proven(AccountSlots one, LeafProofs proofs) {
        ProvenAccount account = proofs.account(one.account());
        return LeafProofs.with(
                account,
                one.slots().stream()
                        .map(slot -> proofs.slot(one.account(), account.storageRoot(), slot))
                        .toList());
    }
}
