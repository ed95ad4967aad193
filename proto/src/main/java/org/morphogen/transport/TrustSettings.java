package org.morphogen.transport;

import java.nio.file.Path;
import java.util.Optional;
import org.morphogen.settings.Setting;

/**
 * Whom a process without a certificate of its own believes.
 *
 * @param trusted certificates that sign the servers' certificates, PEM
 * @param publicTrust whether to use TLS without this file and to trust the authorities that Java knows
 * @param token what the party has given to this client
 */
public record TrustSettings(
        @Setting("CA certificates for verifying the party's servers, PEM.")
        Optional<Path> trusted,

        @Setting(
                value = "Use Java's default trust store, for a party with certificates from a public CA.",
                byDefault = "false")
        boolean publicTrust,

        @Setting(value = "Access token for this client, if the party requires one.", secret = true)
        Optional<String> token) {

    /** Plain text, which is allowed only on loopback. */
    public static final TrustSettings NONE = new TrustSettings(Optional.empty(), false, Optional.empty());

    public TrustSettings {
        if (publicTrust && trusted.isPresent()) {
            throw new IllegalArgumentException("publicTrust and trusted are mutually exclusive; set only one");
        }
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "TrustSettings[" + trusted + ", publicTrust=" + publicTrust + "]";
    }

    /** Returns the same as the settings of a process that has no certificate. */
    TlsSettings asTls() {
        return new TlsSettings(
                Optional.empty(), Optional.empty(), Optional.empty(), trusted, Optional.empty(), publicTrust);
    }
}
