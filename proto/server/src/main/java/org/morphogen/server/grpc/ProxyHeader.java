package org.morphogen.server.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the header of the PROXY protocol, version 1 or 2, with which a proxy begins a connection. Its decoder stays out of
 * the pipeline, which gRPC builds. Not thread-safe.
 */
final class ProxyHeader {
    private static final int MAX_TLV_BYTES = 4096;
    private static final int MAX_LINE_BYTES = 108;
    /** The start of a header of version 1, up to where one of its ports begins. */
    private static final Pattern BEFORE_PORT = Pattern.compile("PROXY TCP[46] \\S+ \\S+ (\\d+ )?");

    private final EmbeddedChannel decoder = new EmbeddedChannel(new HAProxyMessageDecoder(MAX_TLV_BYTES));
    private final StringBuilder line = new StringBuilder();

    /** A whole header. */
    static final class Read {
        private final Optional<InetAddress> client;
        private final byte[] rest;

        private Read(Optional<InetAddress> client, byte[] rest) {
            this.client = client;
            this.rest = rest;
        }

        /** Returns empty if the proxy speaks for itself, as in a health check. */
        Optional<InetAddress> client() {
            return client;
        }

        /** Returns what came behind the header. */
        byte[] rest() {
            return rest;
        }
    }

    ProxyHeader() {
        // Buffers on the heap need not be released when a connection ends within its header.
        decoder.config().setAllocator(new UnpooledByteBufAllocator(false, true));
    }

    /** Takes the next bytes of the connection; empty while more are needed. Throws a RuntimeException if they are no header. */
    Optional<Read> add(byte[] bytes) {
        decoder.writeInbound(Unpooled.wrappedBuffer(withoutPortZero(bytes)));
        HAProxyMessage header = decoder.readInbound();
        if (header == null) {
            return Optional.empty();
        }
        try {
            ByteArrayOutputStream rest = new ByteArrayOutputStream();
            for (ByteBuf more = decoder.readInbound(); more != null; more = decoder.readInbound()) {
                rest.writeBytes(ByteBufUtil.getBytes(more));
                more.release();
            }
            return Optional.of(new Read(client(header), rest.toByteArray()));
        } finally {
            header.release();
        }
    }

    /** Turns port 0 into 1: Netty refuses it in version 1, Tor sends it for some circuits, and nothing here uses ports. */
    private byte[] withoutPortZero(byte[] bytes) {
        byte[] changed = bytes.clone();
        for (int i = 0; i < bytes.length && line.length() < MAX_LINE_BYTES; i++) {
            if (bytes[i] == '0' && BEFORE_PORT.matcher(line).matches()) {
                changed[i] = '1';
            }
            line.append((char) Byte.toUnsignedInt(bytes[i]));
        }
        return changed;
    }

    private static Optional<InetAddress> client(HAProxyMessage header) {
        return switch (header.proxiedProtocol().addressFamily()) {
            case AF_IPv4, AF_IPv6 -> Optional.of(InetAddress.ofLiteral(header.sourceAddress()));
            case AF_UNSPEC, AF_UNIX -> Optional.empty();
        };
    }
}
