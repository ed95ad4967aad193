package org.morphogen.node.control;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.epoch.KnownEpoch;
import org.morphogen.node.generation.HeldGeneration;
import org.morphogen.node.generation.RowsAtEpoch;
import org.morphogen.protocol.v1.ReadRowsResponse;
import org.morphogen.protocol.v1.WayRowNumbers;
import org.morphogen.protocol.v1.WayRows;
import org.morphogen.row.RowTag;
import org.morphogen.snapshot.TableManifest;

/** Reads rows of one table for a coordinator, as they were at an epoch. Used for one call; not thread-safe. */
final class RowReading {
    private final RowsAtEpoch source;
    private final TableManifest table;
    private final ReadRowsResponse.Builder answer = ReadRowsResponse.newBuilder();
    /** How many of the requested rows were looked at, through all ways. */
    private int seen;

    RowReading(HeldGeneration held, TableManifest table, KnownEpoch at) {
        this.source = new RowsAtEpoch(held, table, at);
        this.table = table;
    }

    ReadRowsResponse read(List<WayRowNumbers> ways) {
        ways.forEach(this::read);
        return answer.build();
    }

    private void read(WayRowNumbers way) {
        if (way.getWay() < 0 || way.getWay() >= table.ways()) {
            throw FailureReason.WAY_UNKNOWN.because("ways: the table has ways 0 to " + (table.ways() - 1) + ".");
        }
        if (way.getTagsCount() != 0 && way.getTagsCount() != way.getRowsCount()) {
            throw FailureReason.REQUEST_INVALID.because("tags: must have one entry per row.");
        }
        List<RowsAtEpoch.Wanted> wanted = IntStream.range(0, way.getRowsCount())
                .mapToObj(i -> new RowsAtEpoch.Wanted(
                        way.getWay(), way.getRows(i), way.getTagsCount() == 0 ? RowTag.NONE : way.getTags(i)))
                .toList();
        // Most rows with a tag are left out, so the answer grows as needed.
        ByteString.Output rows = ByteString.newOutput(table.rowBytes());
        for (Optional<byte[]> row : source.read(wanted)) {
            if (row.isPresent()) {
                rows.write(row.get(), 0, table.rowBytes());
            } else {
                answer.addLeftOut(seen);
            }
            seen++;
        }
        answer.addWays(WayRows.newBuilder().setWay(way.getWay()).setRows(rows.toByteString()));
    }
}
