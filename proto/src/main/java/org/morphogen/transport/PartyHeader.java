package org.morphogen.transport;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import org.morphogen.failure.FailureCodec;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * The header {@code morphogen-party} of every response, which states the party that the server belongs to. The server
 * sends it when a call begins, before it has read a message, so a client can wait for it before it sends keys. This
 * stops a client that is configured with the same server for both parties, however its address is written.
 */
public final class PartyHeader {
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("morphogen-party", Metadata.ASCII_STRING_MARSHALLER);

    private PartyHeader() {}

    /** Returns the service, extended to send this header at the beginning of each of its calls. */
    public static BindableService withParty(int party, BindableService service) {
        ServerInterceptor stating = new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                Metadata stated = new Metadata();
                stated.put(HEADER, Integer.toString(party));
                call.sendHeaders(stated);
                return next.startCall(new HeadersSent<>(call), headers);
            }
        };
        return () -> ServerInterceptors.intercept(service, stating);
    }

    /**
     * Returns a client interceptor that checks to which party the server belongs. A call is not ready for messages
     * until the server has stated the expected party; the call fails with PARTY_MISBEHAVES if the server states another
     * party or none. This protects only streams that wait until the call is ready.
     */
    public static ClientInterceptor expecting(int party) {
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                return new HeldBack<>(next.newCall(method, options), Integer.toString(party));
            }
        };
    }

    private static final class HeadersSent<Q, A> extends SimpleForwardingServerCall<Q, A> {
        HeadersSent(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendHeaders(Metadata headers) {
            // Send nothing: the headers were sent when the call began, and no service here adds others.
        }
    }

    private static final class HeldBack<Q, A> extends SimpleForwardingClientCall<Q, A> {
        private final String expected;
        private volatile boolean stated;

        HeldBack(ClientCall<Q, A> call, String expected) {
            super(call);
            this.expected = expected;
        }

        @Override
        public boolean isReady() {
            return stated && super.isReady();
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            super.start(new Checking(listener), headers);
        }

        /**
         * Checks the party that the server states in the header of its response. gRPC calls the methods one after
         * another.
         */
        private final class Checking extends SimpleForwardingClientCallListener<A> {
            private @Nullable StatusRuntimeException refusal;

            Checking(Listener<A> listener) {
                super(listener);
            }

            @Override
            public void onHeaders(Metadata headers) {
                String found = headers.get(HEADER);
                if (!expected.equals(found)) {
                    refusal = FailureCodec.toStatus(wrongParty(expected, found));
                    cancel("The server does not belong to the expected party.", refusal);
                    return;
                }
                stated = true;
                super.onHeaders(headers);
                // Report again that the call is ready for messages: gRPC may have done so earlier, when isReady() still
                // returned false.
                super.onReady();
            }

            @Override
            public void onMessage(A message) {
                if (refusal == null) {
                    super.onMessage(message);
                }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                if (refusal == null) {
                    super.onClose(status, trailers);
                } else {
                    Metadata details = refusal.getTrailers();
                    super.onClose(refusal.getStatus(), details == null ? new Metadata() : details);
                }
            }
        }
    }

    private static MorphogenException wrongParty(String expected, @Nullable String found) {
        String shown = found == null ? "none" : found.matches("[01]") ? found : "something else";
        return FailureReason.PARTY_MISBEHAVES
                .because("this server should belong to party " + expected + " but reports " + shown
                        + "; no query was sent to it. One process must not serve both parties: check the endpoints.")
                .with("expected", expected)
                .with("found", shown);
    }
}
