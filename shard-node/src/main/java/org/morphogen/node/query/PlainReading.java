package org.morphogen.node.query;

import com.google.protobuf.UnsafeByteOperations;
import java.util.List;
import org.morphogen.addressing.TableAddressing;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.epoch.EpochTimeline;
import org.morphogen.node.generation.HeldGeneration;
import org.morphogen.node.generation.HeldGenerations;
import org.morphogen.node.generation.RowsAtEpoch;
import org.morphogen.protocol.v1.PlainItems;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.PlainResponse;
import org.morphogen.row.Account32;
import org.morphogen.row.RowContents;
import org.morphogen.row.RowSchema;
import org.morphogen.snapshot.TableManifest;
import org.morphogen.transport.KeyInWays;
import org.morphogen.transport.Limits;

/** Checks and answers one plain read. Error messages never repeat what the client sent. Not thread-safe. */
final class PlainReading {
    private final RowsAtEpoch rows;
    private final TableAddressing addressing;
    private final RowSchema schema;
    private final byte[] row;

    private PlainReading(RowsAtEpoch rows, TableManifest table) {
        this.rows = rows;
        this.addressing = table.addressing();
        this.schema = table.rowSchema();
        this.row = new byte[table.rowBytes()];
    }

    /** Fails with the reason to send to the client. */
    static PlainResponse answer(HeldGenerations generations, PlainRequest request) {
        generations.requireNoFault();
        HeldGeneration held = QueryCheck.generation(generations, request.getGeneration());
        TableManifest table = QueryCheck.table(held, request.getTable());
        List<KeyInWays> keys = keys(request, table);
        try (EpochTimeline.Pin at = QueryCheck.epoch(held, request.getEpoch(), request.getEpochMark())) {
            PlainReading reading = new PlainReading(new RowsAtEpoch(held, table, at.epoch()), table);
            PlainResponse.Builder answer = PlainResponse.newBuilder();
            keys.forEach(key -> answer.addKeys(reading.items(key)));
            return answer.build();
        }
    }

    private static List<KeyInWays> keys(PlainRequest request, TableManifest table) {
        if (table.rowSchema() instanceof Account32) {
            throw QueryCheck.invalid("table: plain reads are for tables of bytes-N and bins-N");
        }
        QueryCheck.checkSize("keys", request.getKeysCount(), Limits.MAX_PLAIN_KEYS);
        List<KeyInWays> keys = KeyInWays.decode(request.getKeysList());
        long rowBytes = 0;
        for (KeyInWays key : keys) {
            if (key.ways() == 0 || Integer.SIZE - Integer.numberOfLeadingZeros(key.ways()) > table.ways()) {
                throw FailureReason.WAY_UNKNOWN.because(
                        "ways: each key needs some of ways 0 to " + (table.ways() - 1) + ", and no other.");
            }
            rowBytes += (long) Integer.bitCount(key.ways()) * table.rowBytes();
        }
        QueryCheck.checkSize("bytes of the keys' rows", rowBytes, Limits.MAX_PLAIN_ROW_BYTES);
        return keys;
    }

    private PlainItems items(KeyInWays wanted) {
        byte[] key = wanted.key().toByteArray();
        long tag = addressing.tag(key);
        long[] numbers = addressing.rows(key);
        PlainItems.Builder found = PlainItems.newBuilder();
        for (int way = 0; way < numbers.length; way++) {
            if (wanted.has(way) && rows.read(way, numbers[way], tag, row)) {
                RowContents.in(schema, row, tag).forEach(item -> found.addItems(UnsafeByteOperations.unsafeWrap(item)));
            }
        }
        return found.build();
    }
}
