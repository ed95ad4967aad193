package org.morphogen.client.internal.plain;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.morphogen.client.internal.plain.PlainPieces.Leaf;
import org.morphogen.client.internal.state.CodeTable;
import org.morphogen.client.internal.state.HeaderCheck;
import org.morphogen.client.internal.state.LeafProofs;
import org.morphogen.client.internal.state.TrieTableNames;
import org.morphogen.client.lookup.AccountSlots;
import org.morphogen.client.lookup.Address;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.client.proof.PlainReader;
import org.morphogen.client.proof.ProvenAccount;
import org.morphogen.client.proof.ProvenSlot;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.AccountLeaf;
import org.morphogen.trie.TrieId;
import org.morphogen.trie.TrieKind;

/** Reads accounts, then their slots, and codes, at one epoch. Used by one thread. */
final class PlainStateReader implements PlainReader {
    private static final int MAX_ACCOUNTS = 10_000;
    private static final int MAX_SLOTS = 100_000;
    private static final int MAX_CODES = 10_000;

    private final StateVersion asOf;
    private final Sources sources;
    private final PlainTables tables;
    private final HeaderCheck headers;
    private final int codePages;
    private final PlainPieces accountPieces;
    private final PlainPieces slotPieces;
    private final Map<Address, ProvenAccount> accounts = new HashMap<>();
    private boolean isRootChecked;

    private record Slot(Address account, Bytes32 number) {}

    PlainStateReader(StateVersion asOf, Sources sources, PlainTables tables, HeaderCheck headers, int codePages) {
        this.asOf = asOf;
        this.sources = sources;
        this.tables = tables;
        this.headers = headers;
        this.codePages = codePages;
        TrieTableNames names = TrieTableNames.of(tables.manifest());
        this.accountPieces = new PlainPieces(names.accounts(), tables);
        this.slotPieces = new PlainPieces(names.slots(), tables);
    }

    @Override
    public List<ProvenAccount> accounts(List<AccountSlots> wanted) {
        requireAtMost("accounts", wanted.size(), MAX_ACCOUNTS);
        requireAtMost(
                "slots", wanted.stream().mapToLong(one -> one.slots().size()).sum(), MAX_SLOTS);
        try {
            proveAccounts(wanted);
            Map<Slot, ProvenSlot> slots = proveSlots(wanted);
            return wanted.stream().map(one -> withSlots(one, slots)).toList();
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    @Override
    public Map<Bytes32, byte[]> codes(List<Bytes32> hashes) {
        requireAtMost("hashes", hashes.size(), MAX_CODES);
        Map<Bytes32, byte[]> codes = new LinkedHashMap<>();
        if (hashes.contains(AccountLeaf.NO_CODE)) {
            codes.put(AccountLeaf.NO_CODE, new byte[0]);
        }
        try {
            sources.untilComplete(attempt -> fetchCodes(attempt, hashes, codes));
            return codes;
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private void proveAccounts(List<AccountSlots> wanted) throws InterruptedException {
        Bytes32 root = asOf.block().stateRoot();
        CompletableFuture<Optional<Bytes32>> header =
                isRootChecked ? CompletableFuture.completedFuture(Optional.of(root)) : headers.begin(asOf.block());
        LeafProofs proofs = new LeafProofs(asOf, headers.root(), accountPieces);
        List<Leaf> leaves = wanted.stream()
                .map(AccountSlots::account)
                .distinct()
                .filter(address -> !accounts.containsKey(address))
                .map(address -> new Leaf(
                        TrieId.WORLD, root, key(address), () -> accounts.put(address, proofs.account(address))))
                .toList();
        accountPieces.prove(leaves, sources);
        headers.finish(header, asOf.block());
        isRootChecked = true;
    }

    private Map<Slot, ProvenSlot> proveSlots(List<AccountSlots> wanted) throws InterruptedException {
        LeafProofs proofs = new LeafProofs(asOf, headers.root(), slotPieces);
        Map<Slot, ProvenSlot> slots = new HashMap<>();
        List<Leaf> leaves = new ArrayList<>();
        for (AccountSlots one : wanted) {
            Address address = one.account();
            TrieId trie = TrieId.storageOf(key(address));
            Bytes32 root = account(one).storageRoot();
            for (Bytes32 slot : one.slots()) {
                Runnable prove = () -> slots.put(new Slot(address, slot), proofs.slot(address, root, slot));
                leaves.add(new Leaf(trie, root, TrieKind.ofEthereum().slotKey(slot), prove));
            }
        }
        slotPieces.prove(leaves, sources);
        return slots;
    }

    private ProvenAccount withSlots(AccountSlots one, Map<Slot, ProvenSlot> slots) {
        return LeafProofs.with(
                account(one),
                one.slots().stream()
                        .map(slot -> requireNonNull(slots.get(new Slot(one.account(), slot))))
                        .toList());
    }

    private ProvenAccount account(AccountSlots one) {
        return requireNonNull(accounts.get(one.account()));
    }

    /** Asks for all pages that the longest code has: one that does not exist costs ten bytes, and no second round trip. */
    private void fetchCodes(Attempt attempt, List<Bytes32> hashes, Map<Bytes32, byte[]> codes)
            throws InterruptedException {
        List<Bytes32> lacking = hashes.stream()
                .distinct()
                .filter(hash -> !codes.containsKey(hash))
                .toList();
        Map<ByteString, List<byte[]>> found = tables.fetch(
                attempt,
                CodeTable.NAME,
                lacking.stream().flatMap(hash -> pageKeys(hash).stream()).toList());
        for (Bytes32 hash : lacking) {
            List<ByteString> keys = pageKeys(hash);
            CodeTable.join(
                            hash,
                            keys.stream()
                                    .map(key -> found.getOrDefault(key, List.of()))
                                    .toList())
                    .ifPresentOrElse(
                            code -> codes.put(hash, code),
                            () -> attempt.refuse(
                                    keys.getFirst(),
                                    "the code with a hash; check that an account has it, and that it is within maxCodeBytes"));
        }
    }

    private List<ByteString> pageKeys(Bytes32 hash) {
        return IntStream.range(0, codePages)
                .mapToObj(page -> ByteString.copyFrom(CodeTable.key(hash, page)))
                .toList();
    }

    private static Bytes32 key(Address address) {
        return Bytes32.of(address.secretBytes());
    }

    private static void requireAtMost(String what, long count, int limit) {
        if (count > limit) {
            throw FailureReason.REQUEST_TOO_LARGE
                    .because(what + ": " + count + " in one plain read; at most " + limit + " are allowed.")
                    .with("limit", Integer.toString(limit));
        }
    }

    private static MorphogenException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return FailureReason.UNAVAILABLE
                .because("The plain read was interrupted.")
                .causedBy(e);
    }
}
