package org.morphogen.node.control;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.morphogen.epoch.Delta;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.protocol.v1.ApplyPart;
import org.morphogen.protocol.v1.ApplyResponse;
import org.morphogen.protocol.v1.ApplyStart;
import org.morphogen.protocol.v1.ChunkRef;
import org.morphogen.protocol.v1.DeltaPieceMessage;
import org.morphogen.protocol.v1.OverflowChangeMessage;
import org.morphogen.settings.ByteSize;

/**
 * Receives one delta, which the leader sends in several messages, and passes it on once it is complete. Accepts at most
 * {@link Delta#MAX_BYTES} of entries, those of the overflow included, and no more than the heap has room for.
 */
final class DeltaReceiver implements StreamObserver<ApplyPart> {
    /** Every node accepts a delta of this size; ordinary blocks take a twenty-fifth of it. */
    private static final long USUAL_BYTES = 64L << 20;
    /** Heap for queries and for the deltas of the window. */
    private static final long OTHER_HEAP_BYTES = 512L << 20;
    /** A delta is there as messages, as pieces and twice as a record of the log, and the collector needs as much again. */
    private static final int HEAP_PER_BYTE = 8;

    private final long heapBytes;
    private final StreamObserver<ApplyResponse> caller;
    private final Consumer<ApplyStart> allowed;
    private final Function<Received, ApplyResponse> whole;
    private final List<DeltaPieceMessage> pieces = new ArrayList<>();
    private OverflowChangeMessage overflow = OverflowChangeMessage.getDefaultInstance();
    private @Nullable ApplyStart start;
    private @Nullable ChunkRef chunk;
    private ByteString entries = ByteString.EMPTY;
    private int expectedPieces;
    private long bytes;
    private boolean ended;

    /** A delta as the leader sent it; only its size has been checked. */
    record Received(ApplyStart start, OverflowChangeMessage overflow, List<DeltaPieceMessage> pieces) {}

    /**
     * Receives the delta of one gRPC call.
     *
     * @param heapBytes the most heap that this process may take
     * @param allowed called with the first message; throws if the caller may not send a delta
     * @param whole called with the complete delta; returns the answer
     */
    DeltaReceiver(
            StreamObserver<ApplyResponse> caller,
            long heapBytes,
            Consumer<ApplyStart> allowed,
            Function<Received, ApplyResponse> whole) {
        this.caller = caller;
        this.heapBytes = heapBytes;
        this.allowed = allowed;
        this.whole = whole;
    }

    @Override
    public void onNext(ApplyPart part) {
        if (ended) {
            return;
        }
        switch (part.getPartCase()) {
            case START -> begin(part.getStart());
            case PIECE -> add(part.getPiece());
            case OVERFLOW -> add(part.getOverflow());
            case PART_NOT_SET -> refuse("part: neither start nor changes");
        }
    }

    private void begin(ApplyStart newStart) {
        if (start != null) {
            refuse("start: must be sent only once");
            return;
        }
        try {
            allowed.accept(newStart);
            start = newStart;
            expectedPieces = newStart.getHeader().getPiecesCount();
        } catch (MorphogenException e) {
            refuse(e);
        }
    }

    private void add(OverflowChangeMessage change) {
        if (accepts(change.getLeaving().size() + change.getEntering().size())) {
            overflow = OverflowChangeMessage.newBuilder()
                    .setLeaving(overflow.getLeaving().concat(change.getLeaving()))
                    .setEntering(overflow.getEntering().concat(change.getEntering()))
                    .build();
        }
    }

    /** Returns whether more entries may come now; refuses the delta if not. */
    private boolean accepts(int moreBytes) {
        bytes += moreBytes;
        if (start == null) {
            refuse("start: must come first");
        } else if (bytes > Delta.MAX_BYTES) {
            refuse("pieces: more than " + Delta.MAX_BYTES + " bytes");
        } else if (bytes > Math.max(USUAL_BYTES, (heapBytes - OTHER_HEAP_BYTES) / HEAP_PER_BYTE)) {
            refuse(FailureReason.CAPACITY_LACKING.because("The block changes too many rows for this node's heap of "
                    + new ByteSize(heapBytes).display() + ". Start the node with MORPHOGEN_JAVA_OPTS=-Xmx11g, which is"
                    + " enough for any delta; the party then resumes automatically."));
        }
        return !ended;
    }

    private void add(DeltaPieceMessage piece) {
        if (accepts(piece.getEntries().size())) {
            if (!piece.getChunk().equals(chunk)) {
                finishPiece();
                chunk = piece.getChunk();
            }
            entries = entries.concat(piece.getEntries());
            if (pieces.size() >= expectedPieces) {
                refuse("pieces: more than the header states");
            }
        }
    }

    private void finishPiece() {
        if (chunk != null) {
            pieces.add(DeltaPieceMessage.newBuilder()
                    .setChunk(chunk)
                    .setEntries(entries)
                    .build());
            entries = ByteString.EMPTY;
        }
    }

    @Override
    public void onError(Throwable broken) {
        ended = true;
    }

    @Override
    public void onCompleted() {
        if (ended) {
            return;
        }
        ApplyStart begun = start;
        if (begun == null) {
            refuse("start: is missing");
            return;
        }
        finishPiece();
        ended = true;
        caller.onNext(whole.apply(new Received(begun, overflow, pieces)));
        caller.onCompleted();
    }

    private void refuse(String why) {
        refuse(FailureReason.REQUEST_INVALID.because(why + "."));
    }

    private void refuse(MorphogenException why) {
        ended = true;
        pieces.clear();
        entries = ByteString.EMPTY;
        caller.onError(why);
    }
}
