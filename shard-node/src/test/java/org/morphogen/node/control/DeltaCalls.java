package org.morphogen.node.control;

import io.grpc.stub.StreamObserver;
import java.util.function.Function;
import org.morphogen.epoch.Delta;
import org.morphogen.epoch.DeltaCodec;
import org.morphogen.epoch.Epoch;
import org.morphogen.protocol.v1.ApplyPart;
import org.morphogen.protocol.v1.ApplyResponse;
import org.morphogen.protocol.v1.DeltaMessage;
import org.morphogen.snapshot.Manifest;

/** The node's side of calls that send deltas, for tests without a server. */
public final class DeltaCalls {
    private DeltaCalls() {}

    /**
     * Receives the parts of one delta. Passes the complete delta to {@code apply}, and the resulting head to the
     * caller.
     */
    public static StreamObserver<ApplyPart> open(
            StreamObserver<ApplyResponse> caller, Manifest manifest, Function<Delta, Epoch> apply) {
        DeltaReceiver receiver = new DeltaReceiver(
                caller,
                Runtime.getRuntime().maxMemory(),
                _ -> {},
                received -> ApplyResponse.newBuilder()
                        .setHead(DeltaCodec.write(apply.apply(whole(received, manifest))))
                        .build());
        return new Reporting(receiver, caller);
    }

    /** Passes what the receiver throws to the caller, as a server does. */
    private record Reporting(DeltaReceiver receiver, StreamObserver<ApplyResponse> caller)
            implements StreamObserver<ApplyPart> {
        @Override
        public void onNext(ApplyPart part) {
            receiver.onNext(part);
        }

        @Override
        public void onError(Throwable broken) {
            receiver.onError(broken);
        }

        @Override
        public void onCompleted() {
            try {
                receiver.onCompleted();
            } catch (RuntimeException e) {
                caller.onError(e);
            }
        }
    }

    private static Delta whole(DeltaReceiver.Received received, Manifest manifest) {
        return DeltaCodec.read(
                DeltaMessage.newBuilder()
                        .setHeader(received.start().getHeader())
                        .setOverflow(received.overflow())
                        .addAllPieces(received.pieces())
                        .build(),
                manifest);
    }
}
