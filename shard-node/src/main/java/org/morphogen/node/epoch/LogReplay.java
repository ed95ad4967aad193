package org.morphogen.node.epoch;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.DeltaPiece;
import org.morphogen.epoch.Epoch;
import org.morphogen.epoch.Overflow;
import org.morphogen.epoch.OverflowChange;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.disk.GenerationFolder;
import org.morphogen.node.disk.StorageFailures;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.node.memory.ChunkMemory;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.protocol.v1.DeltaLogRecord;
import org.morphogen.protocol.v1.OverflowChangeMessage;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.Manifest;

/**
 * Reads the delta log after a restart: restores the newest epochs in memory, and brings chunks that were on disk to the
 * oldest of those. Each chunk reads only its own pieces, so together they read the log once. Thread-safe.
 */
final class LogReplay {
    private final Epoch base;
    private final Manifest manifest;
    private final DeltaLog log;

    /** Reads an open delta log, which the caller closes; {@code base} is the snapshot's epoch. */
    LogReplay(Epoch base, Manifest manifest, DeltaLog log) {
        this.base = base;
        this.manifest = manifest;
        this.log = log;
    }

    /** Returns the epoch at which the log begins, if its overflow must come from elsewhere. */
    Optional<Epoch> lacksOverflow(GenerationFolder folder) {
        Optional<Epoch> beginning = log.tip().isEmpty() ? Optional.of(base) : log.beginning();
        return beginning.filter(
                at -> !at.overflow().equals(Overflow.EMPTY.digest()) && !OverflowFile.isIn(folder.path()));
    }

    /**
     * Reads the newest epochs from the delta log into memory, but none before the newest epoch at which a chunk is on
     * disk. Fails with STORAGE_FAILED.
     */
    EpochTimeline timeline(GenerationFolder folder, EpochSettings settings) {
        List<DeltaLogEntry> deltas = log.chain();
        Epoch beginning = log.beginning().orElse(base);
        if (deltas.isEmpty()
                && log.tip().filter(tip -> !tip.equals(beginning.digest())).isPresent()) {
            throw DeltaLog.damaged("The delta log ends at an epoch that it does not contain");
        }
        List<Epoch> epochs = new ArrayList<>();
        if (deltas.isEmpty() || deltas.getFirst().parentDigest().equals(beginning.digest())) {
            epochs.add(beginning);
        }
        deltas.forEach(delta -> epochs.add(delta.epoch()));
        OverflowReplay overflows = new OverflowReplay(epochs, OverflowFile.read(folder.path()));
        // The deltas that lead to all epochs but the first.
        List<DeltaLogEntry> steps = deltas.subList(deltas.size() - epochs.size() + 1, deltas.size());
        int first = Math.max(firstThatMayFit(steps, settings), overflows.firstKnown());
        long newestCheckpoint = newestCheckpoint(folder);
        while (first < epochs.size() - 1 && epochs.get(first).number() < newestCheckpoint) {
            first++;
        }
        Overflow overflow = overflows.at(first, step -> overflowChange(steps.get(step)));
        EpochTimeline known = new EpochTimeline(KnownEpoch.root(epochs.get(first), overflow), settings);
        for (DeltaLogEntry step : steps.subList(first, steps.size())) {
            known.append(known.head().next(read(step)));
        }
        return known;
    }

    /** Returns the index of the oldest delta that the window may have room for; older ones would be read in vain. */
    private static int firstThatMayFit(List<DeltaLogEntry> steps, EpochSettings settings) {
        int first = steps.size();
        long room = settings.memory().windowBytes();
        while (first > 0 && steps.size() - first + 1 < settings.windowEpochs()) {
            room -= steps.get(first - 1).step().entryBytes();
            if (room < 0) {
                break;
            }
            first--;
        }
        return first;
    }

    private Delta read(DeltaLogEntry entry) {
        Path path = entry.file().path();
        try {
            DeltaLogRecord record = DeltaLogFile.read(path, entry.step().at())
                    .map(DeltaLogFile.Found::parse)
                    .filter(DeltaLogRecord::hasDelta)
                    .orElseThrow(() -> DeltaLog.damaged(path, entry.step().at()));
            return DeltaCodec.read(record.getDelta(), manifest);
        } catch (IllegalArgumentException e) {
            throw FailureReason.STORAGE_FAILED
                    .because(path + " is damaged: " + e.getMessage() + ".")
                    .causedBy(e);
        } catch (IOException e) {
            throw StorageFailures.failed("read", path, e);
        }
    }

    private static OverflowChange overflowChange(DeltaLogEntry entry) {
        Path path = entry.file().path();
        FileRange change = entry.step().overflow();
        try (FileChannel file = FileChannel.open(path)) {
            return DeltaCodec.read(OverflowChangeMessage.parseFrom(
                    change.read(file).orElseThrow(() -> DeltaLog.damaged(path, change.at()))));
        } catch (IOException e) {
            throw StorageFailures.failed("read", path, e);
        }
    }

    /**
     * Returns the newest epoch at which a chunk is on disk, or 0 if no chunk has a file at a later epoch than the
     * snapshot's. That chunk cannot go back to older epochs. Ignores unreadable or damaged files and files of undone epochs, which
     * are reported when their chunk is loaded.
     */
    private long newestCheckpoint(GenerationFolder folder) {
        Bytes32 tip = log.tip().orElse(base.digest());
        long newest = 0;
        for (Path file : folder.checkpointFiles()) {
            try {
                Epoch rowsEpoch = CheckpointFile.epochOf(file);
                if (log.leadsOnFrom(rowsEpoch) || rowsEpoch.digest().equals(tip)) {
                    newest = Math.max(newest, rowsEpoch.number());
                }
            } catch (MorphogenException e) {
                if (e.reason() != FailureReason.SNAPSHOT_INVALID && e.reason() != FailureReason.STORAGE_FAILED) {
                    throw e;
                }
            }
        }
        return newest;
    }

    /**
     * Brings a chunk's rows to epoch {@code to}, which no reorganisation can undo. Fails with STORAGE_FAILED if the log
     * does not lead there, or cannot be read. After damage the log lacks the chunk's deltas, so that the next attempt
     * copies the chunk from another replica.
     */
    void merge(ChunkId id, ChunkMemory memory, Epoch rowsEpoch, long to) {
        List<DeltaLogEntry> deltas = log.chain(Math.min(rowsEpoch.number(), to), to);
        if (deltas.isEmpty() || !deltas.getFirst().parentDigest().equals(rowsEpoch.digest())) {
            throw FailureReason.STORAGE_FAILED.because("The delta log does not continue from epoch " + rowsEpoch
                    + ", at which chunk " + id + " was saved to disk.");
        }
        try (ChunkLease lease = memory.lease().orElseThrow()) {
            deltas.stream()
                    .collect(Collectors.groupingBy(DeltaLogEntry::file, LinkedHashMap::new, Collectors.toList()))
                    .forEach((file, ofFile) -> mergeFile(file, ofFile, id, lease.rows()));
        } catch (MorphogenException e) {
            if (e.facts().containsKey(DeltaLog.DAMAGED)) {
                log.recordMissingPiece(id, to);
            }
            throw e;
        }
    }

    private static void mergeFile(IndexedLogFile file, List<DeltaLogEntry> deltas, ChunkId id, ChunkRows rows) {
        try (FileChannel channel = FileChannel.open(file.path())) {
            NavigableMap<Long, FileRange> pieces = new TreeMap<>();
            file.pieces(id).forEach(piece -> pieces.put(piece.at(), piece));
            for (DeltaLogEntry delta : deltas) {
                for (FileRange piece :
                        pieces.subMap(delta.step().at(), delta.step().end()).values()) {
                    byte[] entries = piece.read(channel).orElseThrow(() -> DeltaLog.damaged(file.path(), piece.at()));
                    xor(new DeltaPiece(id, rows.rowBytes(), entries), rows);
                }
            }
        } catch (IOException e) {
            throw StorageFailures.failed("read", file.path(), e);
        }
    }

    private static void xor(DeltaPiece piece, ChunkRows rows) {
        rows.xor(each -> {
            for (int entry = 0; entry < piece.count(); entry++) {
                each.entry(piece, entry);
            }
        });
    }
}
