package org.morphogen.node.round;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.morphogen.dpf.DpfKey;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.carousel.ScanRequest;
import org.morphogen.node.carousel.WayScan;
import org.morphogen.node.layout.SegmentGeometry;
import org.morphogen.node.memory.ChunkLease;
import org.morphogen.node.memory.ChunkRows;
import org.morphogen.protocol.v1.RoundTablePart;
import org.morphogen.round.RoundId;
import org.morphogen.snapshot.ChunkGeometry;

/** Reads rounds for clients. Thread-safe. */
public final class RoundScans {
    private static final int PART_BYTES = 512 << 10;
    private static final Duration LONGEST_DOWNLOAD = Duration.ofMinutes(5);

    private final HeldRounds rounds;
    private final long segmentBytes;

    /** @param segmentBytes about how many bytes are scanned at once */
    public RoundScans(HeldRounds rounds, long segmentBytes) {
        this.rounds = rounds;
        this.segmentBytes = segmentBytes;
    }

    /** The size of a round's table, which DPF keys for it must fit. */
    public record Size(int rowBytes, int depth) {}

    /** Returns the size of a round's table; fails with ROUND_UNKNOWN. */
    public Size size(RoundId id) {
        TableRows table = rounds.table(id);
        return new Size(table.rowBytes(), table.domain().depth());
    }

    /**
     * Returns what to scan for a query; the caller closes the result.
     *
     * @param keys the keys of each way, all of the table's depth
     */
    public ScanRequest scanRequest(RoundId id, List<List<DpfKey>> keys) {
        TableRows table = rounds.table(id);
        List<ChunkLease> leases = table.lease();
        if (leases.isEmpty()) {
            throw HeldRounds.unknown();
        }
        SegmentGeometry geometry = SegmentGeometry.of(
                new ChunkGeometry(
                        table.rowBytes(), table.domain().rows(), ChunkGeometry.largestChunkRows(table.rowBytes())),
                segmentBytes);
        List<WayScan> ways = new ArrayList<>();
        for (int way = 0; way < keys.size(); way++) {
            ways.add(new WayScan(way, keys.get(way), List.of(WayScan.Chunk.of(0, geometry, leases.get(way)))));
        }
        return new ScanRequest(ways, leases);
    }

    /** Returns all rows of a round's table in parts. Close the result. */
    public WholeTable wholeTable(RoundId id) {
        TableRows table = rounds.table(id);
        List<ChunkLease> leases = table.lease();
        if (leases.isEmpty()) {
            throw HeldRounds.unknown();
        }
        return new WholeTable(leases);
    }

    /** The rows of way 0, then those of way 1. Not thread-safe. */
    public static final class WholeTable implements Iterator<RoundTablePart>, AutoCloseable {
        private final List<ChunkLease> leases;
        private final long end = System.nanoTime() + LONGEST_DOWNLOAD.toNanos();
        private int way;
        private int row;

        private WholeTable(List<ChunkLease> leases) {
            this.leases = leases;
        }

        @Override
        public boolean hasNext() {
            return way < leases.size();
        }

        @Override
        public RoundTablePart next() {
            if (!hasNext()) {
                throw new NoSuchElementException("the table has ended");
            }
            if (System.nanoTime() - end > 0) {
                // A slow reader must not keep a table in memory whose round has ended.
                throw FailureReason.DEADLINE_PASSED.because(
                        "Fetching a table may take at most " + LONGEST_DOWNLOAD.toMinutes() + " minutes.");
            }
            ChunkRows rows = leases.get(way).rows();
            int count = Math.min(rows.rows() - row, PART_BYTES / rows.rowBytes());
            byte[] part = new byte[count * rows.rowBytes()];
            rows.read(row, count, part, 0);
            row += count;
            if (row == rows.rows()) {
                row = 0;
                way++;
            }
            return RoundTablePart.newBuilder()
                    .setRows(ByteString.copyFrom(part))
                    .build();
        }

        @Override
        public void close() {
            leases.forEach(ChunkLease::close);
        }
    }
}
