package org.morphogen.deploy.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.morphogen.transport.Endpoint;

/** Stands before a port on loopback, and passes connections on, ends them, or swallows what they send. Thread-safe. */
public final class Firewall implements AutoCloseable {
    /** What becomes of traffic. A change ends the connections that were disturbed. */
    public enum Rule {
        PASS,
        REJECT,
        DROP
    }

    private final Endpoint behind;
    private final ServerSocket port = new ServerSocket(0, 64, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile Rule rule = Rule.PASS;

    public Firewall(Endpoint behind) throws IOException {
        this.behind = behind;
        Thread.startVirtualThread(this::accept);
    }

    public Endpoint endpoint() {
        return new Endpoint("127.0.0.1", port.getLocalPort());
    }

    /** Returns the lines with which a server listens for clients behind this firewall. */
    public String settings() {
        return "clients:\n  listen: " + behind + "\n  advertise: " + endpoint() + "\n";
    }

    public void set(Rule next) throws IOException {
        rule = next;
        if (next != Rule.DROP) {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket client = port.accept();
                Thread.startVirtualThread(() -> connect(client));
            }
        } catch (IOException closed) {
            sockets.clear();
        }
    }

    private void connect(Socket client) {
        sockets.add(client);
        try (client;
                Socket server = new Socket(behind.host(), behind.port())) {
            if (rule != Rule.REJECT) {
                Thread.startVirtualThread(() -> pass(server, client));
                pass(client, server);
            }
        } catch (IOException refused) {
            // The client sees its connection end, as it would without this firewall.
        } finally {
            sockets.remove(client);
        }
    }

    private void pass(Socket from, Socket to) {
        byte[] bytes = new byte[16 << 10];
        try (from;
                to) {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            for (int read = in.read(bytes); read >= 0; read = in.read(bytes)) {
                if (rule == Rule.PASS) {
                    to.getOutputStream().write(bytes, 0, read);
                }
            }
        } catch (IOException ended) {
            // Both ends are closed now.
        }
    }

    @Override
    public void close() throws IOException {
        set(Rule.REJECT);
        port.close();
    }
}
