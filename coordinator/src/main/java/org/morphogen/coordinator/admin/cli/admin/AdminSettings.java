package org.morphogen.coordinator.admin.cli.admin;

import java.util.List;
import java.util.Optional;
import org.morphogen.settings.Setting;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/**
 * What {@code morphogen admin} needs to reach a party, so that it need not be typed each time.
 *
 * @param coordinators the party's coordinators, at least one
 * @param tls the administrator's certificate and which certificates to trust, or a token
 */
public record AdminSettings(
        @Setting("Coordinators of the party; each is tried in turn.")
        List<Endpoint> coordinators,

        @Setting("Set by 'morphogen party' on a member: its supervisor, for the commands about machines.")
        Optional<Endpoint> supervisor,

        TlsSettings tls) {

    public AdminSettings(List<Endpoint> coordinators, TlsSettings tls) {
        this(coordinators, Optional.empty(), tls);
    }

    public AdminSettings {
        coordinators = List.copyOf(coordinators);
        if (coordinators.isEmpty()) {
            throw new IllegalArgumentException("coordinators: name at least one");
        }
    }
}
