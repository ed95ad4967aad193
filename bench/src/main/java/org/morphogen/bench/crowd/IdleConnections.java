package org.morphogen.bench.crowd;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.morphogen.transport.Endpoint;

/** Connections from many addresses that begin HTTP/2, and then say nothing. */
final class IdleConnections implements AutoCloseable {
    static final int ADDRESSES = 64;

    /** The preface, and an empty SETTINGS frame. */
    private static final byte[] HELLO =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

    private final List<SocketChannel> sockets = new ArrayList<>();

    /** Opens {@code count} connections, one address after another; the server may close any of them. */
    IdleConnections(Endpoint to, int count) throws IOException {
        try {
            for (int i = 0; i < count; i++) {
                SocketChannel socket = SocketChannel.open();
                sockets.add(socket);
                socket.bind(new InetSocketAddress("127.2.0." + (1 + i * ADDRESSES / count), 0));
                socket.connect(new InetSocketAddress(to.host(), to.port()));
                greet(socket);
            }
        } catch (IOException e) {
            close();
            throw new IOException("Cannot open " + count + " connections; raise 'ulimit -n': " + e.getMessage(), e);
        }
    }

    /** Waits for the server's own settings, so that all are accepted or refused when the measurement begins. */
    private static void greet(SocketChannel socket) throws IOException {
        try {
            socket.write(ByteBuffer.wrap(HELLO));
            socket.read(ByteBuffer.allocate(1));
        } catch (IOException refused) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        for (SocketChannel socket : sockets) {
            socket.close();
        }
    }
}
