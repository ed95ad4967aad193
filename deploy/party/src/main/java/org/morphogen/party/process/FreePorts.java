package org.morphogen.party.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.Endpoint;

/**
 * Finds free loopback ports and returns each only once. The ports are below the range that operating systems use for
 * outgoing connections, so none of this program's connections can occupy one before its server starts. Each cluster
 * reserves a block of {@value #IN_A_ROW} ports by listening on the first, so that clusters on the same machine use
 * different ports.
 */
public final class FreePorts implements AutoCloseable {
    private static final int FIRST = 20_000;
    private static final int END = 30_000;
    private static final int IN_A_ROW = 100;
    private static final int TRIES = 1_000;

    private final ServerSocket claim = claim();
    private int last = claim.getLocalPort();

    /** Returns a free loopback endpoint. */
    public synchronized Endpoint next() {
        while (++last < claim.getLocalPort() + IN_A_ROW) {
            try (ServerSocket free = listen(last)) {
                return new Endpoint("127.0.0.1", free.getLocalPort());
            } catch (IOException ignored) {
                // This port is in use; the loop tries the next one.
            }
        }
        throw noneFree();
    }

    private static ServerSocket claim() {
        for (int i = 0; i < TRIES; i++) {
            int row = ThreadLocalRandom.current().nextInt((END - FIRST) / IN_A_ROW);
            try {
                return listen(FIRST + row * IN_A_ROW);
            } catch (IOException ignored) {
                // This block of ports is in use; the loop tries another one.
            }
        }
        throw noneFree();
    }

    private static ServerSocket listen(int port) throws IOException {
        ServerSocket socket = new ServerSocket();
        try {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return socket;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static MorphogenException noneFree() {
        return FailureReason.UNAVAILABLE.because(
                "No free port found between " + FIRST + " and " + END + " on 127.0.0.1.");
    }

    /** Returns the first of this many ports in a row. */
    public Endpoint consecutive(int count) {
        Endpoint first = next();
        for (int last = first.port(); last < first.port() + count - 1; ) {
            Endpoint next = next();
            first = next.port() == last + 1 ? first : next;
            last = next.port();
        }
        return first;
    }

    /** Releases the reserved block of ports. */
    @Override
    public void close() {
        try {
            claim.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
