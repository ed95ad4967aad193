package org.morphogen.node.control;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.morphogen.failure.FailureReason;
import org.morphogen.hash.Bytes32;
import org.morphogen.node.round.ArrivingPublication;
import org.morphogen.node.round.HeldRounds;
import org.morphogen.protocol.v1.GetPublicationRequest;
import org.morphogen.protocol.v1.PublicationPart;
import org.morphogen.protocol.v1.PutPublicationPart;
import org.morphogen.protocol.v1.PutPublicationResponse;
import org.morphogen.protocol.v1.PutPublicationStart;
import org.morphogen.round.FileParts;
import org.morphogen.round.RoundId;
import org.morphogen.server.grpc.StreamSender;

/**
 * Receives publications of rounds from the leader, and hands them out to it.
 *
 * @param requireTerm throws if a leader of this term is not the party's newest
 */
record RoundCalls(HeldRounds rounds, LongConsumer requireTerm) {
    StreamObserver<PutPublicationPart> put(StreamObserver<PutPublicationResponse> caller) {
        return new StreamObserver<>() {
            private Optional<ArrivingPublication> arriving = Optional.empty();

            @Override
            public void onNext(PutPublicationPart part) {
                if (part.hasStart() && arriving.isPresent()) {
                    throw FailureReason.REQUEST_INVALID.because("start: must be sent only once.");
                }
                if (part.hasStart()) {
                    arriving = Optional.of(begin(part.getStart()));
                } else {
                    add(part.getRecords());
                }
            }

            private void add(ByteString records) {
                try {
                    arriving.orElseThrow(() -> FailureReason.REQUEST_INVALID.because("start: is missing."))
                            .add(records);
                } catch (RuntimeException e) {
                    // The call ends with this failure, and nothing else comes.
                    arriving.ifPresent(ArrivingPublication::close);
                    throw e;
                }
            }

            @Override
            public void onError(Throwable failed) {
                arriving.ifPresent(ArrivingPublication::close);
                arriving = Optional.empty();
            }

            @Override
            public void onCompleted() {
                try {
                    arriving.orElseThrow(() -> FailureReason.REQUEST_INVALID.because("start: is missing."))
                            .finish();
                    caller.onNext(PutPublicationResponse.getDefaultInstance());
                    caller.onCompleted();
                } finally {
                    arriving.ifPresent(ArrivingPublication::close);
                }
            }
        };
    }

    private ArrivingPublication begin(PutPublicationStart start) {
        requireTerm.accept(start.getTerm());
        return rounds.arrival(
                RoundId.of(start.getId().toByteArray()),
                Bytes32.of(start.getSha256().toByteArray()));
    }

    void get(GetPublicationRequest request, StreamObserver<PublicationPart> caller) {
        requireTerm.accept(request.getTerm());
        FileParts file = new FileParts(rounds.publication(
                RoundId.of(request.getId().toByteArray()),
                Bytes32.of(request.getSha256().toByteArray())));
        Iterator<PublicationPart> parts = new Iterator<>() {
            @Override
            public boolean hasNext() {
                return file.hasNext();
            }

            @Override
            public PublicationPart next() {
                return PublicationPart.newBuilder().setRecords(file.next()).build();
            }
        };
        StreamSender.start(caller, parts, file::close);
    }
}
