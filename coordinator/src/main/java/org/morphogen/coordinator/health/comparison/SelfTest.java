package org.morphogen.coordinator.health.comparison;

import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.util.Arrays;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.dpf.DpfKeyGenerator;
import org.morphogen.dpf.DpfKeyPair;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.ServedGeneration;
import org.morphogen.protocol.v1.WayKeys;
import org.morphogen.protocol.v1.WayRows;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.TableManifest;

/**
 * A lookup of a random row with both of its DPF keys at one node, whose answer thus needs nobody else's word. The first two rows
 * of the answer must add up to a row with the right seal. A flip that is the same in every row would cancel there, so the
 * answer has a third row, which must be zeros.
 */
final class SelfTest {
    private static final int ROWS = 3;

    private final TableManifest table;
    private final ChunkId chunk;
    private final long row;
    private final DpfKeyPair keys;

    SelfTest(TableManifest table, ChunkId chunk, DpfKeyGenerator generator, SecureRandom random) {
        this.table = table;
        this.chunk = chunk;
        this.row = table.geometry().firstRow(chunk.index())
                + random.nextInt(table.geometry().rows(chunk.index()));
        this.keys = generator.generate(table.geometry().domain(), row);
    }

    QueryRequest request(ServedGeneration serving) {
        WayKeys.Builder way = WayKeys.newBuilder()
                .setWay(chunk.way())
                .addChunks(ChunkRange.newBuilder().setFirst(chunk.index()).setCount(1));
        for (int i = 0; i < ROWS; i++) {
            way.addKeys(ByteString.copyFrom(DpfKeyCodec.encode(keys.of(i % 2))));
        }
        return QueryRequest.newBuilder()
                .setGeneration(serving.getGeneration())
                .setEpoch(serving.getHead().getEpoch())
                .setEpochMark(
                        ByteString.copyFrom(DeltaCodec.read(serving.getHead()).mark()))
                .setTable(table.name())
                .setSelfTestRow(row)
                .addWays(way)
                .build();
    }

    boolean isPassedBy(AnswerRows answer) {
        int length = table.rowBytes();
        WayRows way = answer.getWaysCount() == 1 ? answer.getWays(0) : WayRows.getDefaultInstance();
        if (way.getWay() != chunk.way() || way.getRows().size() != ROWS * length) {
            return false;
        }
        byte[] rows = way.getRows().toByteArray();
        for (int i = 0; i < length; i++) {
            rows[i] ^= rows[length + i];
        }
        return table.rowSchema().seal().matches(chunk.way(), row, rows, 0, length)
                && Arrays.equals(rows, 2 * length, rows.length, new byte[length], 0, length);
    }
}
