package org.morphogen.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.morphogen.epoch.Delta;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.ApplyPart;
import org.morphogen.protocol.v1.ApplyResponse;
import org.morphogen.protocol.v1.ApplyStart;
import org.morphogen.protocol.v1.ChunkRef;
import org.morphogen.protocol.v1.DeltaHeaderMessage;
import org.morphogen.protocol.v1.DeltaPieceMessage;
import org.morphogen.protocol.v1.PieceDigestMessage;

/** How the parts of a stream are assembled, and which streams are refused before they fill the memory. */
class DeltaReceiverTest {
    private static final long STALE = 3;

    private final Caller caller = new Caller();
    private final List<DeltaReceiver.Received> whole = new ArrayList<>();
    private DeltaReceiver receiver = receiver(1L << 30);

    @Test
    void putsPiecesTogether() {
        receiver.onNext(start(4, 2));
        receiver.onNext(piece(0, "a"));
        receiver.onNext(piece(0, "b"));
        receiver.onNext(piece(1, "c"));
        receiver.onCompleted();

        assertThat(whole).hasSize(1);
        assertThat(whole.getFirst().pieces())
                .extracting(piece ->
                        piece.getChunk().getIndex() + piece.getEntries().toStringUtf8())
                .containsExactly("0ab", "1c");
        assertThat(caller.responses).isEqualTo(1);
        assertThat(caller.completed).isEqualTo(1);
        assertThat(caller.failures).isEmpty();
    }

    @Test
    void whatDoesNotBeginWithOneStartIsRefused() {
        receiver.onNext(piece(0, "a"));
        assertRefused("start");
    }

    @Test
    void twoStartsAreRefused() {
        receiver.onNext(start(4, 1));
        receiver.onNext(start(4, 1));
        assertRefused("only once");
    }

    @Test
    void nothingAtAllIsRefused() {
        receiver.onCompleted();
        assertThat(caller.failures).hasSize(1);
        assertThat(whole).isEmpty();
    }

    @Test
    void aPartWithNothingInItIsRefused() {
        receiver.onNext(start(4, 1));
        receiver.onNext(ApplyPart.getDefaultInstance());
        assertRefused("part");
    }

    @Test
    void anOlderLeadersDeltaIsNotEvenTakenIn() {
        receiver.onNext(start(STALE, 1));
        assertRefused("older leader");
    }

    @Test
    void moreBytesThanADeltaHasAreRefused() {
        receiver = receiver(64L << 30);
        send((Delta.MAX_BYTES >> 20) + 1);
        assertRefused("more than " + Delta.MAX_BYTES + " bytes");
    }

    @Test
    void moreBytesThanTheHeapHasRoomForAreRefused() {
        send(65);
        assertRefused("MORPHOGEN_JAVA_OPTS=-Xmx11g");
    }

    /** Java keeps a thirtieth of what -Xmx says for itself. */
    @ParameterizedTest
    @CsvSource({"990, 64", "8900, 1024"})
    void theUsualHeapTakesUsualDeltasAndTheAdvisedOneAll(long heapMebibytes, int deltaMebibytes) {
        receiver = receiver(heapMebibytes << 20);
        send(deltaMebibytes);
        receiver.onCompleted();
        assertThat(caller.failures).isEmpty();
        assertThat(whole).hasSize(1);
    }

    @Test
    void morePiecesThanTheHeaderStatesAreRefused() {
        receiver.onNext(start(4, 2));
        for (int part = 0; part < 10; part++) {
            receiver.onNext(piece(part % 2, ""));
        }
        assertRefused("pieces");
    }

    @Test
    void aBrokenStreamIsForgotten() {
        receiver.onNext(start(4, 1));
        receiver.onError(Status.CANCELLED.asRuntimeException());
        receiver.onCompleted();
        assertThat(whole).isEmpty();
        assertThat(caller.responses).isZero();
    }

    private DeltaReceiver receiver(long heapBytes) {
        return new DeltaReceiver(
                caller,
                heapBytes,
                start -> {
                    if (start.getTerm() == STALE) {
                        throw FailureReason.STALE_TERM.because("An older leader.");
                    }
                },
                received -> {
                    whole.add(received);
                    return ApplyResponse.getDefaultInstance();
                });
    }

    /** Sends a delta of this size. All parts share one array, so the test itself needs no such heap. */
    private void send(int mebibytes) {
        receiver.onNext(start(4, 1));
        ByteString part = ByteString.copyFrom(new byte[1 << 20]);
        for (int sent = 0; sent < mebibytes; sent++) {
            receiver.onNext(ApplyPart.newBuilder()
                    .setPiece(DeltaPieceMessage.newBuilder().setEntries(part))
                    .build());
        }
    }

    /** Expects exactly one failure, whatever parts follow. */
    private void assertRefused(String why) {
        receiver.onNext(piece(0, "more"));
        receiver.onCompleted();
        assertThat(caller.failures).hasSize(1);
        assertThat(caller.failures.getFirst().toString()).contains(why);
        assertThat(caller.responses).isZero();
        assertThat(whole).isEmpty();
    }

    private static ApplyPart start(long term, int pieces) {
        DeltaHeaderMessage.Builder header = DeltaHeaderMessage.newBuilder();
        for (int piece = 0; piece < pieces; piece++) {
            header.addPieces(PieceDigestMessage.getDefaultInstance());
        }
        return ApplyPart.newBuilder()
                .setStart(ApplyStart.newBuilder().setTerm(term).setHeader(header))
                .build();
    }

    private static ApplyPart piece(int index, String entries) {
        return ApplyPart.newBuilder()
                .setPiece(DeltaPieceMessage.newBuilder()
                        .setChunk(ChunkRef.newBuilder().setTable("t").setIndex(index))
                        .setEntries(ByteString.copyFromUtf8(entries)))
                .build();
    }

    private static final class Caller implements StreamObserver<ApplyResponse> {
        private final List<Throwable> failures = new ArrayList<>();
        private int responses;
        private int completed;

        @Override
        public void onNext(ApplyResponse response) {
            responses++;
        }

        @Override
        public void onError(Throwable failed) {
            failures.add(failed);
        }

        @Override
        public void onCompleted() {
            completed++;
        }
    }
}
