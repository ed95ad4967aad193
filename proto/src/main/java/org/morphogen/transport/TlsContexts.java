package org.morphogen.transport;

import java.util.Optional;
import org.morphogen.failure.FailureReason;

/** What channels and servers share in setting up TLS. All failures are SETTINGS_INVALID. */
public final class TlsContexts {
    private TlsContexts() {}

    public static void requireLoopback(Endpoint endpoint) {
        if (!endpoint.isLoopback()) {
            throw FailureReason.SETTINGS_INVALID
                    .because(endpoint + " is not a loopback address, and plain text may not leave the machine: set tls"
                            + " (certificate, privateKey, trusted), or use 127.0.0.1.")
                    .with("endpoint", endpoint.toString());
        }
    }

    public static Optional<Identity> identity(TlsSettings tls, Runnable whenChanged) {
        return tls.certificate()
                .flatMap(certificate -> tls.privateKey()
                        .map(key -> new Identity("tls.", certificate, key, tls.passphraseFile(), whenChanged)));
    }
}
