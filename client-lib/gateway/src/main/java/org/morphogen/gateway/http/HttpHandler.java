package org.morphogen.gateway.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Optional;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.morphogen.gateway.rpc.JsonRpc;
import org.morphogen.server.metrics.MonitoringPage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes requests of programs and extensions, and refuses web pages: a page that calls localhost has another origin; what
 * it sends without asking first is no JSON; and one whose name was made to lead to localhost names itself as the host.
 */
public final class HttpHandler extends Handler.Wrapper {
    private static final Logger LOG = LoggerFactory.getLogger(HttpHandler.class);
    public static final int MAX_BYTES = 1 << 20;
    /** How much of a refused request is read and dropped. */
    private static final int MAX_DROPPED_BYTES = 32 * MAX_BYTES;

    private static final int PIECE_BYTES = 8 << 10;
    /** A request that has come for longer is refused. One of which nothing comes is ended by the server's idle timeout. */
    private static final Duration MAX_TIME = Duration.ofSeconds(10);

    /** Names that no web page can have: localhost, and addresses. */
    private static final String NO_PAGE = "localhost|[0-9.]+|.*:.*";

    private static final String REFUSED =
            "Browser pages are not answered, nor are callers that address this machine by a name of its own: use localhost or an address.\n";

    private static final String EXTENSION = "[a-z-]+-extension://.*";
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final String JSON = "application/json";

    private final JsonRpc rpc;
    private final BrowserPages pages;
    private final String host;
    private final String secretPath;

    /**
     * Creates a handler.
     *
     * @param host where the server listens
     * @param secretPath what callers must know; empty if nothing
     * @param webSockets handles requests for a WebSocket
     */
    public HttpHandler(JsonRpc rpc, BrowserPages pages, String host, String secretPath, Handler webSockets) {
        super(webSockets);
        this.rpc = rpc;
        this.pages = pages;
        this.host = host;
        this.secretPath = secretPath;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        String origin =
                Optional.ofNullable(request.getHeaders().get(HttpHeader.ORIGIN)).orElse("");
        String name = Request.getServerName(request);
        String path = Request.getPathInContext(request);
        boolean knowsSecret =
                secretPath.isEmpty() || MessageDigest.isEqual(text(path.replaceFirst("/$", "")), text(secretPath));
        boolean isUpgrade = request.getHeaders().contains(HttpHeader.UPGRADE, "websocket");
        boolean isMonitoring = request.getMethod().equals("GET") && !isUpgrade && !path.equals("/");
        boolean isButton = request.getMethod().equals("POST")
                && type(request).equals(FORM)
                && origin.equals("http://" + request.getHeaders().get(HttpHeader.HOST));
        if (!(origin.isEmpty() ? !isEmbedded(request) : isButton || origin.matches(EXTENSION))
                || !(name.matches(NO_PAGE) || host.equals(name))) {
            refuse(request, response, callback, HttpStatus.FORBIDDEN_403, REFUSED);
        } else if (!knowsSecret && !isMonitoring) {
            refuse(
                    request,
                    response,
                    callback,
                    HttpStatus.FORBIDDEN_403,
                    "Use the whole URL that the gateway has printed.\n");
        } else if (isButton) {
            pages.resume();
            Response.sendRedirect(request, response, callback, HttpStatus.SEE_OTHER_303, path, true);
        } else if (isUpgrade) {
            return super.handle(request, response, callback);
        } else if (request.getMethod().equals("GET")) {
            MonitoringPage page = pages.find(knowsSecret && !secretPath.isEmpty() ? "/" : path)
                    .orElseGet(() ->
                            new MonitoringPage(HttpStatus.NOT_FOUND_404, "text/plain", "There is a page at /.\n"));
            send(response, callback, page.status(), page.type(), text(page.text()));
        } else if (!request.getMethod().equals("POST")) {
            refuse(request, response, callback, HttpStatus.METHOD_NOT_ALLOWED_405, "Send calls by POST.\n");
        } else if (!type(request).startsWith(JSON)) {
            refuse(
                    request,
                    response,
                    callback,
                    HttpStatus.UNSUPPORTED_MEDIA_TYPE_415,
                    "Send JSON, with the header Content-Type: application/json.\n");
        } else {
            answer(request, response, callback);
        }
        return true;
    }

    /** A page's image or script comes without an origin, and would tell the page that there is a gateway. */
    private static boolean isEmbedded(Request request) {
        HttpFields headers = request.getHeaders();
        return request.getMethod().equals("GET")
                && (headers.contains("Sec-Fetch-Site", "cross-site") || headers.contains("Sec-Fetch-Site", "same-site"))
                && !headers.contains("Sec-Fetch-Dest", "document");
    }

    private static String type(Request request) {
        return Optional.ofNullable(request.getHeaders().get(HttpHeader.CONTENT_TYPE))
                .orElse("");
    }

    private void answer(Request request, Response response, Callback callback) throws Exception {
        Optional<byte[]> body = read(request);
        if (body.isEmpty()) {
            refuse(
                    request,
                    response,
                    callback,
                    HttpStatus.PAYLOAD_TOO_LARGE_413,
                    "At most " + MAX_BYTES + " bytes, within " + MAX_TIME.toSeconds() + " s.\n");
            return;
        }
        // A call may take long as long as waves are answered; it has a limit of its own.
        request.addIdleTimeoutListener(_ -> false);
        byte[] answer = rpc.answer(body.get()).orElse(new byte[0]);
        send(response, callback, HttpStatus.OK_200, JSON, answer);
    }

    /** Returns the request's body; empty if it is too long, or comes too slowly. */
    private static Optional<byte[]> read(Request request) throws IOException {
        if (request.getLength() > MAX_BYTES) {
            return Optional.empty();
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        return readTo(request, body, MAX_BYTES) ? Optional.of(body.toByteArray()) : Optional.empty();
    }

    /** Reads what is left of a request's body. Returns whether it ended within the bounds of length and time. */
    private static boolean readTo(Request request, OutputStream body, int mostBytes) throws IOException {
        InputStream in = Content.Source.asInputStream(request);
        byte[] piece = new byte[PIECE_BYTES];
        int length = 0;
        for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
            body.write(piece, 0, count);
            length += count;
            if (length > mostBytes || System.nanoTime() - request.getBeginNanoTime() > MAX_TIME.toNanos()) {
                return false;
            }
        }
        return true;
    }

    /**
     * Answers with an error once the request has arrived: a connection that is closed while its other end still sends is
     * reset, and the answer would be lost. Who sends without end is cut off. Who asks before sending is answered at once.
     */
    private static void refuse(Request request, Response response, Callback callback, int status, String reason) {
        if (!request.getHeaders().contains(HttpHeader.EXPECT)) {
            try {
                readTo(request, OutputStream.nullOutputStream(), MAX_DROPPED_BYTES);
            } catch (IOException e) {
                LOG.debug("The rest of a refused request did not come.", e);
            }
        }
        send(response, callback, status, "text/plain", text(reason));
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** A connection over which something was refused is not used again: more of the request may come. */
    private static void send(Response response, Callback callback, int status, String type, byte[] body) {
        response.setStatus(status);
        if (status != HttpStatus.OK_200) {
            response.getHeaders().put(HttpHeader.CONNECTION, "close");
        }
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, type);
        response.write(true, ByteBuffer.wrap(body), callback);
    }
}
