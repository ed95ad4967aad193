package org.morphogen.party.ingress;

import com.google.common.hash.Hashing;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import org.morphogen.server.web.LivePage;

/** An answer of the ingress itself. */
record Page(HttpResponseStatus status, String mediaType, String text) {
    private static final String POLICY = "default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-"
            + Base64.getEncoder()
                    .encodeToString(Hashing.sha256()
                            .hashString(LivePage.SCRIPT, StandardCharsets.UTF_8)
                            .asBytes())
            + "'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    static Page text(HttpResponseStatus status, String sentence) {
        return new Page(status, "text/plain", sentence + "\n");
    }

    Map<String, String> headers() {
        return Map.of(
                "content-type", mediaType + "; charset=utf-8",
                "content-length", Integer.toString(text.getBytes(StandardCharsets.UTF_8).length),
                "content-security-policy", POLICY,
                "x-content-type-options", "nosniff",
                "referrer-policy", "no-referrer",
                "cache-control", "no-store",
                "allow", "GET, HEAD");
    }

    /** Returns the body for a request with this method. */
    ByteBuf body(String method) {
        return method.equals("HEAD")
                ? Unpooled.EMPTY_BUFFER
                : Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8));
    }
}
