package org.morphogen.gateway.dashboard;

import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import org.morphogen.hash.Sha256;

/** The document around the dashboard's sections. Style and script are inline, so the page loads nothing else. */
final class Layout {
    private static final String PAGE = resource("page.html");
    private static final String STYLE = resource("style.css");
    private static final String SCRIPT = resource("page.mjs");

    static final String CONTENT_SECURITY_POLICY = String.join(
            "; ",
            "default-src 'none'",
            "style-src " + hashSource(STYLE),
            "script-src " + hashSource(SCRIPT),
            "img-src data:",
            "connect-src 'self'",
            "form-action 'self'",
            "base-uri 'none'",
            "frame-ancestors 'none'");

    private Layout() {}

    static String page(String state, Instant now, List<Html> sections) {
        Html main = Html.each(sections, Function.identity());
        return Html.of(PAGE, state, Html.of(STYLE), Figures.time(now), main, Html.of(SCRIPT))
                .markup();
    }

    private static String hashSource(String text) {
        byte[] hash = Sha256.digest().digest(text.getBytes(StandardCharsets.UTF_8));
        return "'sha256-" + Base64.getEncoder().encodeToString(hash) + "'";
    }

    private static String resource(String name) {
        try {
            // A browser normalises line ends before it hashes a script.
            return Resources.toString(Resources.getResource(Layout.class, name), StandardCharsets.UTF_8)
                    .replace("\r\n", "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
