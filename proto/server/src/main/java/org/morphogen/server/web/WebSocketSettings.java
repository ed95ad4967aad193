package org.morphogen.server.web;

import java.util.List;
import java.util.Optional;
import org.morphogen.server.grpc.TrustedProxies;
import org.morphogen.settings.Setting;
import org.morphogen.transport.Endpoint;

/**
 * A port for web pages. It has the certificate and the tokens of the port for clients, so that nobody comes in without a token
 * who needs one there.
 *
 * @param listen where to listen; port 0 takes any free port
 * @param advertise where web pages reach this process
 * @param origins sites whose pages may ask; all if empty
 * @param proxies who may name the client
 */
public record WebSocketSettings(
        @Setting("Address to listen on for browsers, if 'web' is set. Uses the certificate, tokens and rates"
                + " from 'clients'.")
        Endpoint listen,

        @Setting("Address at which browsers reach this process, if it differs from web.listen.")
        Optional<Endpoint> advertise,

        @Setting(
                value = "Allowed origins, such as https://wallet.example. If empty, all origins are allowed.",
                byDefault = "[]")
        List<String> origins,

        @Setting(
                value = "Addresses or networks, such as 10.0.0.0/8, of proxies that identify the client with the"
                        + " PROXY protocol. The header is required from these and trusted from no others.",
                byDefault = "[]")
        List<String> proxies) {

    private static final String ORIGIN = "[a-z][a-z-]*://[^/]+";

    public WebSocketSettings {
        origins = List.copyOf(origins);
        proxies = List.copyOf(proxies);
        var _ = new TrustedProxies(proxies);
        if (advertise.isEmpty() && listen.isWildcard()) {
            throw new IllegalArgumentException(
                    "advertise: must be set, since " + listen.host() + " is a wildcard address");
        }
        origins.stream().filter(origin -> !origin.matches(ORIGIN)).findFirst().ifPresent(wrong -> {
            throw new IllegalArgumentException(
                    "origins: '" + wrong + "' is not an origin, such as https://wallet.example, without a path");
        });
    }
}
