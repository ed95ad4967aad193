package org.morphogen.client;

import java.util.List;
import java.util.Optional;
import org.morphogen.settings.Setting;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.PartyName;
import org.morphogen.transport.TrustSettings;

/**
 * The addresses and TLS settings with which a client reaches one party.
 *
 * @param coordinators any of the party's coordinators, at least one; the client learns from them which nodes to query
 * @param tls whom to believe as the party's coordinators and nodes; without TLS, all of them must be on loopback
 * @param roundToken what the party's operator has given to those who take part in rounds
 */
public record PartySettings(
        @Setting("Coordinators of the party; the client may use any of them.")
        List<Endpoint> coordinators,

        TrustSettings tls,

        @Setting(value = "Token for rounds that the party's operator has given to you.", secret = true)
        Optional<String> roundToken) {
    public PartySettings {
        coordinators = List.copyOf(coordinators);
        if (coordinators.isEmpty()) {
            throw new IllegalArgumentException("coordinators: specify at least one");
        }
    }

    /** Returns the settings for a party whose processes all run on this machine. */
    public static PartySettings onLoopback(List<Endpoint> coordinators) {
        return new PartySettings(coordinators, TrustSettings.NONE, Optional.empty());
    }

    /**
     * Returns the settings for a party such as {@code pir.a.example}, which means TLS with public trust at port 443, or
     * {@code https://pir.a.example:8443}. Without a scheme, loopback and onion services mean plain text. Commas
     * separate several hosts of the party.
     *
     * @throws IllegalArgumentException if the name is malformed
     */
    public static PartySettings named(String name) {
        PartyName parsed = PartyName.parse(name);
        return new PartySettings(parsed.endpoints(), parsed.trust(), Optional.empty());
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "PartySettings[" + coordinators + ", " + tls + "]";
    }
}
