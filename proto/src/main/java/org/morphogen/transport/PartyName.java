package org.morphogen.transport;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All that a stranger needs to reach a party, such as {@code pir.a.example} or {@code pir1.a.example,pir2.a.example}.
 * It does not tell the party's number.
 *
 * @param tls whether to use TLS with public trust; plain text is only for loopback and onion services
 */
public record PartyName(List<Endpoint> endpoints, boolean tls) {
    /** The most coordinators in a name, and in a view. */
    public static final int MAX_HOSTS = 8;

    private static final int TLS_PORT = 443;
    private static final int PLAIN_PORT = 80;
    private static final int MAX_PORT = 65_535;
    private static final Pattern FORM = Pattern.compile("(?:(?<scheme>https?)://)?"
            + "(?:(?<host>[a-z0-9][a-z0-9.-]{0,253})|\\[(?<v6>[0-9a-f:.]{2,45})])(?::(?<port>\\d{1,5}))?/?");
    /** Resolvers disagree on short forms such as 127.1, so a host that ends in a number must be a whole address. */
    private static final Pattern NUMERIC = Pattern.compile("(.*\\.)?\\d+\\.?");

    public PartyName {
        endpoints = endpoints.stream().distinct().toList();
        for (Endpoint endpoint : endpoints) {
            requireUsable(endpoint, tls);
        }
    }

    public PartyName(Endpoint endpoint, boolean tls) {
        this(List.of(endpoint), tls);
    }

    /** Returns the first host. */
    public Endpoint endpoint() {
        return endpoints.getFirst();
    }

    private static void requireUsable(Endpoint endpoint, boolean tls) {
        if (endpoint.port() == 0) {
            throw new IllegalArgumentException("a party's port must be from 1 to " + MAX_PORT);
        }
        if (!tls && !allowsPlainText(endpoint)) {
            throw new IllegalArgumentException(
                    endpoint.host() + " needs https://, since plain text is only for loopback and onion services");
        }
    }

    /**
     * Parses {@code [https://]HOST[:PORT]}, or several with commas between them.
     * Without a scheme, loopback and onion services mean plain text, and all
     * other hosts TLS. The default port is 443 with TLS, and 80 without.
     *
     * @throws IllegalArgumentException with a text for the user
     */
    public static PartyName parse(String text) {
        String[] parts = text.split(",", -1);
        // A comma in a password or a path must not make a piece of it look like a host, which messages quote.
        if (Stream.of(parts)
                .anyMatch(part ->
                        !FORM.matcher(part.strip().toLowerCase(Locale.ROOT)).matches())) {
            throw malformed(text);
        }
        List<PartyName> hosts = Stream.of(parts).map(PartyName::parseHost).toList();
        boolean tls = hosts.getFirst().tls;
        if (hosts.size() > MAX_HOSTS || hosts.stream().anyMatch(host -> host.tls != tls)) {
            throw new IllegalArgumentException(
                    "a party has at most " + MAX_HOSTS + " hosts, and either all or none of them use https://");
        }
        return new PartyName(hosts.stream().map(PartyName::endpoint).toList(), tls);
    }

    private static PartyName parseHost(String text) {
        Matcher parts = FORM.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw malformed(text);
        }
        String v6 = parts.group("v6");
        String host = v6 == null ? parts.group("host") : v6;
        if (v6 == null
                ? !isNameOrIpV4(host)
                : !(v6.contains(":") && IpLiteral.parse(v6).isPresent())) {
            throw malformed(text);
        }
        String scheme = parts.group("scheme");
        boolean tls = scheme == null ? !allowsPlainText(new Endpoint(host, 0)) : scheme.equals("https");
        int port = parts.group("port") == null ? defaultPort(tls) : Integer.parseInt(parts.group("port"));
        if (port < 1 || port > MAX_PORT) {
            throw malformed(text);
        }
        return new PartyName(new Endpoint(host, port), tls);
    }

    /** Returns whom a client believes to be this party. */
    public TrustSettings trust() {
        return new TrustSettings(Optional.empty(), tls, Optional.empty());
    }

    /** Returns the shortest text that {@link #parse} reads as this name. */
    @Override
    public String toString() {
        return endpoints.stream().map(this::shortest).collect(Collectors.joining(","));
    }

    private String shortest(Endpoint endpoint) {
        String whole = endpoint.toString();
        return (tls && allowsPlainText(endpoint) ? "https://" : "")
                + (endpoint.port() == defaultPort(tls) ? whole.substring(0, whole.lastIndexOf(':')) : whole);
    }

    private static boolean isNameOrIpV4(String host) {
        return NUMERIC.matcher(host).matches() ? IpLiteral.parse(host).isPresent() : !host.contains("..");
    }

    private static boolean allowsPlainText(Endpoint endpoint) {
        return endpoint.isLoopback() || endpoint.isOnion();
    }

    private static int defaultPort(boolean tls) {
        return tls ? TLS_PORT : PLAIN_PORT;
    }

    /** Omits a text with a user, path or query: it may be an execution client's URL with its password or key. */
    private static IllegalArgumentException malformed(String text) {
        String shown = text.matches("(\\w+://)?[^/@?\\p{Cntrl}]{0,300}/?") ? "'" + text + "'" : "a path or a whole URL";
        return new IllegalArgumentException(
                shown + " is not a party's name, such as pir.a.example, https://pir.a.example:8443 or 127.0.0.1:7400");
    }
}
