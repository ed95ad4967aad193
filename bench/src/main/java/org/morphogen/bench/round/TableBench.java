package org.morphogen.bench.round;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.SplittableRandom;
import org.morphogen.bench.measure.Iterations;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.round.RoundRecords;
import org.morphogen.round.RoundTable;

/** Measures how long one processor takes to make a round's table. The baseline hashes the same records. */
public final class TableBench {
    private static final int WARM_UPS = 20;
    private static final long SEED = 7;

    private final int rowBytes;
    private final byte[] records;
    private final Records source;

    private record Records(ByteBuffer bytes, int recordBytes) implements RoundRecords {
        @Override
        public int count() {
            return bytes.capacity() / recordBytes;
        }

        @Override
        public long word(int record, int word) {
            return bytes.getLong(record * recordBytes + word * Long.BYTES);
        }
    }

    /** Generates the records of {@code pairs} pairs. */
    public TableBench(int pairs, int rowBytes) {
        this.rowBytes = rowBytes;
        int recordBytes = RoundRecords.HANDLE_BYTES + rowBytes;
        this.records = new byte[Math.multiplyExact(pairs, recordBytes)];
        new SplittableRandom(SEED).nextBytes(records);
        this.source = new Records(ByteBuffer.wrap(records).order(ByteOrder.LITTLE_ENDIAN), recordBytes);
    }

    /** Measures the given number of rounds. */
    public Iterations run(int rounds) throws Exception {
        Bytes32 master = Sha256.of(new byte[] {1});
        return Iterations.run(
                WARM_UPS,
                rounds,
                () -> Sha256.of(records),
                () -> RoundTable.make(master, source).bytes(rowBytes));
    }
}
