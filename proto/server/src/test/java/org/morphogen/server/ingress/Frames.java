package org.morphogen.server.ingress;

import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Flags;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** HTTP/2 frames as bytes, for what gRPC's clients and servers would not send. */
final class Frames {
    static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

    private static final int HEADER_BYTES = 9;

    record Frame(int type, int stream, ByteBuffer payload) {}

    private Frames() {}

    static byte[] settings() {
        return of(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
    }

    /** Returns a request for the front page: the entries GET, http and / of HPACK's static table. */
    static byte[] get(int stream) {
        byte[] headers = {(byte) 0x82, (byte) 0x86, (byte) 0x84};
        return of(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS | Http2Flags.END_STREAM, stream, headers);
    }

    static byte[] ping(int flags) {
        return of(Http2FrameTypes.PING, flags, 0, new byte[Long.BYTES]);
    }

    static byte[] of(int type, int flags, int stream, byte[] payload) {
        return ByteBuffer.allocate(HEADER_BYTES + payload.length)
                .putInt(payload.length << Byte.SIZE | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array();
    }

    static Frame read(InputStream from) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(from.readNBytes(HEADER_BYTES));
        byte[] payload = from.readNBytes(header.getInt(0) >>> Byte.SIZE);
        return new Frame(header.get(3), header.getInt(5), ByteBuffer.wrap(payload));
    }
}
