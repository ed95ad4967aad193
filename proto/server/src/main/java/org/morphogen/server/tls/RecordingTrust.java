package org.morphogen.server.tls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TrustedCas;

/** Keeps the chain that a server shows in one handshake, whether or not it is trusted. Thread-safe. */
public final class RecordingTrust implements X509TrustManager {
    private static final int TIMEOUT_MILLIS = 5_000;

    private final X509TrustManager authorities;
    private volatile List<X509Certificate> shown = List.of();

    public RecordingTrust(X509TrustManager authorities) {
        this.authorities = authorities;
    }

    /** Returns the chain that a server shows, unverified; empty if nothing answers there with TLS. Sends no data. */
    public static List<X509Certificate> chainAt(Endpoint server) {
        RecordingTrust trust = new RecordingTrust(TrustedCas.ofJava());
        try (Socket plain = new Socket()) {
            plain.connect(new InetSocketAddress(server.host(), server.port()), TIMEOUT_MILLIS);
            plain.setSoTimeout(TIMEOUT_MILLIS);
            try (SSLSocket secured = (SSLSocket)
                    trust.newContext().getSocketFactory().createSocket(plain, server.host(), server.port(), true)) {
                secured.startHandshake();
            }
        } catch (IOException e) {
            // A chain that failed the handshake is recorded too.
        }
        return trust.shown();
    }

    /** Returns a context that has no session to resume, so that the server must show its certificate. */
    public SSLContext newContext() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {this}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java has no TLS", e);
        }
    }

    /** Returns the chain, with the server's own certificate first; empty before a handshake. */
    public List<X509Certificate> shown() {
        return shown;
    }

    /** Checks the chain alone. Java adds the check of the host's name to a trust manager of this type. */
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        shown = List.of(chain);
        authorities.checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        authorities.checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
