package org.morphogen.gateway.http;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.Set;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/**
 * Decides who may call. Programs and extensions may; web pages may not, unless the user has named their origin. A page that calls
 * localhost has another origin, and one whose name was made to lead to localhost names itself as the host.
 *
 * @param host where the server listens
 * @param secret the first segment of the path, if only those who know it may call
 * @param origins whose pages may send JSON-RPC
 */
public record AccessPolicy(String host, Optional<String> secret, Set<WebOrigin> origins) {
    /** Names that no web page can have: localhost, and addresses. */
    private static final String NO_PAGE = "localhost|[0-9.]+|.*:.*";

    private static final String EXTENSION = "[a-z-]+-extension://.*";
    private static final String FORM = "application/x-www-form-urlencoded";

    /** Who has sent a request. */
    enum Caller {
        /** A program, an extension, or the user at a browser's address bar. */
        PROGRAM,
        /** The button on the gateway's own page. */
        BUTTON,
        /** A page of an origin that the user has named. */
        ALLOWED_PAGE,
        OTHER_PAGE
    }

    public AccessPolicy {
        origins = Set.copyOf(origins);
    }

    /** Returns the path of the URL for wallets. */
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
                && FORM.equals(headers.get(HttpHeader.CONTENT_TYPE))
                && origin.equals("http://" + headers.get(HttpHeader.HOST))) {
            return Caller.BUTTON;
        }
        if (origins.stream().anyMatch(one -> one.text().equals(origin))) {
            return Caller.ALLOWED_PAGE;
        }
        return origin.matches(EXTENSION) ? Caller.PROGRAM : Caller.OTHER_PAGE;
    }

    /** A page's image or script comes without an origin, and would tell the page that there is a gateway. */
    private static boolean isEmbedded(Request request) {
        HttpFields headers = request.getHeaders();
        return request.getMethod().equals("GET")
                && (headers.contains("Sec-Fetch-Site", "cross-site") || headers.contains("Sec-Fetch-Site", "same-site"))
                && !headers.contains("Sec-Fetch-Dest", "document");
    }

    boolean isOwnHost(Request request) {
        String name = Request.getServerName(request);
        return name.matches(NO_PAGE) || host.equals(name);
    }

    /** Returns the part of a path after the secret, beginning with a slash; empty if the path lacks the secret. */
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
