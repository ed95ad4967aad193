package org.morphogen.server.zookeeper;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.state.ConnectionState;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.HandshakeProblem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tries to reach ZooKeeper's servers while there is no session, and logs what is wrong: with a host's name, or with a certificate.
 * ZooKeeper's own client only tries again and again.
 */
final class ZooKeeperProbe {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperProbe.class);
    private static final int CONNECT_MILLIS = 5_000;
    /** For a server to refuse this process's certificate, which it does after the handshake. */
    private static final int REFUSAL_MILLIS = 5_000;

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
                trial.start();
            }
        });
        trial.start();
    }

    private void start() {
        if (running.compareAndSet(false, true)) {
            Thread.ofVirtual().name("zookeeper-trial").start(() -> {
                try {
                    settings.servers()
                            .forEach(server -> problem(server)
                                    .ifPresent(text ->
                                            LOG.warn("ZooKeeper server {}: {}. It is tried again.", server, text)));
                } finally {
                    running.set(false);
                }
            });
        }
    }

    /** Returns what is wrong with a server's name or with certificates; empty if nothing is, or the server is down. */
    Optional<String> problem(Endpoint server) {
        InetSocketAddress address = new InetSocketAddress(server.host(), server.port());
        if (address.isUnresolved()) {
            return Optional.of("this machine knows no host of that name");
        }
        if (settings.keyStore().isEmpty() || settings.trustStore().isEmpty()) {
            return Optional.empty();
        }
        try {
            shakeHands(address);
            return Optional.empty();
        } catch (IOException | GeneralSecurityException e) {
            return problem.in(e);
        } catch (MorphogenException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void shakeHands(InetSocketAddress address) throws IOException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {ZooKeeperTlsCheck.identity(settings.keyStore().orElseThrow())},
                new TrustManager[] {
                    ZooKeeperTlsCheck.authorities(settings.trustStore().orElseThrow())
                },
                null);
        try (Socket plain = new Socket()) {
            plain.connect(address, CONNECT_MILLIS);
            plain.setSoTimeout(CONNECT_MILLIS);
            try (SSLSocket secured = (SSLSocket)
                    context.getSocketFactory().createSocket(plain, address.getHostString(), address.getPort(), true)) {
                secured.startHandshake();
                secured.setSoTimeout(REFUSAL_MILLIS);
                waitForRefusal(secured);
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
