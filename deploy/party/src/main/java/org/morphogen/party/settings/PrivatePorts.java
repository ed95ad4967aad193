package org.morphogen.party.settings;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.morphogen.failure.FailureReason;
import org.morphogen.transport.Endpoint;

/** The consecutive loopback ports of a party's servers. */
public record PrivatePorts(int first) {
    private static final int MAX_FIRST = 65_500;

    /** Scripts and monitoring rely on these offsets. */
    public enum Port {
        COORDINATOR(0),
        COORDINATOR_HTTP(1),
        NODE_HTTP(2),
        NODE(3),
        ZOOKEEPER(4),
        COORDINATOR_CLIENTS(5),
        COORDINATOR_WEB(6),
        NODE_CLIENTS(7),
        NODE_WEB(8);

        private final int offset;

        Port(int offset) {
            this.offset = offset;
        }
    }

    public PrivatePorts {
        if (first < 1 || first > MAX_FIRST) {
            throw FailureReason.SETTINGS_INVALID.because("--private-ports: must be from 1 to " + MAX_FIRST + ".");
        }
    }

    public Endpoint of(Port port) {
        return new Endpoint("127.0.0.1", first + port.offset);
    }

    /** Fails with SETTINGS_INVALID if a port is taken, or is meant to be the public one. */
    public void requireFree(Endpoint publicPort) {
        for (Port port : Port.values()) {
            Endpoint endpoint = of(port);
            if (endpoint.port() == publicPort.port() || !isFree(endpoint)) {
                throw FailureReason.SETTINGS_INVALID
                        .because("The party's servers need " + endpoint + ", which is already in use.")
                        .advising("Stop the process listening there, or set the first of nine free ports with"
                                + " --private-ports.");
            }
        }
    }

    private static boolean isFree(Endpoint endpoint) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(endpoint.host(), endpoint.port()));
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
