package org.morphogen.coordinator.building.state;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.morphogen.coordinator.building.progress.BuildListener;
import org.morphogen.coordinator.building.progress.BuildListener.Stage;
import org.morphogen.coordinator.building.records.RecordCursor;
import org.morphogen.coordinator.building.records.RecordFile;
import org.morphogen.coordinator.building.records.RecordSorter;
import org.morphogen.coordinator.building.records.RecordWriter;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.coordinator.building.table.RowContent;
import org.morphogen.coordinator.building.workers.BuildWorkers;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Keccak256;

/**
 * Collects the code of all contracts, without duplicates: what the state had itself, then what another export has, then
 * what an execution client supplies. Cuts it into pages, each a record of the table. Not thread-safe.
 */
public final class CodeCollector implements AutoCloseable {
    private static final int HASHES_PER_CALL = 100;

    private final BuildFiles files;
    private final BuildListener listener;
    private final Set<Bytes32> missing = new HashSet<>();
    private final RecordSorter found;
    private final long all;

    /** Returns the code for each hash, in the same order; no bytes for one that is unknown. */
    @FunctionalInterface
    public interface CodeLookup {
        /** Asks for up to {@value #HASHES_PER_CALL} codes. */
        List<byte[]> code(List<Bytes32> hashes);
    }

    /** Begins with the code that the state itself has brought. */
    public CodeCollector(BuildFiles files, BuildListener listener) throws IOException {
        this.files = files;
        this.listener = listener;
        this.found = new RecordSorter(files.folder(), "code", RecordSorter.DEFAULT_BYTES);
        missing.addAll(keys(files.codeHashes()));
        this.all = missing.size();
        List<Bytes32> own = keys(files.code());
        if (ascend(own)) {
            // geth's exports are already sorted, and sorting would write all code again.
            found.addSorted(files.code());
            own.forEach(missing::remove);
        } else {
            forEach(files.code(), record -> add(Bytes32.of(record.key()), record.content()));
        }
    }

    /** Returns the keys of a file whose records stand under hashes of code. */
    static List<Bytes32> keys(Path file) throws IOException {
        List<Bytes32> keys = new ArrayList<>();
        try (RecordFile records = new RecordFile(file)) {
            Records read = new Records();
            for (int block = 0; block < records.blocks(); block++) {
                records.readKeys(block, read);
                for (int i = 0; i < read.count(); i++) {
                    keys.add(Bytes32.of(read.key(i)));
                }
            }
        }
        return keys;
    }

    private static boolean ascend(List<Bytes32> keys) {
        for (int i = 1; i < keys.size(); i++) {
            if (Arrays.compareUnsigned(keys.get(i - 1).bytes(), keys.get(i).bytes()) >= 0) {
                return false;
            }
        }
        return true;
    }

    private interface RecordAction {
        void accept(RecordCursor record) throws IOException;
    }

    private static void forEach(Path file, RecordAction action) throws IOException {
        try (RecordFile records = new RecordFile(file)) {
            for (RecordCursor record = new RecordCursor(records); record.advance(); ) {
                action.accept(record);
            }
        }
    }

    private void add(Bytes32 hash, byte[] code) throws IOException {
        if (missing.remove(hash)) {
            found.add(hash.bytes(), code);
            listener.progress(StateTables.CODE, Stage.READING, all - missing.size(), all);
        }
    }

    /** Takes code from an export; its accounts and slots, if it has any, are passed over. */
    public void addFrom(StateSource source, BuildWorkers workers) throws IOException {
        StateBatches batches = new StateBatches(source);
        workers.inOrder(
                batches::next,
                batch -> batch.kind() == StateEntryKind.CODE
                        ? BatchBuilder.build(batch, 0, false)
                        : new BuiltBatch(batch),
                built -> {
                    if (built.batch().kind() == StateEntryKind.CODE) {
                        Records entries = built.batch().entries();
                        for (int entry = 0; entry < entries.count(); entry++) {
                            add(Bytes32.of(entries.key(entry)), entries.content(entry));
                        }
                    }
                });
    }

    /** Asks an execution client for all code that is still missing. */
    public void addFrom(CodeLookup node) throws IOException {
        List<Bytes32> hashes = missing.stream()
                .sorted(Comparator.comparing(Bytes32::bytes, Arrays::compareUnsigned))
                .toList();
        for (int from = 0; from < hashes.size(); from += HASHES_PER_CALL) {
            List<Bytes32> asked = hashes.subList(from, Math.min(from + HASHES_PER_CALL, hashes.size()));
            List<byte[]> codes = node.code(asked);
            for (int i = 0; i < asked.size(); i++) {
                if (Keccak256.of(codes.get(i)).equals(asked.get(i))) {
                    add(asked.get(i), codes.get(i));
                }
            }
        }
    }

    /** Writes the records of the table. Fails with SETTINGS_INVALID if code is missing. */
    public void finish() throws IOException {
        if (!missing.isEmpty()) {
            throw FailureReason.SETTINGS_INVALID
                    .because("code: no code found for " + missing.size() + " hashes, including "
                            + missing.iterator().next()
                            + ". Rerun the command with --code or --ethereum-node to supply it from a file or an"
                            + " execution client; progress is kept.")
                    .with("missing", Long.toString(missing.size()));
        }
        try (RecordWriter pages = new RecordWriter(files.records(StateTables.CODE))) {
            found.writeTo((hash, code) -> writePages(hash, code, pages));
            pages.finish();
        }
    }

    private static void writePages(byte[] hash, byte[] code, RecordWriter pages) throws IOException {
        byte[] key = Arrays.copyOf(hash, hash.length + 1);
        int pageBytes = StateTables.CODE_PAGES.capacityBytes();
        for (int page = 0; page * pageBytes < code.length; page++) {
            key[hash.length] = (byte) page;
            int end = Math.min(code.length, (page + 1) * pageBytes);
            byte[] part = Arrays.copyOfRange(code, page * pageBytes, end);
            pages.add(key, RowContent.ofValue(StateTables.CODE_PAGES, part));
        }
    }

    public long missing() {
        return missing.size();
    }

    /** Removes the files that are no longer needed. */
    @Override
    public void close() throws IOException {
        found.close();
    }
}
