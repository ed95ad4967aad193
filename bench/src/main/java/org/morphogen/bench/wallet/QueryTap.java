package org.morphogen.bench.wallet;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.morphogen.bench.wave.Table;
import org.morphogen.protocol.v1.QueryAnswer;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.protocol.v1.QueryServiceGrpc;

/**
 * Finds the queries and answers in a copy of a connection's bytes. A gRPC proxy would bring its own flow control into the
 * measured times. Each direction is used by one thread.
 */
final class QueryTap {
    private static final String PATH = "/" + QueryServiceGrpc.getQueryMethod().getFullMethodName();
    private static final int PREFACE_BYTES = 24;
    /** A gRPC message follows a flag and its length. */
    private static final int PREFIX_BYTES = 5;

    private final WaveLog log;
    private final Set<Integer> queryStreams = ConcurrentHashMap.newKeySet();
    private final Map<Long, Runnable> unanswered = new ConcurrentHashMap<>();

    private interface Listener {
        void onMessage(ByteBuffer message) throws IOException;
    }

    QueryTap(WaveLog log) {
        this.log = log;
    }

    /** Returns what takes the gateway's bytes. */
    Consumer<ByteBuffer> up() {
        return reader(PREFACE_BYTES, message -> {
            QueryRequest query = QueryRequest.parseFrom(message);
            if (!query.getCancel()) {
                unanswered.put(
                        query.getQueryId(),
                        log.query(
                                Table.named(query.getTable()), query.getWays(0).getKeysCount()));
            }
        });
    }

    /** Returns what takes the node's bytes. */
    Consumer<ByteBuffer> down() {
        return reader(
                0,
                message -> Optional.ofNullable(
                                unanswered.remove(QueryAnswer.parseFrom(message).getQueryId()))
                        .ifPresent(Runnable::run));
    }

    private Consumer<ByteBuffer> reader(int prefaceBytes, Listener listener) {
        EmbeddedChannel channel = new EmbeddedChannel(new Frames(prefaceBytes, new Messages(listener)));
        // The garbage collector frees these buffers, so the tap need not be closed.
        channel.config().setAllocator(new UnpooledByteBufAllocator(false, true));
        return bytes -> channel.writeInbound(Unpooled.copiedBuffer(bytes));
    }

    private static final class Frames extends ByteToMessageDecoder {
        private final DefaultHttp2FrameReader reader = new DefaultHttp2FrameReader(false);
        private final Messages messages;
        private int prefaceBytes;

        Frames(int prefaceBytes, Messages messages) {
            this.prefaceBytes = prefaceBytes;
            this.messages = messages;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) throws Http2Exception {
            reader.maxFrameSize(Http2CodecUtil.MAX_FRAME_SIZE_UPPER_BOUND);
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Http2Exception {
            if (in.readableBytes() >= prefaceBytes) {
                reader.readFrame(context, in.skipBytes(prefaceBytes), messages);
                prefaceBytes = 0;
            }
        }
    }

    private final class Messages extends Http2FrameAdapter {
        private final Map<Integer, ByteBuf> partial = new HashMap<>();
        private final Listener listener;

        Messages(Listener listener) {
            this.listener = listener;
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext context, int stream, Http2Headers headers, int padding, boolean isLast) {
            if (PATH.equals(String.valueOf(headers.path()))) {
                queryStreams.add(stream);
            }
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext context,
                int stream,
                Http2Headers headers,
                int parent,
                short weight,
                boolean isExclusive,
                int padding,
                boolean isLast) {
            onHeadersRead(context, stream, headers, padding, isLast);
        }

        @Override
        public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean isLast) {
            if (queryStreams.contains(stream)) {
                drain(partial.computeIfAbsent(stream, _ -> Unpooled.buffer()).writeBytes(data));
            }
            return 0;
        }

        private void drain(ByteBuf bytes) {
            while (bytes.readableBytes() >= PREFIX_BYTES && bytes.readableBytes() >= PREFIX_BYTES + bytes.getInt(1)) {
                int length = bytes.getInt(1);
                try {
                    listener.onMessage(bytes.nioBuffer(PREFIX_BYTES, length));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                bytes.skipBytes(PREFIX_BYTES + length).discardReadBytes();
            }
        }
    }
}
