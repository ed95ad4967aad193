package org.morphogen.transport.http;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.failure.MorphogenException;

/**
 * Makes single JSON-RPC calls to an execution client. The caller reads each reply, since it knows how much memory that
 * may take, and which of its words may be shown. Thread-safe.
 */
public final class JsonRpcClient implements AutoCloseable {
    /** The one method whose calls are never repeated. */
    public static final String SEND = "eth_sendRawTransaction";

    private static final ObjectMapper JSON = new ObjectMapper();

    private final EthereumNodeUrl url;
    private final EthereumNodeHttp http;

    /**
     * Fails with SETTINGS_INVALID unless the scheme is http or https. The message omits the URL, which may be secret.
     *
     * @param url its user and password are sent by HTTP Basic authentication
     * @param deadline for each exchange
     * @param transport is opened once the URL is accepted, and closed by {@link #close}
     */
    public JsonRpcClient(URI url, Duration deadline, Supplier<HttpTransport> transport) {
        if (!String.valueOf(url.getScheme()).matches("https?") || url.getHost() == null) {
            throw FailureReason.SETTINGS_INVALID.because(
                    "An execution client needs a URL such as http://127.0.0.1:8545.");
        }
        this.url = EthereumNodeUrl.of(url);
        this.http = new EthereumNodeHttp(this.url, deadline, EthereumNodeHttp.Encoding.GZIP, transport.get());
    }

    /**
     * Calls a method, and fails as {@link EthereumNodeHttp} does. If the connection breaks before any reply, repeats the
     * call once: a server may close an idle connection just as it is used again.
     */
    public <T> T call(String method, Object[] params, long maxBytes, EthereumNodeHttp.StatusReader<T> reader)
            throws IOException, InterruptedException {
        ObjectNode request = JSON.createObjectNode();
        request.put("jsonrpc", "2.0").put("id", 1).put("method", method).set("params", JSON.valueToTree(params));
        String json = request.toString();
        AtomicBoolean hasReplied = new AtomicBoolean();
        try {
            return http.call(json, maxBytes, (status, body) -> {
                hasReplied.set(true);
                return reader.read(status, body);
            });
        } catch (HttpTimeoutException | ConnectException e) {
            throw e;
        } catch (IOException e) {
            if (method.equals(SEND) || hasReplied.get()) {
                throw e;
            }
            return http.call(json, maxBytes, reader);
        }
    }

    /** Returns a failure UNAVAILABLE that names the method, and of the URL only the host. */
    public MorphogenException failed(String method, String why) {
        return FailureReason.UNAVAILABLE.because(
                "The execution client at " + url.target().getHost() + " failed at " + method + ": " + why + ".");
    }

    public boolean isLoopback() {
        return DirectHttp.isLoopback(url.target());
    }

    @Override
    public void close() {
        http.close();
    }
}
