package org.morphogen.coordinator.building.state;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.ZipException;
import org.morphogen.coordinator.building.input.TableInput;
import org.morphogen.coordinator.building.records.Records;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.rlp.RlpException;
import org.morphogen.trie.AccountLeaf;

/**
 * What geth's export holds, estimated from its accounts and its first slots. Nothing is hashed, so this takes a fraction of
 * a build's time.
 *
 * @param leaves accounts and slots
 * @param codes distinct contract codes
 * @param codeSample the smallest code hashes, which are a uniform sample
 */
public record ExportSurvey(long leaves, long codes, List<Bytes32> codeSample) {
    private static final int SAMPLED_CODES = 200;
    private static final int SAMPLED_SLOTS = 1 << 21;

    public ExportSurvey {
        codeSample = List.copyOf(codeSample);
    }

    /** Surveys a file; empty if it is not geth's export. Fails with REQUEST_INVALID if what it reads is damaged. */
    public static Optional<ExportSurvey> of(Path file) throws IOException {
        return of(file, SAMPLED_SLOTS);
    }

    static Optional<ExportSurvey> of(Path file, int sampledSlots) throws IOException {
        try (StateInput in = new StateInput(TableInput.file(file))) {
            return GethExport.isExport(StateInputs.beginning(in.stream()))
                    ? Optional.of(read(new GethExport(in), sampledSlots))
                    : Optional.empty();
        } catch (RlpException | EOFException | ZipException e) {
            throw FailureReason.REQUEST_INVALID
                    .because(file + " is damaged or truncated.")
                    .advising("Export the state again, or copy the file again.")
                    .causedBy(e);
        }
    }

    private static ExportSurvey read(StateSource export, int sampledSlots) throws IOException {
        NavigableMap<Long, Bytes32> smallest = new TreeMap<>();
        Records batch = new Records();
        long accounts = 0;
        long slots = 0;
        long slotsAt = 0;
        while (slots < sampledSlots) {
            batch.clear();
            Optional<StateEntryKind> kind = export.read(batch);
            if (kind.isEmpty() || kind.get() == StateEntryKind.CODE) {
                break;
            }
            if (kind.get() == StateEntryKind.ACCOUNT) {
                accounts += batch.count();
                slotsAt = export.bytesRead();
                sampleCodes(batch, smallest);
            } else {
                slots += batch.count();
            }
        }
        if (slots >= sampledSlots && export.bytesRead() > slotsAt) {
            slots = Math.round((double) slots * (export.bytes() - slotsAt) / (export.bytesRead() - slotsAt));
        }
        // The k smallest of n uniform values span about k/n of their range.
        long codes = smallest.size() < SAMPLED_CODES
                ? smallest.size()
                : Math.min(accounts, Math.round((SAMPLED_CODES - 1) * 0x1p63 / smallest.lastKey()));
        return new ExportSurvey(accounts + slots, codes, List.copyOf(smallest.values()));
    }

    private static void sampleCodes(Records accounts, NavigableMap<Long, Bytes32> smallest) {
        for (int account = 0; account < accounts.count(); account++) {
            // Most accounts are too short to hold a hash.
            if (accounts.contentBytes(account) <= Bytes32.LENGTH) {
                continue;
            }
            Bytes32 hash = AccountLeaf.ofStored(accounts.content(account)).codeHash();
            if (!hash.equals(AccountLeaf.NO_CODE)) {
                smallest.put(ByteBuffer.wrap(hash.bytes()).getLong() >>> 1, hash);
                if (smallest.size() > SAMPLED_CODES) {
                    smallest.pollLastEntry();
                }
            }
        }
    }
}
