package org.morphogen.coordinator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.DeltaPiece;
import org.morphogen.epoch.Epoch;
import org.morphogen.epoch.Overflow;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.hash.Bytes32;
import org.morphogen.snapshot.ChunkDigest;
import org.morphogen.snapshot.ChunkId;
import org.morphogen.snapshot.SnapshotDirectory;
import org.morphogen.snapshot.TableManifest;

/**
 * Chunks of a generation and the deltas applied to them, kept like on a shard node but as simply as possible.
 * Thread-safe.
 */
public final class HeldEpochs {
    private final SnapshotDirectory snapshot;
    private final Map<ChunkId, byte[]> base = new TreeMap<>();
    private final Epoch baseEpoch;
    private final int windowEpochs;
    private final List<Delta> deltas = new ArrayList<>();
    private int appliedDeltas;
    private int forgotten;

    /** Reads the chunks, which have the state of the snapshot's block. */
    public HeldEpochs(SnapshotDirectory snapshot, Collection<ChunkId> chunks, int windowEpochs) {
        this.snapshot = snapshot;
        this.baseEpoch = Epoch.base(0, snapshot.digest(), snapshot.manifest().block());
        this.windowEpochs = windowEpochs;
        for (ChunkId chunk : chunks) {
            try {
                base.put(chunk, Files.readAllBytes(snapshot.path(chunk.fileName())));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    public SnapshotDirectory snapshot() {
        return snapshot;
    }

    public Set<ChunkId> chunks() {
        return Set.copyOf(base.keySet());
    }

    public synchronized Epoch head() {
        return epoch(deltas.size());
    }

    /** Stops answering the epochs before this one, as a node does that is short of memory or has copied its rows. */
    public synchronized void forgetBefore(int epoch) {
        forgotten = epoch;
    }

    public synchronized Epoch oldest() {
        return epoch(Math.max(forgotten, deltas.size() + 1 - windowEpochs));
    }

    /** Returns the epochs that can be queried, oldest first. */
    public synchronized List<Epoch> window() {
        return IntStream.rangeClosed(Math.max(forgotten, deltas.size() + 1 - windowEpochs), deltas.size())
                .mapToObj(this::epoch)
                .toList();
    }

    /** Returns the number of applied deltas, without those that were known already. */
    public synchronized int appliedDeltas() {
        return appliedDeltas;
    }

    public synchronized Epoch apply(Delta delta) {
        try {
            delta.check(snapshot.manifest(), base.keySet());
        } catch (IllegalArgumentException e) {
            throw FailureReason.REQUEST_INVALID.because(e.getMessage() + ".");
        }
        if (windowIndex(delta.header().epoch().digest()) >= 0) {
            return head();
        }
        if (!delta.header().parentDigest().equals(head().digest())) {
            throw mismatch("the delta does not lead on from this node's head");
        }
        deltas.add(delta);
        appliedDeltas++;
        return head();
    }

    public synchronized Epoch rewind(Bytes32 digest) {
        int index = windowIndex(digest);
        if (index < 0) {
            throw mismatch("the epoch to go back to is not in the window");
        }
        deltas.subList(index, deltas.size()).clear();
        return head();
    }

    /** Returns the overflow as it was at an epoch of the window. */
    public synchronized Overflow overflow(long epoch, byte[] mark) {
        Overflow overflow = Overflow.EMPTY;
        for (Delta delta : deltas.subList(0, index(epoch, mark))) {
            overflow = delta.overflow().applyTo(overflow);
        }
        return overflow;
    }

    /** Returns a row as it was at an epoch of the window. */
    public synchronized byte[] row(TableManifest table, int way, long row, long epoch, byte[] mark) {
        int index = index(epoch, mark);
        ChunkId chunk = new ChunkId(table.name(), way, (int) (row / table.chunkRows()));
        if (!base.containsKey(chunk)) {
            throw FailureReason.CHUNK_NOT_HELD.because("rows: not held.");
        }
        int at = (int) (row % table.chunkRows()) * table.rowBytes();
        return Arrays.copyOfRange(rows(chunk, index), at, at + table.rowBytes());
    }

    private int index(long epoch, byte[] mark) {
        int index = Math.toIntExact(epoch - baseEpoch.number());
        if (epoch < oldest().number() || epoch > head().number()) {
            throw FailureReason.EPOCH_OUTSIDE_WINDOW.because("epoch: not in the window.");
        }
        if (!Arrays.equals(epoch(index).mark(), mark)) {
            throw FailureReason.EPOCH_REPLACED.because("epoch_mark: another block.");
        }
        return index;
    }

    /** Returns the digest of the rows of each chunk at the head. */
    public synchronized Map<ChunkId, Bytes32> digests() {
        Map<ChunkId, Bytes32> digests = new TreeMap<>();
        base.keySet()
                .forEach(chunk -> digests.put(
                        chunk,
                        new ChunkDigest(TestSnapshots.ROW_BYTES)
                                .update(ByteBuffer.wrap(rows(chunk, deltas.size())))
                                .finish()));
        return digests;
    }

    private byte[] rows(ChunkId chunk, int count) {
        byte[] rows = base.getOrDefault(chunk, new byte[0]).clone();
        for (Delta delta : deltas.subList(0, count)) {
            DeltaPiece piece = delta.pieces().get(chunk);
            for (int entry = 0; piece != null && entry < piece.count(); entry++) {
                piece.xorInto(entry, rows, piece.row(entry) * piece.rowBytes());
            }
        }
        return rows;
    }

    private int windowIndex(Bytes32 digest) {
        for (int index = deltas.size(); epoch(index).number() > oldest().number(); index--) {
            if (epoch(index).digest().equals(digest)) {
                return index;
            }
        }
        return oldest().digest().equals(digest) ? Math.max(forgotten, deltas.size() + 1 - windowEpochs) : -1;
    }

    private Epoch epoch(int index) {
        return index == 0 ? baseEpoch : deltas.get(index - 1).header().epoch();
    }

    private MorphogenException mismatch(String what) {
        return FailureReason.EPOCH_MISMATCH
                .because(what + ".")
                .with("headEpoch", Long.toString(head().number()))
                .with("headDigest", head().digest().hex());
    }
}
