package org.morphogen.transport;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Whom this process believes: the authorities of a file, read again when it changes, or those that Java knows. Thread-safe.
 */
public final class TrustedCas extends X509ExtendedTrustManager {
    private final ReloadingFiles<X509ExtendedTrustManager> files;

    /** Reads the file; fails with SETTINGS_INVALID if it has no certificates. Without a file, takes Java's authorities. */
    public TrustedCas(String setting, Optional<Path> file) {
        this(setting, file, certificates -> {});
    }

    /** Creates the same; {@code whenRead} gets the file's certificates each time that it was read. */
    public TrustedCas(String setting, Optional<Path> file, Consumer<List<X509Certificate>> whenRead) {
        this.files = new ReloadingFiles<>(file.stream().toList(), () -> {
            if (file.isEmpty()) {
                return ofJava();
            }
            List<X509Certificate> certificates = PemFiles.certificates(setting, file.get());
            Expiry.report(setting, file.get(), certificates);
            whenRead.accept(certificates);
            return of(certificates);
        });
    }

    private static X509ExtendedTrustManager of(List<X509Certificate> certificates) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (int i = 0; i < certificates.size(); i++) {
                store.setCertificateEntry(Integer.toString(i), certificates.get(i));
            }
            return manager(store);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("Java cannot hold certificates", e);
        }
    }

    /** Returns the CAs that Java trusts. */
    public static X509ExtendedTrustManager ofJava() {
        try {
            return manager(null);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java has no CA certificates", e);
        }
    }

    private static X509ExtendedTrustManager manager(@Nullable KeyStore store) throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return Arrays.stream(factory.getTrustManagers())
                .filter(X509ExtendedTrustManager.class::isInstance)
                .map(X509ExtendedTrustManager.class::cast)
                .findFirst()
                .orElseThrow();
    }

    /** Returns what is in force now; another object when the file has changed. */
    public X509ExtendedTrustManager current() {
        return files.get();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        current().checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        current().checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        current().checkClientTrusted(chain, authType, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        current().checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        current().checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        current().checkServerTrusted(chain, authType, engine);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return current().getAcceptedIssuers();
    }
}
