package org.morphogen.server.listener;

import java.util.Optional;
import org.morphogen.server.grpc.ClientListenerSettings;
import org.morphogen.server.web.WebSocketSettings;
import org.morphogen.transport.Endpoint;
import org.morphogen.transport.TlsSettings;

/** The settings of its ports that a coordinator and a shard node have alike. */
public interface ListenerSettings {
    int party();

    Endpoint listen();

    TlsSettings tls();

    Optional<ClientListenerSettings> clients();

    Optional<WebSocketSettings> web();
}
