package org.morphogen.client.internal.query;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.morphogen.addressing.FoldDecoder;
import org.morphogen.addressing.Folds;
import org.morphogen.client.lookup.Absent;
import org.morphogen.client.lookup.Found;
import org.morphogen.client.lookup.LookupOutcome;
import org.morphogen.client.lookup.StateVersion;
import org.morphogen.client.lookup.Unreadable;
import org.morphogen.epoch.OverflowEntry;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.AnswerRows;
import org.morphogen.protocol.v1.WayKeys;
import org.morphogen.protocol.v1.WayRows;
import org.morphogen.row.RowContents;
import org.morphogen.row.RowTag;
import org.morphogen.row.RowValue;
import org.morphogen.row.Seal;

/**
 * The XOR of all shards' answers to one batch of lookups. Once it includes all answers of both parties, it holds, for
 * each lookup and way, the one row that may have the key. Takes memory for one row per lookup and way until the whole
 * call has been answered. Not thread-safe while answers are added.
 */
final class RowSum {
    private final TableQueryPlan plan;
    private final List<Target> targets;
    private final int[][] keyOf;
    private final long[][] rowsOfKeys;
    private final int rowBytes;
    private final Optional<Folds> folds;
    /** The XOR of the answers so far: for each way, one row per key, one after another. */
    private final byte[][] sums;
    /** The same arrays; with folds, the rows that are decoded from them. */
    private final byte[][] rows;

    RowSum(TableQueryPlan plan, KeyBatch batch) {
        this.plan = plan;
        this.targets = batch.targets();
        this.rowBytes = plan.schema().rowBytes();
        this.folds = batch.folds();
        this.sums = new byte[plan.addressing().ways()][batch.wayBytes()];
        this.rows = folds.isEmpty() ? sums : new byte[sums.length][batch.size() * rowBytes];
        this.keyOf = batch.ways().stream().map(way -> way.keyOf).toArray(int[][]::new);
        this.rowsOfKeys = batch.ways().stream().map(way -> way.rowOf).toArray(long[][]::new);
    }

    /** Fails with PARTY_MISBEHAVES unless a shard's answer has exactly the requested ways and number of rows. */
    static void check(ShardPlan shard, int expectedBytes, AnswerRows answer) {
        List<Integer> asked =
                shard.skeleton().getWaysList().stream().map(WayKeys::getWay).toList();
        List<Integer> answered =
                answer.getWaysList().stream().map(WayRows::getWay).toList();
        if (!asked.equals(answered)) {
            throw misbehaves(shard, "answered for the wrong ways");
        }
        for (WayRows way : answer.getWaysList()) {
            if (way.getRows().size() != expectedBytes) {
                throw misbehaves(
                        shard, "answered with " + way.getRows().size() + " bytes of rows, not " + expectedBytes);
            }
        }
    }

    /** XORs a shard's answer into the sum. The answer must have passed {@link #check}. */
    void add(AnswerRows answer) {
        for (WayRows way : answer.getWaysList()) {
            xor(sums[way.getWay()], way.getRows());
        }
    }

    /**
     * Returns the outcomes of the lookups of a batch without lanes or folds, in their order.
     *
     * @param overflow the table's keys without a row
     */
    Stream<LookupOutcome> outcomes(List<OverflowEntry> overflow) {
        Seal seal = plan.schema().seal();
        return IntStream.range(0, targets.size()).mapToObj(lookup -> outcome(lookup, seal, overflow));
    }

    /**
     * Returns what the rows of each lookup hold, in the order of the batch. Checks the seals of all rows alike.
     *
     * @param overflow the table's keys without a row
     */
    Stream<FoundItems> items(List<OverflowEntry> overflow) {
        Seal seal = plan.schema().seal();
        boolean intact = true;
        byte[] zeros = new byte[rowBytes];
        for (int way = 0; way < rows.length; way++) {
            if (folds.isPresent()) {
                intact &= FoldDecoder.decode(folds.get(), rowsOfKeys[way], sums[way], rows[way]);
            }
            for (int key = 0, at = 0; key < rowsOfKeys[way].length; key++, at += rowBytes) {
                long row = rowsOfKeys[way][key];
                intact &= row < 0
                        ? Arrays.equals(rows[way], at, at + rowBytes, zeros, 0, rowBytes)
                        : seal.matches(way, row, rows[way], at, rowBytes);
            }
        }
        boolean allIntact = intact;
        return IntStream.range(0, targets.size()).mapToObj(lookup -> items(lookup, allIntact, overflow));
    }

    private FoundItems items(int lookup, boolean intact, List<OverflowEntry> overflow) {
        Target target = targets.get(lookup);
        List<byte[]> contents = new ArrayList<>();
        boolean misfit = false;
        for (int way = 0; way < rows.length; way++) {
            int key = keyOf[way][lookup];
            if (key == RowMatching.MISFIT) {
                misfit = true;
            } else {
                byte[] row = Arrays.copyOfRange(rows[way], key * rowBytes, (key + 1) * rowBytes);
                contents.addAll(RowContents.in(plan.schema(), row, target.tag()));
            }
        }
        contents.addAll(FoundItems.in(plan.schema(), overflow, target.row(0), target.tag()));
        return new FoundItems(intact, misfit, contents);
    }

    /**
     * Returns the outcome of one lookup. Checks the seals of all rows, wanted or not, so that a party that changes its
     * answers blindly causes the same outcome whatever is there. Processes the rows of all ways and the overflow alike,
     * whichever has the key. If none has it, this still decodes a row, which then contains only the key's tag.
     */
    private LookupOutcome outcome(int lookup, Seal seal, List<OverflowEntry> overflow) {
        Target target = targets.get(lookup);
        byte[] found = new byte[rowBytes];
        RowTag.write(target.tag(), found, 0);
        int matches = 0;
        boolean sealed = true;
        for (int way = 0; way < rows.length; way++) {
            int at = keyOf[way][lookup] * rowBytes;
            sealed &= seal.matches(way, target.row(way), rows[way], at, rowBytes);
            matches += addIf(RowTag.matches(rows[way], at, target.tag()), rows[way], at, found);
        }
        for (OverflowEntry entry : overflow) {
            long difference = (entry.firstRow() ^ target.row(0)) | (entry.tag() ^ target.tag());
            matches += addIf(difference == 0, entry.row(plan.schema()), 0, found);
        }
        StateVersion asOf = plan.asOf();
        Optional<RowValue> value = decode(found);
        if (!sealed || matches > 1 || value.isEmpty()) {
            return new Unreadable(asOf);
        }
        return matches == 0 ? new Absent(asOf) : new Found(value.get(), asOf);
    }

    /** Copies a row to {@code found} if it matches, in the same time as if it does not. Returns 1 if it does, else 0. */
    private int addIf(boolean matches, byte[] row, int offset, byte[] found) {
        int match = matches ? 1 : 0;
        for (int i = 0; i < rowBytes; i++) {
            found[i] |= (byte) (row[offset + i] & -match);
        }
        return match;
    }

    private Optional<RowValue> decode(byte[] row) {
        try {
            return Optional.of(plan.schema().decode(row));
        } catch (MorphogenException e) {
            return Optional.empty();
        }
    }

    private static void xor(byte[] into, ByteString other) {
        byte[] bytes = other.toByteArray();
        for (int i = 0; i < into.length; i++) {
            into[i] ^= bytes[i];
        }
    }

    private static MorphogenException misbehaves(ShardPlan shard, String what) {
        return FailureReason.PARTY_MISBEHAVES
                .because("Party " + shard.party() + ", shard " + shard.shard() + ": " + what + ".")
                .with("party", Integer.toString(shard.party()))
                .with("shard", Integer.toString(shard.shard()));
    }
}
