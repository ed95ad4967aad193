package org.morphogen.transport;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import org.morphogen.failure.FailureReason;

/**
 * The way to one peer: direct, or through a proxy under SOCKS credentials that no other route has. Tor never puts streams with
 * different credentials on one circuit. Immutable.
 */
public final class Route {
    public static final Route DIRECT = new Route(Optional.empty(), "");

    private static final int PROXY_TIME_FACTOR = 3;
    private static final int CREDENTIAL_BYTES = 16;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Optional<SocksProxy> proxy;
    private final String credential;

    private Route(Optional<SocksProxy> proxy, String credential) {
        this.proxy = proxy;
        this.credential = credential;
    }

    /** Returns a route with new credentials; the direct one if there is no proxy. */
    public static Route isolated(Optional<SocksProxy> proxy) {
        if (proxy.isEmpty()) {
            return DIRECT;
        }
        byte[] random = new byte[CREDENTIAL_BYTES];
        RANDOM.nextBytes(random);
        return new Route(proxy, HexFormat.of().formatHex(random));
    }

    /** Returns a time limit, made longer if there is a proxy: Tor takes seconds to connect, and half a second a round trip. */
    public static Duration stretched(Duration direct, Optional<SocksProxy> proxy) {
        return proxy.isPresent() ? direct.multipliedBy(PROXY_TIME_FACTOR) : direct;
    }

    /** Returns a time limit that fits this route. */
    public Duration stretched(Duration direct) {
        return stretched(direct, proxy);
    }

    public Optional<SocksProxy> proxy() {
        return proxy;
    }

    /** Returns the text that is both SOCKS user and password. */
    public String credential() {
        return credential;
    }

    /** Fails with SETTINGS_INVALID for an onion address without a proxy. DNS must never be asked for one (RFC 7686). */
    public void requireReaches(Endpoint peer) {
        if (peer.isOnion() && proxy.isEmpty()) {
            throw FailureReason.SETTINGS_INVALID
                    .because(peer + " is an onion service, which only Tor reaches: set the proxy, usually to"
                            + " socks5h://127.0.0.1:9050.")
                    .with("endpoint", peer.toString());
        }
    }

    /** Fails with SETTINGS_INVALID if somebody on the way could read plain text to this peer. */
    void requirePrivate(Endpoint peer) {
        if (proxy.isEmpty()) {
            TlsContexts.requireLoopback(peer);
            return;
        }
        if (!proxy.get().endpoint().isLoopback() || !(peer.isOnion() || peer.isLoopback())) {
            throw FailureReason.SETTINGS_INVALID
                    .because(peer
                            + " needs TLS: set tls for its party. Plain text is allowed only through a proxy on this"
                            + " machine, and only to an onion service or a loopback address.")
                    .with("endpoint", peer.toString());
        }
    }
}
