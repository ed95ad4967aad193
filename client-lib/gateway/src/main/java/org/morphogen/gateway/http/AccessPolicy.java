package org.morphogen.gateway.http;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.Set;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/**
 * Decides who may call the gateway. Programs and browser extensions may call. A web page may call only if the user has
 * allowed the page's origin. The policy detects cross-origin requests by the Origin header, and DNS rebinding by the
 * Host header.
 *
 * @param host the host on which the server listens
 * @param secret the first path segment that callers must know, if any
 * @param origins the web origins that may send JSON-RPC
 */
public record AccessPolicy(String host, Optional<String> secret, Set<WebOrigin> origins) {
    /** Host names that DNS rebinding cannot produce: localhost and IP literals. */
    private static final String LOCALHOST_OR_IP = "localhost|[0-9.]+|.*:.*";

    private static final String EXTENSION = "[a-z-]+-extension://.*";
    private static final String FORM = "application/x-www-form-urlencoded";

    /** The kind of HTTP client that sent a request. */
    enum Caller {
        /** A non-browser program, a browser extension, or the user typing the URL into a browser. */
        PROGRAM,
        /** A form of the gateway's own dashboard. */
        BUTTON,
        /** A web page whose origin is allowed by --allow-origin. */
        ALLOWED_PAGE,
        OTHER_PAGE
    }

    public AccessPolicy {
        origins = Set.copyOf(origins);
    }

    /** Returns the path of the gateway's RPC URL: "/" and the secret, or empty if no secret is set. */
    public String path() {
        return secret.map(one -> "/" + one).orElse("");
    }

    Caller callerOf(Request request) {
        HttpFields headers = request.getHeaders();
        String origin = Optional.ofNullable(headers.get(HttpHeader.ORIGIN)).orElse("");
        if (origin.isEmpty()) {
            return isEmbedded(request) ? Caller.OTHER_PAGE : Caller.PROGRAM;
        }
        if (request.getMethod().equals("POST")
                && String.valueOf(headers.get(HttpHeader.CONTENT_TYPE)).startsWith(FORM)
                && origin.equals("http://" + headers.get(HttpHeader.HOST))) {
            return Caller.BUTTON;
        }
        if (origins.stream().anyMatch(one -> one.text().equalsIgnoreCase(origin))) {
            return Caller.ALLOWED_PAGE;
        }
        return origin.matches(EXTENSION) ? Caller.PROGRAM : Caller.OTHER_PAGE;
    }

    /**
     * Returns whether another website is loading the gateway's URL as an image or script. Such requests have no Origin
     * header. A response would tell the website that the user runs a gateway.
     */
    private static boolean isEmbedded(Request request) {
        HttpFields headers = request.getHeaders();
        return request.getMethod().equals("GET")
                && (headers.contains("Sec-Fetch-Site", "cross-site") || headers.contains("Sec-Fetch-Site", "same-site"))
                && !headers.contains("Sec-Fetch-Dest", "document");
    }

    /**
     * Returns whether a script of another origin sent a GET. An extension with access to this host sends no Origin
     * header, but the browser still says that the request is neither a navigation nor the dashboard's own.
     */
    static boolean isForeignFetch(Request request) {
        HttpFields headers = request.getHeaders();
        return headers.contains(HttpHeader.ORIGIN)
                || (headers.contains("Sec-Fetch-Site")
                        && !headers.contains("Sec-Fetch-Site", "same-origin")
                        && !headers.contains("Sec-Fetch-Dest", "document"));
    }

    boolean isOwnHost(Request request) {
        String name = Request.getServerName(request);
        return name.matches(LOCALHOST_OR_IP) || host.equals(name);
    }

    /** Strips the secret first segment from a URL path; returns empty if the path lacks the required secret. */
    Optional<String> afterSecret(String path) {
        if (secret.isEmpty()) {
            return Optional.of(path);
        }
        int slash = path.indexOf('/', 1);
        String first = slash < 0 ? path : path.substring(0, slash);
        return MessageDigest.isEqual(first.getBytes(StandardCharsets.UTF_8), path().getBytes(StandardCharsets.UTF_8))
                ? Optional.of(slash < 0 ? "/" : path.substring(slash))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return "AccessPolicy[hidden]";
    }
}
