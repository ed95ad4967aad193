package org.morphogen.server.web;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.List;

/**
 * Reads the frames of a WebSocket (RFC 6455) as they come, in pieces. Netty's own decoder waits until a frame is whole, and can
 * keep the memory of a long one while the next is incomplete; strangers could fill a server with that.
 */
final class WebSocketFrameDecoder extends ByteToMessageDecoder {
    static final int CONTINUATION = 0;
    static final int BINARY = 2;
    static final int CLOSE = 8;
    static final int PING = 9;
    static final int PONG = 10;

    private static final int END_OF_MESSAGE = 0x80;
    private static final int EXTENSIONS = 0x70;
    private static final int KIND = 0x0f;
    private static final int MASKED = 0x80;
    private static final int SHORT_LENGTH = 126;
    private static final int LONG_LENGTH = 127;
    private static final int MAX_CONTROL_BYTES = 125;

    private final byte[] mask = new byte[4];
    private boolean inFrame;
    private int kind;
    private boolean endsMessage;
    private long remaining;
    private int masked;

    /**
     * A piece of a message, or a whole control frame.
     *
     * @param remaining the bytes that its frame has announced beyond it
     * @param last whether the message ends with it
     */
    record Piece(int kind, ByteString bytes, long remaining, boolean last) {}

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (!inFrame && !beginFrame(in)) {
            return;
        }
        if (kind >= CLOSE && in.readableBytes() < remaining) {
            return;
        }
        byte[] bytes = new byte[(int) Math.min(remaining, in.readableBytes())];
        in.readBytes(bytes);
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] ^= mask[masked++ & 3];
        }
        remaining -= bytes.length;
        inFrame = remaining > 0;
        out.add(new Piece(kind, UnsafeByteOperations.unsafeWrap(bytes), remaining, endsMessage && !inFrame));
    }

    /** Reads what stands before the content, if all of that is there. */
    private boolean beginFrame(ByteBuf in) {
        if (in.readableBytes() < 2) {
            return false;
        }
        int first = in.getUnsignedByte(in.readerIndex());
        int second = in.getUnsignedByte(in.readerIndex() + 1);
        int length = second & ~MASKED;
        int lengthBytes = length == SHORT_LENGTH ? Short.BYTES : length == LONG_LENGTH ? Long.BYTES : 0;
        if (in.readableBytes() < 2 + lengthBytes + mask.length) {
            return false;
        }
        in.skipBytes(2);
        remaining = lengthBytes == 0 ? length : lengthBytes == Short.BYTES ? in.readUnsignedShort() : in.readLong();
        in.readBytes(mask);
        masked = 0;
        kind = first & KIND;
        endsMessage = (first & END_OF_MESSAGE) != 0;
        inFrame = true;
        boolean isControl = kind >= CLOSE;
        if ((first & EXTENSIONS) != 0
                || (second & MASKED) == 0
                || remaining < 0
                || (isControl && (remaining > MAX_CONTROL_BYTES || !endsMessage))) {
            throw new CorruptedFrameException("invalid or unsupported WebSocket frame");
        }
        return true;
    }
}
