package org.morphogen.transport.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import org.morphogen.transport.Endpoint;

/** HTTP without a SOCKS proxy, by Java's own client. */
public final class DirectHttp implements HttpTransport {
    private final HttpClient client;

    public DirectHttp(Duration connectTimeout) {
        this.client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(connectTimeout)
                .build();
    }

    /** Returns whether a direct connection to this URL stays on this machine. Resolves no name. */
    public static boolean isLoopback(URI url) {
        return Endpoint.parse(url.getHost() + ":1").isLoopback();
    }

    @Override
    public Response send(Request request) throws IOException, InterruptedException {
        HttpRequest.Builder builder = HttpRequest.newBuilder(request.target());
        request.headers().forEach(builder::header);
        request.body().ifPresent(body -> builder.POST(BodyPublishers.ofString(body)));
        HttpRequest built = builder.build();
        try {
            HttpResponse<InputStream> response = client.send(built, BodyHandlers.ofInputStream());
            return new Response(response.statusCode(), response.headers()::firstValue, response.body());
        } catch (IllegalArgumentException e) {
            // Java's client throws this for a Content-Length that is no number, and quotes the server's text.
            throw new IOException("the reply has a malformed header");
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
