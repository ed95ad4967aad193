package org.morphogen.server.zookeeper;

import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.common.X509Util;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.Expiry;

/**
 * Checks the PEM files of {@link ZooKeeperSettings} the way ZooKeeper's client reads them. The client itself would only
 * retry to connect, and its log would not name the file.
 */
final class ZooKeeperTlsCheck {
    private static final String NO_PASSWORD = "";

    private ZooKeeperTlsCheck() {}

    /** Has the files' ends watched. Fails with SETTINGS_INVALID, naming the setting and the file, if one of the two PEM files cannot be used. */
    static void requireUsable(Path keyStore, Path trustStore) {
        requireReadable("keyStore", keyStore);
        requireReadable("trustStore", trustStore);
        identity(keyStore);
        authorities(trustStore);
        Expiry.watch("zookeeper.keyStore", keyStore);
        Expiry.watch("zookeeper.trustStore", trustStore);
    }

    /** Returns what ZooKeeper's client shows of itself; fails with SETTINGS_INVALID if the file cannot be used. */
    static X509KeyManager identity(Path keyStore) {
        try {
            return X509Util.createKeyManager(keyStore.toString(), NO_PASSWORD, "PEM");
        } catch (X509Exception | RuntimeException e) {
            throw invalid("keyStore", keyStore + " is not a PEM file with a certificate and its PKCS#8 key", e);
        }
    }

    /** Returns whom ZooKeeper's client believes; fails with SETTINGS_INVALID if the file cannot be used. */
    static X509TrustManager authorities(Path trustStore) {
        try {
            return X509Util.createTrustManager(
                    trustStore.toString(), NO_PASSWORD, "PEM", false, false, true, true, false, false);
        } catch (X509Exception | RuntimeException e) {
            throw invalid("trustStore", trustStore + " is not a PEM file of certificates", e);
        }
    }

    private static void requireReadable(String setting, Path file) {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "zookeeper." + setting + ": there is no readable file " + file + ".");
        }
    }

    private static MorphogenException invalid(String setting, String what, Exception cause) {
        return FailureReason.SETTINGS_INVALID
                .because("zookeeper." + setting + ": " + what + ".")
                .causedBy(cause);
    }
}
