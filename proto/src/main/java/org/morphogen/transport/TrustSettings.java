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
        @Setting("Certificates that sign those of the party's servers, PEM.")
        Optional<Path> trusted,

        @Setting(
                value = "The party's servers have certificates of a public CA: trust what Java trusts.",
                byDefault = "false")
        boolean publicTrust,

        @Setting(value = "Token that the party has given to this client, if it answers only some.", secret = true)
        Optional<String> token) {

    /** Plain text, which is allowed only on loopback. */
    public static final TrustSettings NONE = new TrustSettings(Optional.empty(), false, Optional.empty());

    public TrustSettings {
        if (publicTrust && trusted.isPresent()) {
            throw new IllegalArgumentException("publicTrust and trusted exclude each other; set one");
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
