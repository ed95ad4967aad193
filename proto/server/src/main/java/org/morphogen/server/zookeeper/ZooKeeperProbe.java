package org.morphogen.server.zookeeper;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.curator.framework.state.ConnectionState;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.tls.RecordingTrust;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.HandshakeProblem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries to reach ZooKeeper's servers while there is no session, and logs what is wrong: a host's name, a certificate,
 * or TLS at only one side. ZooKeeper's own client only tries again and again.
 */
final class ZooKeeperProbe {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperProbe.class);
    private static final int CONNECT_MILLIS = 5_000;
    /** For a server to refuse this process's certificate, which it does after the handshake. */
    private static final int REFUSAL_MILLIS = 5_000;

    private static final String UNKNOWN_HOST = "its host name cannot be resolved";
    private static final String NO_TLS = "it speaks plain text, as 'morphogen zookeeper' does; remove"
            + " zookeeper.keyStore and zookeeper.trustStore, or name the server's secureClientPort";

    private final ZooKeeperSettings settings;
    private final HandshakeProblem problem;
    private final AtomicBoolean running = new AtomicBoolean();

    ZooKeeperProbe(ZooKeeperSettings settings) {
        this.settings = settings;
        this.problem = new HandshakeProblem(
                "zookeeper.trustStore", settings.trustStore(), "zookeeper.keyStore", settings.keyStore());
    }

    /**
     * Probes each ZooKeeper server in the background, to log why no session can be opened: now, and whenever the
     * session is lost.
     */
    static void whileAway(CuratorFramework client, ZooKeeperSettings settings) {
        ZooKeeperProbe trial = new ZooKeeperProbe(settings);
        client.getConnectionStateListenable().addListener((same, state) -> {
            if (state == ConnectionState.LOST) {
                trial.start(client);
            }
        });
        trial.start(client);
    }

    private void start(CuratorFramework client) {
        if (running.compareAndSet(false, true)) {
            Thread.ofVirtual().name("zookeeper-trial").start(() -> {
                try {
                    if (hasTls() || staysAway(client)) {
                        settings.servers().forEach(this::logProblem);
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                } finally {
                    running.set(false);
                }
            });
        }
    }

    private static boolean staysAway(CuratorFramework client) throws InterruptedException {
        return !client.blockUntilConnected(CONNECT_MILLIS, TimeUnit.MILLISECONDS)
                && client.getState() == CuratorFrameworkState.STARTED;
    }

    private void logProblem(Endpoint server) {
        problem(server).ifPresent(text -> LOG.warn("ZooKeeper server {}: {}. Retrying.", server, text));
    }

    private boolean hasTls() {
        return settings.keyStore().isPresent();
    }

    /** Returns what is wrong with a server's name or with TLS; empty if nothing is, or the server is down. */
    Optional<String> problem(Endpoint server) {
        return new InetSocketAddress(server.host(), server.port()).isUnresolved()
                ? Optional.of(UNKNOWN_HOST)
                : tlsProblem(server, true);
    }

    /** Returns why there is no TCP connection to a server; empty if there is one. */
    static Optional<String> absence(Endpoint server) {
        try (Socket socket = new Socket()) {
            connect(socket, server);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e instanceof UnknownHostException ? UNKNOWN_HOST : "it is not responding");
        }
    }

    /**
     * Returns what a server's answers prove to be wrong with TLS. A closed connection proves nothing, since a server
     * without a quorum closes it too.
     *
     * @param awaitsRefusal whether to wait some seconds for the server to refuse this process's certificate
     */
    Optional<String> tlsProblem(Endpoint server, boolean awaitsRefusal) {
        if (!hasTls()) {
            return speaksPlainText(server) || RecordingTrust.chainAt(server).isEmpty()
                    ? Optional.empty()
                    : Optional.of("it speaks TLS; set zookeeper.keyStore and zookeeper.trustStore");
        }
        try {
            shakeHands(server, awaitsRefusal);
            return Optional.empty();
        } catch (IOException | GeneralSecurityException e) {
            return problem.in(e).or(() -> Optional.of(NO_TLS).filter(_ -> speaksPlainText(server)));
        } catch (MorphogenException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** ZooKeeper answers {@code srvr} with its version, or says that it is not serving or forbids the command. */
    private static boolean speaksPlainText(Endpoint server) {
        try (Socket socket = new Socket()) {
            connect(socket, server);
            socket.getOutputStream().write("srvr\n".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(9), StandardCharsets.US_ASCII)
                    .matches("Zookeeper|This ZooK|srvr is n");
        } catch (IOException e) {
            return false;
        }
    }

    private static void connect(Socket socket, Endpoint server) throws IOException {
        socket.connect(new InetSocketAddress(server.host(), server.port()), CONNECT_MILLIS);
        socket.setSoTimeout(CONNECT_MILLIS);
    }

    private void shakeHands(Endpoint server, boolean awaitsRefusal) throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {ZooKeeperTlsCheck.identity(settings.keyStore().orElseThrow())},
                new TrustManager[] {
                    ZooKeeperTlsCheck.authorities(settings.trustStore().orElseThrow())
                },
                null);
        try (Socket plain = new Socket()) {
            connect(plain, server);
            try (SSLSocket secured =
                    (SSLSocket) context.getSocketFactory().createSocket(plain, server.host(), server.port(), true)) {
                secured.startHandshake();
                if (awaitsRefusal) {
                    secured.setSoTimeout(REFUSAL_MILLIS);
                    waitForRefusal(secured);
                }
            }
        }
    }

    private static void waitForRefusal(SSLSocket secured) throws IOException {
        try {
            secured.getInputStream().read();
        } catch (SocketTimeoutException e) {
            // The server waits for the first request, so it has accepted the certificate.
        }
    }
}
