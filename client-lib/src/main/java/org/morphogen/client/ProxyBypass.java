package org.morphogen.client;

import java.util.Optional;
import java.util.stream.Stream;
import org.morphogen.client.proof.HeaderSource;
import org.morphogen.failure.FailureReason;
import org.morphogen.transport.Endpoint;

/** Finds settings under which a user who has named a proxy would still show this machine's address. */
final class ProxyBypass {
    private ProxyBypass() {}

    /**
     * Fails with SETTINGS_INVALID if a connection beyond loopback would bypass the proxy.
     *
     * @param socksProxyHost Java's property of that name, which the client's connections ignore; empty if it is not set
     */
    static void refuse(ClientSettings settings, Optional<HeaderSource> headers, String socksProxyHost) {
        if (settings.proxy().isPresent()
                && headers.filter(HeaderSource::bypassesProxy).isPresent()) {
            throw FailureReason.SETTINGS_INVALID
                    .because("proxy: the source of headers would connect without it, and show your address.")
                    .advising("Give the source an HttpTransport that uses the proxy, or a DirectHttp for a server of"
                            + " your own: see LightClientSettings.withTransport and the constructors of"
                            + " ExecutionClientHeaders.");
        }
        boolean isOnLoopback = Stream.of(settings.party0(), settings.party1())
                .flatMap(party -> party.coordinators().stream())
                .allMatch(Endpoint::isLoopback);
        if (settings.proxy().isEmpty() && !socksProxyHost.isEmpty() && !isOnLoopback) {
            throw FailureReason.SETTINGS_INVALID
                    .because("Java's socksProxyHost does not hide this client's address.")
                    .advising("Use --proxy, or the setting 'proxy'. To connect directly, give Java -DsocksProxyHost=");
        }
    }
}
