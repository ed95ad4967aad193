package org.morphogen.coordinator.cluster.otherparty;

import java.util.List;
import java.util.Optional;
import org.morphogen.settings.Setting;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyDialer;
import org.morphogen.transport.SocksProxy;
import org.morphogen.transport.TrustSettings;

/**
 * Settings for reading the other party's cluster view, which is public.
 *
 * @param coordinators addresses of any of the other party's coordinators, at least one
 * @param blockArchives those of them whose archives of blocks may be read
 * @param tls which certificates to trust for these coordinators
 * @param proxy takes all calls to the other party
 */
public record OtherPartySettings(
        @Setting("Coordinators of the other party, if otherParty is set. Their public view shows which earlier"
                + " generation clients still need.")
        List<Endpoint> coordinators,

        @Setting(
                value =
                        "Coordinators of the other party from which yours may take old blocks that nobody else has. All of"
                                + " it is checked.",
                byDefault = "[]")
        List<Endpoint> blockArchives,

        TrustSettings tls,

        @Setting(
                "SOCKS5 proxy for all calls to the other party, such as socks5h://127.0.0.1:9050 if it is an onion service.")
        Optional<SocksProxy> proxy) {
    public OtherPartySettings {
        coordinators = List.copyOf(coordinators);
        blockArchives = List.copyOf(blockArchives);
        if (coordinators.isEmpty()) {
            throw new IllegalArgumentException("coordinators: name at least one, or leave otherParty out");
        }
    }

    /** Returns how to call the other party, on a Tor circuit of its own. */
    public PartyDialer newDialer() {
        return PartyDialer.isolated(tls, proxy);
    }
}
