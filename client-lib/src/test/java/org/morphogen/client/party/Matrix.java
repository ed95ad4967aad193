package org.morphogen.client.party;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.morphogen.addressing.Folds;
import org.morphogen.dpf.DpfDomain;
import org.morphogen.dpf.DpfEvaluator;
import org.morphogen.dpf.DpfKey;
import org.morphogen.dpf.DpfKeyCodec;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.ChunkRange;
import org.morphogen.protocol.v1.PlainItems;
import org.morphogen.protocol.v1.PlainRequest;
import org.morphogen.protocol.v1.PlainResponse;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.WayKeys;
import org.morphogen.protocol.v1.WayRows;
import org.morphogen.row.RowContents;
import org.morphogen.transport.KeyInWays;

/**
 * Answers queries for one party from a snapshot, in a plain loop. Refuses keys of the other party, to detect clients
 * that mix them up. Thread-safe.
 */
public record Matrix(int party, FakeSnapshot snapshot) {
    /** These tests run without the compiler that would vectorise a loop over bytes. */
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    /** Setting up an evaluator's ciphers takes longer than expanding a key over these small chunks. */
    private static final ThreadLocal<DpfEvaluator> EVALUATOR = ThreadLocal.withInitial(DpfEvaluator::new);

    AnswerRows answer(QueryRequest query) {
        FakeTable table = snapshot.table(query.getTable());
        AnswerRows.Builder answer = AnswerRows.newBuilder();
        for (WayKeys way : query.getWaysList()) {
            ByteString.Output rows = ByteString.newOutput();
            for (int key = 0; key < way.getKeysCount(); key++) {
                byte[] row = scans(table, way, key)
                        ? row(table, way, way.getKeys(key))
                        : new byte[table.schema().rowBytes()];
                // In one stripe a fold has room for one key, so its answer is that key's padded sum.
                int length = way.getFolds() == 0 ? row.length : new Folds(1, 1, row.length).answerBytes();
                rows.write(Arrays.copyOf(row, length), 0, length);
            }
            answer.addWays(WayRows.newBuilder()
                    .setWay(way.getWay())
                    .setLanes(way.getLanes())
                    .setFolds(way.getFolds())
                    .setRows(rows.toByteString()));
        }
        return answer.build();
    }

    PlainResponse items(PlainRequest request) {
        FakeTable table = snapshot.table(request.getTable());
        int rowBytes = table.schema().rowBytes();
        PlainResponse.Builder answer = PlainResponse.newBuilder();
        for (KeyInWays wanted : KeyInWays.decode(request.getKeysList())) {
            byte[] key = wanted.key().toByteArray();
            PlainItems.Builder found = answer.addKeysBuilder();
            for (int way = 0; way < table.rows().size(); way++) {
                int at = (int) table.addressing().row(way, key) * rowBytes;
                if (wanted.has(way)) {
                    byte[] row = Arrays.copyOfRange(table.rows().get(way), at, at + rowBytes);
                    RowContents.in(table.schema(), row, table.addressing().tag(key))
                            .forEach(item -> found.addItems(ByteString.copyFrom(item)));
                }
            }
        }
        return answer.build();
    }

    /** Tables with lanes are one stripe here. */
    private static boolean scans(FakeTable table, WayKeys way, int key) {
        return way.getLanes() == 0
                || Ints.contains(
                        table.addressing()
                                .lanes(
                                        way.getWay(),
                                        way.getLanes(),
                                        way.getKeysCount() / way.getLanes(),
                                        table.schema().rowBytes())
                                .keysOf(0),
                        key);
    }

    private byte[] row(FakeTable table, WayKeys way, ByteString encoded) {
        DpfKey key = DpfKeyCodec.decode(encoded.toByteArray());
        if (key.party() != party) {
            throw new IllegalStateException("a key of party " + key.party() + " was sent to party " + party);
        }
        byte[] sum = new byte[table.schema().rowBytes()];
        for (ChunkRange range : way.getChunksList()) {
            for (int index = range.getFirst(); index < range.getFirst() + range.getCount(); index++) {
                addChunk(table, way.getWay(), index, key, sum);
            }
        }
        return sum;
    }

    private static void addChunk(FakeTable table, int way, int index, DpfKey key, byte[] sum) {
        long firstRow = table.geometry().firstRow(index);
        int rows = table.geometry().rows(index);
        byte[] selection = new byte[rows / 8];
        EVALUATOR.get().leaves(key, firstRow / DpfDomain.ROWS_PER_LEAF, rows / DpfDomain.ROWS_PER_LEAF, selection, 0);
        for (int row = 0; row < rows; row++) {
            if ((selection[row >> 3] >> (row & 7) & 1) == 1) {
                add(table.rows().get(way), (int) (firstRow + row) * sum.length, sum);
            }
        }
    }

    private static void add(byte[] rows, int at, byte[] sum) {
        for (int i = 0; i < sum.length; i += Long.BYTES) {
            WORDS.set(sum, i, (long) WORDS.get(sum, i) ^ (long) WORDS.get(rows, at + i));
        }
    }
}
