package org.morphogen.coordinator.health.probe;

import java.util.Optional;
import org.morphogen.server.grpc.ClientListenerSettings;
import org.morphogen.settings.Setting;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.SocksProxy;
import org.morphogen.transport.TlsSettings;
import org.morphogen.transport.TrustSettings;

/**
 * Settings for the lookups by which a coordinator finds out what clients get.
 *
 * @param parties whose addresses are tried
 * @param tls how to call this party as a client
 * @param proxy takes these calls
 */
public record ProbeSettings(
        @Setting(
                value = "Which parties' client addresses this coordinator probes with a lookup every 5 s. Set 'other'"
                        + " if it cannot reach its own party's, as behind a NAT.",
                byDefault = "both")
        Parties parties,

        TrustSettings tls,

        @Setting("SOCKS5 proxy through which this party is probed, such as socks5h://127.0.0.1:9050 if it is an onion"
                + " service.")
        Optional<SocksProxy> proxy) {
    public static final ProbeSettings NONE = new ProbeSettings(Parties.NONE, TrustSettings.NONE, Optional.empty());

    /** The other party is tried only if the settings name it. */
    public enum Parties {
        BOTH,
        OWN,
        OTHER,
        NONE;

        public boolean include(boolean own) {
            return this == BOTH || this == (own ? OWN : OTHER);
        }
    }

    /** Returns whether the settings say which certificates to trust. */
    public boolean namesTrust() {
        return tls.trusted().isPresent() || tls.publicTrust();
    }

    /** Returns how to call this party: as the settings say, or else as a client of this coordinator's own port would have to. */
    TrustSettings trust(TlsSettings own, Optional<ClientListenerSettings> clients) {
        if (namesTrust()) {
            return tls;
        }
        if (clients.isEmpty()) {
            return new TrustSettings(
                    own.trusted(), !own.isEmpty() && own.trusted().isEmpty(), tls.token());
        }
        ClientListenerSettings port = clients.get();
        Endpoint called = port.advertise().orElse(port.listen());
        boolean speaksTls = port.certificate().isPresent() || !(called.isLoopback() || called.isOnion());
        return new TrustSettings(Optional.empty(), speaksTls, tls.token());
    }
}
