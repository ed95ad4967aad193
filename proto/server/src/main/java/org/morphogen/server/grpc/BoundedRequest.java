package org.morphogen.server.grpc;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor.Marshaller;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * A request from an outside caller, or the reason to refuse it if it is too long or does not parse. The reason is a
 * value, since an exception would make gRPC log a stack trace each time.
 *
 * @param message absent if the message is refused
 * @param refusal the reason, if the message is refused
 * @param wireBytes length of the message as received
 */
record BoundedRequest<Q>(Optional<Q> message, Optional<MorphogenException> refusal, int wireBytes) {
    /**
     * Requests with more bytes than this are parsed a few at a time: their small fields can become objects fifty times
     * as large.
     */
    private static final int LONG_BYTES = 64 << 10;

    private static final Semaphore LONG_MESSAGES = new Semaphore(2);

    /**
     * Returns a gRPC marshaller that reads requests of the type of {@code example}. It refuses those of more than
     * {@code maxBytes} and drops unknown fields.
     */
    static <Q extends Message> Marshaller<BoundedRequest<Q>> marshaller(Q example, int maxBytes) {
        @SuppressWarnings("unchecked")
        Parser<Q> parser = DiscardUnknownFieldsParser.wrap((Parser<Q>) example.getParserForType());
        return new Marshaller<>() {
            @Override
            public InputStream stream(BoundedRequest<Q> request) {
                throw new UnsupportedOperationException("a server sends no requests");
            }

            @Override
            public BoundedRequest<Q> parse(InputStream in) {
                return read(parser, in, maxBytes);
            }
        };
    }

    private static <Q> BoundedRequest<Q> read(Parser<Q> parser, InputStream in, int maxBytes) {
        int wireBytes = 0;
        try {
            wireBytes = in.available();
            if (wireBytes > maxBytes) {
                return refused(tooLarge(maxBytes), wireBytes);
            }
            return new BoundedRequest<>(Optional.of(parse(parser, in, wireBytes)), Optional.empty(), wireBytes);
        } catch (IOException e) {
            return refused(
                    FailureReason.REQUEST_INVALID.because("The message is not a valid request for this call."),
                    wireBytes);
        }
    }

    static MorphogenException tooLarge(int maxBytes) {
        return FailureReason.REQUEST_TOO_LARGE
                .because("The message is too long; the limit is " + maxBytes + " bytes.")
                .with("limit", Integer.toString(maxBytes));
    }

    private static <Q> Q parse(Parser<Q> parser, InputStream in, int bytes) throws IOException {
        if (bytes <= LONG_BYTES) {
            return parser.parseFrom(in.readNBytes(bytes));
        }
        LONG_MESSAGES.acquireUninterruptibly();
        try {
            return parser.parseFrom(in.readNBytes(bytes));
        } finally {
            LONG_MESSAGES.release();
        }
    }

    private static <Q> BoundedRequest<Q> refused(MorphogenException failure, int wireBytes) {
        return new BoundedRequest<>(Optional.empty(), Optional.of(failure), wireBytes);
    }
}
