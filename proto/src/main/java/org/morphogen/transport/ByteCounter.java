package org.morphogen.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.concurrent.atomic.LongAdder;

/** Counts the bytes of gRPC messages as they travel, without those of HTTP/2, TLS and TCP. Thread-safe. */
public final class ByteCounter implements ClientInterceptor {
    private final LongAdder sent = new LongAdder();
    private final LongAdder received = new LongAdder();

    public long sent() {
        return sent.sum();
    }

    public long received() {
        return received.sum();
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return next.newCall(method, options.withStreamTracerFactory(new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return new Tracer();
            }
        }));
    }

    private final class Tracer extends ClientStreamTracer {
        @Override
        public void outboundWireSize(long bytes) {
            sent.add(bytes);
        }

        @Override
        public void inboundWireSize(long bytes) {
            received.add(bytes);
        }
    }
}
