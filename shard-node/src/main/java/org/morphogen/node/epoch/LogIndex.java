package org.morphogen.node.epoch;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.DeltaHeader;
import org.morphogen.protocol.v1.ChunkRef;
import org.morphogen.protocol.v1.DeltaLogRecord;
import org.morphogen.protocol.v1.DeltaMessage;
import org.morphogen.protocol.v1.DeltaPieceMessage;
import org.morphogen.snapshot.ChunkId;

/** The index of one file of the delta log, on the heap. {@link LogIndexFile} stores it. Not thread-safe. */
final class LogIndex {
    private final Summary summary = new Summary(new ArrayList<>(), new TreeMap<>());
    private final SortedMap<ChunkId, List<FileRange>> pieces = new TreeMap<>();
    private long end = DeltaLogFile.firstRecord();

    /**
     * All that opening the log needs to know of some records.
     *
     * @param lastWithoutPiece for each chunk, the last epoch whose delta changed it but is stored without its piece
     */
    record Summary(List<LogStep> steps, Map<ChunkId, Long> lastWithoutPiece) {}

    /** Indexes a file up to the first record that is incomplete or has a wrong checksum, see {@link #end}. */
    static LogIndex scan(DeltaLogFile file) throws IOException {
        LogIndex index = new LogIndex();
        for (var found = file.read(index.end); found.isPresent(); found = file.read(index.end)) {
            try {
                index.add(found.get().parse(), found.get().next());
            } catch (IllegalArgumentException e) {
                throw DeltaLog.damaged(file.path(), index.end).causedBy(e);
            }
        }
        return index;
    }

    /** Adds the file's next record, which ends before position {@code next}, and returns that record's summary. */
    Summary add(DeltaLogRecord record, long next) {
        Summary added;
        if (record.hasDelta()) {
            added = addDelta(record.getDelta(), next);
        } else {
            LogStep step = record.hasBeginAt()
                    ? new LogStep.Begin(DeltaCodec.read(record.getBeginAt()))
                    : new LogStep.Rewind(DeltaCodec.bytes32("rewind_to", record.getRewindTo()));
            added = new Summary(List.of(step), Map.of());
        }
        summary.steps().addAll(added.steps());
        added.lastWithoutPiece()
                .forEach((chunk, epoch) -> summary.lastWithoutPiece().merge(chunk, epoch, Math::max));
        end = next;
        return added;
    }

    /** Positions follow from sizes, since Protobuf's Java code writes fields in the order of their numbers. */
    private Summary addDelta(DeltaMessage delta, long next) {
        DeltaHeader header = DeltaCodec.read(delta.getHeader());
        Map<ChunkId, Long> lacking = new HashMap<>();
        header.pieces().forEach(changed -> lacking.put(changed.chunk(), header.number()));
        long position = next
                - delta.getSerializedSize()
                + CodedOutputStream.computeMessageSize(DeltaMessage.HEADER_FIELD_NUMBER, delta.getHeader());
        int entryBytes = 0;
        for (DeltaPieceMessage piece : delta.getPiecesList()) {
            ChunkRef named = piece.getChunk();
            ChunkId chunk = new ChunkId(named.getTable(), named.getWay(), named.getIndex());
            position += CodedOutputStream.computeMessageSize(DeltaMessage.PIECES_FIELD_NUMBER, piece);
            pieces.computeIfAbsent(chunk, _ -> new ArrayList<>()).add(FileRange.endingAt(position, piece.getEntries()));
            entryBytes += piece.getEntries().size();
            lacking.remove(chunk);
        }
        FileRange overflow = FileRange.endingAt(next, delta.getOverflow().toByteString());
        return new Summary(
                List.of(new LogStep.Append(header.epoch(), header.parentDigest(), end, entryBytes, overflow)), lacking);
    }

    Summary summary() {
        return summary;
    }

    /** Returns where the entries of each chunk's pieces are, in the file's order. */
    SortedMap<ChunkId, List<FileRange>> pieces() {
        return pieces;
    }

    /** Returns the position after the last indexed record. */
    long end() {
        return end;
    }
}
