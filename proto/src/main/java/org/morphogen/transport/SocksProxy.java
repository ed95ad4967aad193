package org.morphogen.transport;

import io.grpc.netty.shaded.io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.Locale;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * A SOCKS5 proxy that resolves host names itself, such as Tor.
 *
 * @param endpoint an IP address or {@code localhost}, since any other name would have to be resolved without the proxy
 */
public record SocksProxy(Endpoint endpoint) {
    private static final String SCHEME = "socks5h://";
    private static final int GREETING_TIMEOUT_MILLIS = 10_000;
    private static final int VERSION = 5;
    private static final int NO_METHOD = 0xff;
    /** Offers two methods of authentication: none, and a password (RFC 1928). */
    private static final byte[] GREETING = {VERSION, 2, 0, 2};

    private static final String FORM = "write socks5h://HOST:PORT, such as socks5h://127.0.0.1:9050 for Tor";

    public SocksProxy {
        if (!endpoint.isLoopback() && NetUtil.createByteArrayFromIpAddressString(endpoint.host()) == null) {
            throw invalid("name the proxy by its IP address, since no host name is resolved without it");
        }
        if (endpoint.port() == 0) {
            throw invalid(FORM);
        }
    }

    /** Parses {@code socks5h://HOST:PORT}; fails with SETTINGS_INVALID. The message omits the text, which may hold a password. */
    public static SocksProxy parse(String text) {
        String url = text.strip().toLowerCase(Locale.ROOT).replaceFirst("/$", "");
        if (url.contains("@")) {
            throw invalid("leave out user and password. Each peer gets random ones, by which Tor separates circuits");
        }
        if (!url.startsWith(SCHEME)) {
            throw invalid(FORM + ". The h says that the proxy resolves names");
        }
        Endpoint endpoint;
        try {
            endpoint = Endpoint.parse(url.substring(SCHEME.length()));
        } catch (MorphogenException e) {
            throw invalid(FORM);
        }
        return new SocksProxy(endpoint);
    }

    private static MorphogenException invalid(String advice) {
        return FailureReason.SETTINGS_INVALID.because("The proxy is not usable: " + advice + ".");
    }

    /** Returns where the proxy listens, without a DNS query. */
    public InetSocketAddress address() {
        String host = endpoint.host().equals("localhost") ? "127.0.0.1" : endpoint.host();
        return new InetSocketAddress(NetUtil.createInetAddressFromIpAddressString(host), endpoint.port());
    }

    /** Fails with UNAVAILABLE unless a SOCKS5 proxy answers there, so that its absence is not taken for a slow party. */
    public void requireAnswers() {
        String why = "does not speak SOCKS5";
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            try {
                socket.connect(address(), GREETING_TIMEOUT_MILLIS);
            } catch (IOException e) {
                throw unavailable("cannot be reached").causedBy(e);
            }
            socket.setSoTimeout(GREETING_TIMEOUT_MILLIS);
            socket.getOutputStream().write(GREETING);
            if (socket.getInputStream().read() != VERSION
                    || socket.getInputStream().read() == NO_METHOD) {
                throw unavailable(why);
            }
        } catch (IOException e) {
            throw unavailable(why).causedBy(e);
        }
    }

    private MorphogenException unavailable(String why) {
        return FailureReason.UNAVAILABLE
                .because("The proxy " + this + " " + why + ", and nothing is sent without it.")
                .advising("Check that it runs at that port. Tor's is usually 9050, and Tor Browser's 9150.");
    }

    /** Returns what to tell the user if the proxy takes no connection. */
    public String isAway() {
        return "the proxy " + this + " cannot be reached, and nothing is sent without it. Check that it runs";
    }

    /** Returns what to tell the user if the proxy has not connected to a peer. */
    public String didNotConnect(Endpoint peer) {
        return "the proxy " + this + " did not connect to it. Check that it speaks SOCKS5 without a password, and "
                + (peer.isLoopback() ? "note that Tor reaches no loopback address" : "that the address is right");
    }

    @Override
    public String toString() {
        return SCHEME + endpoint;
    }
}
