package org.morphogen.party.servers;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;
import org.morphogen.transport.Endpoint;

/** Asks a server on this machine whether it is alive. */
record LivenessProbe(Endpoint server, String request, String expected) implements BooleanSupplier {
    private static final int TIMEOUT_MILLIS = 2000;

    static LivenessProbe ofHttp(Endpoint server) {
        return new LivenessProbe(server, "GET /livez HTTP/1.0\r\n\r\n", "HTTP/1.1 200");
    }

    /** A ZooKeeper that has stopped serving still answers, but not with its version. */
    static LivenessProbe ofZooKeeper(Endpoint server) {
        return new LivenessProbe(server, "srvr", "Zookeeper version");
    }

    /** A server of an ensemble is alive without a quorum too. */
    static LivenessProbe ofEnsembleServer(Endpoint server) {
        return new LivenessProbe(server, "ruok", "imok");
    }

    @Override
    public boolean getAsBoolean() {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(
                    new InetSocketAddress(server.isWildcard() ? "127.0.0.1" : server.host(), server.port()),
                    TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(4096), StandardCharsets.US_ASCII).startsWith(expected);
        } catch (IOException _) {
            return false;
        }
    }
}
