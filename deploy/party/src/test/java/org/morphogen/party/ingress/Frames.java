package org.morphogen.party.ingress;

import io.grpc.MethodDescriptor;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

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
        return get(stream, Http2Flags.END_STREAM);
    }

    static byte[] get(int stream, int flags) {
        byte[] headers = {(byte) 0x82, (byte) 0x86, (byte) 0x84};
        return of(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS | flags, stream, headers);
    }

    /** Returns the start of a gRPC call: POST and http from HPACK's static table, then literal headers. */
    static byte[] call(int stream, MethodDescriptor<?, ?> method) {
        ByteArrayOutputStream headers = new ByteArrayOutputStream();
        headers.writeBytes(new byte[] {(byte) 0x83, (byte) 0x86});
        addLiteral(headers, ":path", "/" + method.getFullMethodName());
        addLiteral(headers, "content-type", ProxiedCall.CONTENT_TYPE);
        addLiteral(headers, "te", "trailers");
        return of(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, headers.toByteArray());
    }

    private static void addLiteral(ByteArrayOutputStream headers, String name, String value) {
        headers.write(0);
        for (String text : List.of(name, value)) {
            headers.write(text.length());
            headers.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
        }
    }

    static byte[] cancel(int stream) {
        return of(Http2FrameTypes.RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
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

    /** Skips frames of other types. */
    static Frame next(int type, Socket from) throws IOException {
        while (true) {
            Frame frame = read(from.getInputStream());
            if (frame.type() == type) {
                return frame;
            }
        }
    }

    static Frame read(InputStream from) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(from.readNBytes(HEADER_BYTES));
        byte[] payload = from.readNBytes(header.getInt(0) >>> Byte.SIZE);
        return new Frame(header.get(3), header.getInt(5), ByteBuffer.wrap(payload));
    }
}
