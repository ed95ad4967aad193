package org.morphogen.transport.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Carries HTTP/1.1 requests. It follows no redirect, keeps no cookie, and leaves bodies as they were sent. Thread-safe. */
public interface HttpTransport extends AutoCloseable {
    /** A POST if it has a body, else a GET. Path and headers may be secret. */
    record Request(URI target, Map<String, String> headers, Optional<String> body) {
        @Override
        public String toString() {
            return "Request[hidden]";
        }
    }

    /** A reply; {@code header} returns the first value of the header with a name. */
    record Response(int status, Function<String, Optional<String>> header, InputStream body) {}

    /** Returns once the reply's headers are there. An interrupt ends that wait, and the reading of the body. */
    Response send(Request request) throws IOException, InterruptedException;

    /** Aborts the exchanges that are under way. */
    @Override
    void close();
}
