package org.morphogen.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.morphogen.protocol.v1.FetchRequest;
import org.morphogen.protocol.v1.FilePiece;
import org.morphogen.server.fairness.Peer;

final class BoundedCallTest {
    private static final FilePiece ANSWER = FilePiece.newBuilder()
            .setData(ByteString.copyFrom(new byte[100 << 10]))
            .build();

    private final OpenCalls calls = new OpenCalls(20, 1 << 20, () -> 0);
    private final Network network = new Network();

    /**
     * The network may take an answer at any time, and the service may see that before the call is told of it. A client
     * that reads fast would otherwise be taken for one that reads nothing.
     */
    @Test
    void whatTheNetworkHasTakenDoesNotWaitWhenTheNextAnswerComes() {
        OpenCall counted = new OpenCall(calls);
        assertThat(counted.admit(Peer.LOCAL, calls.calls())).isTrue();
        BoundedCall<FetchRequest, FilePiece> call = new BoundedCall<>(network, counted);

        for (int i = 0; i < 3; i++) {
            call.sendMessage(ANSWER);
            assertThat(calls.bytes().taken()).isEqualTo(ANSWER.getSerializedSize());
            network.hasTakenAll = true;
        }
    }

    /** A connection whose client reads when the test says so. */
    private static final class Network extends ServerCall<BoundedRequest<FetchRequest>, FilePiece> {
        private boolean hasTakenAll = true;

        @Override
        public boolean isReady() {
            return hasTakenAll;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(FilePiece answer) {
            hasTakenAll = false;
        }

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<BoundedRequest<FetchRequest>, FilePiece> getMethodDescriptor() {
            throw new UnsupportedOperationException("no call with limits needs to know its method");
        }
    }
}
