package org.morphogen.gateway.http;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * A value of the {@code Origin} header: a web page's origin in the form that browsers send (RFC 6454), or the one word
 * by which a program such as Frame names itself.
 */
public record WebOrigin(String text) {
    private static final Map<String, Integer> DEFAULT_PORTS = Map.of("http", 80, "https", 443);
    private static final int MAX_PORT = 65_535;
    /** The only word that a page can send is "null". Whoever writes "localhost" means a page. */
    private static final Pattern PROGRAM = Pattern.compile("(?!(?:null|localhost)$)[a-z][a-z0-9_-]*");

    /**
     * Lower-cases the origin, and drops a default port and a trailing slash. Fails with SETTINGS_INVALID for an invalid
     * origin.
     */
    public WebOrigin {
        String lower = text.toLowerCase(Locale.ROOT);
        text = PROGRAM.matcher(lower).matches() ? lower : normalised(parse(lower));
    }

    private static String normalised(URI url) {
        Integer defaultPort = DEFAULT_PORTS.get(String.valueOf(url.getScheme()));
        if (defaultPort == null || url.getHost() == null || url.getPort() > MAX_PORT) {
            throw invalid("it needs http:// or https://, a host, and optionally a port");
        }
        if (!url.getRawPath().matches("/?")
                || url.getRawQuery() != null
                || url.getRawFragment() != null
                || url.getRawUserInfo() != null) {
            throw invalid("an origin has no path, query or user, and covers all pages of its host and port");
        }
        boolean hasDefaultPort = url.getPort() < 0 || url.getPort() == defaultPort;
        return url.getScheme() + "://" + url.getHost() + (hasDefaultPort ? "" : ":" + url.getPort());
    }

    private static URI parse(String text) {
        if (text.contains("*") || text.equals("null")) {
            throw invalid("* and null would let other sites use the gateway");
        }
        try {
            return new URI(text);
        } catch (URISyntaxException _) {
            throw invalid("it is not a URL");
        }
    }

    private static MorphogenException invalid(String why) {
        return FailureReason.SETTINGS_INVALID.because(
                "--allow-origin: " + why + ". Specify each origin exactly, as in http://localhost:3000 or frame.");
    }
}
