package org.morphogen.transport.http;

import com.fasterxml.jackson.core.JacksonException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpTimeoutException;
import javax.net.ssl.SSLException;

/** Words for a failed exchange. Libraries' own messages may quote the URL or the reply, so they are not used. */
public final class HttpFailures {
    private HttpFailures() {}

    /** Returns a clause such as "no connection". */
    public static String describe(IOException failure) {
        return switch (failure) {
            case NoTunnelException e -> String.valueOf(e.getMessage()).replaceFirst("\\.$", "");
            case ReplyTooLargeException e -> String.valueOf(e.getMessage());
            case HttpTimeoutException e -> "no reply in time";
            case ConnectException e -> "no connection";
            case SSLException e -> "the TLS handshake failed";
            case JacksonException e -> "the reply is not the expected JSON";
            default -> "the connection was closed";
        };
    }
}
