package org.morphogen.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
    private static final int BY_PASSWORD = 2;

    /** Netty and Jetty give the reply to CONNECT only in the text of their exceptions. */
    private static final Pattern REPLY = Pattern.compile("\\bstatus:? [A-Z_(]*(-?\\d{1,3})");
    /** Offers two methods of authentication: none, and a password (RFC 1928). */
    private static final byte[] GREETING = {VERSION, 2, 0, 2};

    private static final String FORM = "write socks5h://HOST:PORT, such as socks5h://127.0.0.1:9050 for Tor";

    public SocksProxy {
        if (!endpoint.isLoopback() && IpLiteral.parse(endpoint.host()).isEmpty()) {
            throw invalid("specify the proxy by its IP address, since host names are resolved only through the proxy");
        }
        if (endpoint.port() == 0) {
            throw invalid(FORM);
        }
    }

    /** Parses {@code socks5h://HOST:PORT}; fails with SETTINGS_INVALID. The message omits the text, which may hold a password. */
    public static SocksProxy parse(String text) {
        String url = text.strip().toLowerCase(Locale.ROOT).replaceFirst("/$", "");
        if (url.contains("@")) {
            throw invalid(
                    "leave out user and password. Each peer gets random ones, which Tor uses to isolate circuits");
        }
        if (!url.startsWith(SCHEME)) {
            throw invalid(FORM + ". The h means that the proxy resolves names");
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
        return new InetSocketAddress(IpLiteral.parse(host).orElseThrow(), endpoint.port());
    }

    /**
     * Greets the proxy, and returns a warning if it declines the credentials by which Tor separates circuits. Fails with
     * UNAVAILABLE unless a SOCKS5 proxy answers there, so that its absence is not taken for a slow party.
     */
    public Optional<String> checkIsolation() {
        return chosenMethod() == BY_PASSWORD
                ? Optional.empty()
                : Optional.of(
                        "The proxy " + this + " does not accept SOCKS credentials, so both parties and the relay may"
                                + " share one Tor circuit and see the same exit. In Tor, remove PreferSOCKSNoAuth from SocksPort.");
    }

    private int chosenMethod() {
        String why = "does not speak SOCKS5";
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            try {
                socket.connect(address(), GREETING_TIMEOUT_MILLIS);
            } catch (IOException e) {
                throw unavailable("cannot be reached").causedBy(e);
            }
            socket.setSoTimeout(GREETING_TIMEOUT_MILLIS);
            socket.getOutputStream().write(GREETING);
            int method = socket.getInputStream().read() == VERSION
                    ? socket.getInputStream().read()
                    : NO_METHOD;
            if (method < 0 || method == NO_METHOD) {
                throw unavailable(why);
            }
            return method;
        } catch (IOException e) {
            throw unavailable(why).causedBy(e);
        }
    }

    private MorphogenException unavailable(String why) {
        return FailureReason.UNAVAILABLE
                .because("The proxy " + this + " " + why + ", and nothing is sent without it.")
                .advising("Check that it is running on that port. Tor's is usually 9050, and Tor Browser's 9150.");
    }

    /** Returns what to tell the user if the proxy takes no connection. */
    public String isAway() {
        return "the proxy " + this + " cannot be reached, and nothing is sent without it. Check that it is running";
    }

    /** Returns what to tell the user if the proxy has not connected to a peer. */
    public String didNotConnect(Endpoint peer) {
        return "the proxy " + this + " did not connect to it. Check that it speaks SOCKS5 without a password, and "
                + (peer.isLoopback() ? "note that Tor cannot reach loopback addresses" : "that the address is right");
    }

    /** Returns the same, but names the proxy's reply if the SOCKS library's failure has one. */
    public String didNotConnect(Endpoint peer, Throwable failure) {
        Matcher reply = REPLY.matcher(String.valueOf(failure.getMessage()));
        if (!reply.find()) {
            return didNotConnect(peer);
        }
        int code = Integer.parseInt(reply.group(1)) & 0xff;
        return "the proxy " + this + " did not connect to it (SOCKS reply " + code + "): " + meaning(code)
                + (peer.isLoopback() ? ". Note that Tor cannot reach loopback addresses" : "");
    }

    /** The codes up to 8 are those of RFC 1928, section 6. Tor sends the others with ExtendedErrors. */
    private static String meaning(int reply) {
        return switch (reply) {
            case 1 -> "it reports a general failure. Try again, and see its log";
            case 2 -> "its rules or the exit policy forbid the address. Use port 443, or an onion service";
            case 3 -> "the network is unreachable. Check that this machine is online";
            case 4 -> "the host is unreachable. Try again; if this persists, check the address";
            case 5 -> "the host refused the connection. Check the port";
            case 6, 0xf7 -> "the attempt timed out. Try again";
            case 7, 8 -> "it does not support this command or kind of address. Use Tor's SocksPort";
            case 0xf0 -> "there is no such onion service, or it is offline. Check the address";
            case 0xf1 -> "the onion service's descriptor is invalid. Inform its operator";
            case 0xf2, 0xf3 -> "the onion service did not answer. Try again";
            case 0xf4, 0xf5 -> "the onion service requires a valid client key. Ask its operator for one";
            case 0xf6 -> "the onion address is malformed. Check it for a typo";
            default -> "the reply is unknown. See the proxy's log";
        };
    }

    @Override
    public String toString() {
        return SCHEME + endpoint;
    }
}
