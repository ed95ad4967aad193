package org.morphogen.coordinator.building.state;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.coordinator.building.records.RecordWriter;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.trie.BuiltTrie;
import org.morphogen.trie.TrieCounts;
import org.morphogen.trie.TrieId;

/**
 * Takes the batches of a whole state in their order, and writes the pieces of all its tries. The files do not depend on
 * the number of threads. Each storage root that comes out must be the one that the contract's account names, and the state
 * root proves the accounts.
 */
final class StateInputReader implements AutoCloseable {
    private static final byte[] NO_CONTENT = new byte[0];

    private final BuildFiles files;

    private final RecordWriters writers;
    private final RecordWriter accounts;
    private final RecordWriter contracts;
    private final RecordWriter code;
    private final RecordWriter wantedCode;
    private final StateTrie world = new StateTrie();
    private final TrieAssembler stateTrie;
    private final int limit;
    private final Set<Bytes32> codeHashes = new HashSet<>();
    private Optional<Storage> storage = Optional.empty();

    /** The root of the state trie, once it is built. */
    private static final class StateTrie implements TrieAssembler.Tries {
        private Optional<BuiltTrie> built = Optional.empty();

        @Override
        public boolean begins(TrieId trie) {
            return true;
        }

        @Override
        public void built(TrieId trie, BuiltTrie done) {
            built = Optional.of(done);
        }
    }

    /** The storage tries, which can be checked once all accounts are known. */
    private record Storage(RecordFile file, ContractRoots roots, TrieAssembler tries) {}

    StateInputReader(BuildFiles files, RecordWriters writers, int limit) throws IOException {
        this.files = files;
        this.writers = writers;
        this.limit = limit;

        this.accounts = writers.open(files.records(StateTables.ACCOUNTS));
        this.contracts = writers.open(files.contracts());
        this.code = writers.open(files.code());
        this.wantedCode = writers.open(files.codeHashes());
        this.stateTrie = tries(StateTables.ACCOUNT_BRANCHES, StateTables.ACCOUNT_GROUPS, world);
    }

    private TrieAssembler tries(String branches, String groups, TrieAssembler.Tries tries) throws IOException {
        return new TrieAssembler(
                limit, writers.open(files.records(branches)), writers.open(files.records(groups)), tries);
    }

    /** Makes all that was taken survive a crash, and returns what else another reader needs to go on at this place. */
    SavedReading save(StateBatches.Place place) throws IOException {
        Optional<SavedReading.Storage> slots = storage.isPresent()
                ? Optional.of(new SavedReading.Storage(
                        storage.get().tries().save(), storage.get().roots().save()))
                : Optional.empty();
        return new SavedReading(place, writers.finish(), stateTrie.save(), world.built, slots);
    }

    /** Resumes from a saved reader. The writers must have the saved lengths. */
    void restore(SavedReading saved) throws IOException {
        stateTrie.restore(saved.accounts());
        world.built = saved.world();
        codeHashes.addAll(CodeCollector.keys(files.codeHashes()));
        if (saved.storage().isPresent()) {
            storage().tries().restore(saved.storage().get().tries());
            storage().roots().restore(saved.storage().get().roots());
        }
    }

    void take(BuiltBatch built) throws IOException {
        switch (built.batch().kind()) {
            case ACCOUNT -> {
                stateTrie.add(built);
                contracts.addAll(built.contracts(), 0, built.contracts().count());
                accounts.addAll(built.accounts(), 0, built.accounts().count());
                for (Bytes32 hash : built.codes()) {
                    if (codeHashes.add(hash)) {
                        wantedCode.add(hash.bytes(), NO_CONTENT);
                    }
                }
            }
            case SLOT -> storage().tries().add(built);
            case CODE -> {
                Records entries = built.batch().entries();
                for (int entry = 0; entry < entries.count(); entry++) {
                    if (codeHashes.contains(Bytes32.read(entries.keys(), entries.keyAt(entry)))) {
                        code.addAll(entries, entry, entry + 1);
                    }
                }
            }
        }
    }

    /** Returns the storage tries; the first call ends the accounts. */
    private Storage storage() throws IOException {
        if (storage.isEmpty()) {
            stateTrie.finish();
            contracts.finish();
            RecordFile file = new RecordFile(files.contracts());
            ContractRoots roots = new ContractRoots(file);
            storage = Optional.of(
                    new Storage(file, roots, tries(StateTables.SLOT_BRANCHES, StateTables.SLOT_GROUPS, roots)));
        }
        return storage.get();
    }

    StateSummary finish() throws IOException {
        Storage slots = storage();
        TrieCounts slotCounts = slots.tries().finish();
        slots.roots().requireAll();
        BuiltTrie accountTrie = world.built.orElseThrow(() -> FailureReason.REQUEST_INVALID.because(
                "state: has no accounts. Export the state of an execution client that is in sync."));
        writers.finish();

        return new StateSummary(
                accountTrie.root(),
                accountTrie.counts(),
                slotCounts,
                contracts.records(),
                codeHashes.size(),
                slots.roots().strays(),
                Optional.empty());
    }

    @Override
    public void close() throws IOException {
        if (storage.isPresent()) {
            storage.get().file().close();
        }
    }
}
