package org.morphogen.party.ingress;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.morphogen.party.ingress.IngressSettings.Upstream;
import org.morphogen.protocol.v1.QueryServiceGrpc;

/** Decides who answers a request, whatever its version of HTTP. Thread-safe. */
final class Routes {
    private static final Set<String> PAGES = Set.of("/", "/livez", "/readyz");
    private static final String QUERIES = "/" + QueryServiceGrpc.SERVICE_NAME + "/";

    private final Backend coordinator;
    private final Backend node;
    private final Supplier<String> frontPageHtml;
    private final BooleanSupplier ready;
    private final Map<String, String> unlisted = new ConcurrentHashMap<>();

    /** A process behind the ingress. */
    record Backend(String name, Upstream ports) {
        String notRunning() {
            return "The party's " + name + " is not running: the party is being set up or is restarting. Its front page"
                    + " shows its state.";
        }

        String lost() {
            return "The party's " + name + " has dropped the call: it has stopped, is hung or has too many"
                    + " connections.";
        }
    }

    Routes(Upstream coordinator, Upstream node, Supplier<String> frontPageHtml, BooleanSupplier ready) {
        this.ready = ready;
        this.coordinator = new Backend("coordinator", coordinator);
        this.node = new Backend("node", node);
        this.frontPageHtml = frontPageHtml;
    }

    /** Returns who answers a gRPC call or a WebSocket. */
    Backend backend(String path) {
        return path.startsWith(QUERIES) ? node : coordinator;
    }

    void addUnlistedPage(String path, String text) {
        unlisted.put(path, text);
    }

    /** Returns the answer to any other request. */
    Page page(String method, String path) {
        String name = path.split("\\?", 2)[0];
        String text = unlisted.get(name);
        if (text != null) {
            return Page.text(HttpResponseStatus.OK, text);
        }
        if (!PAGES.contains(name)) {
            return Page.text(HttpResponseStatus.NOT_FOUND, "There is no such page. Calls need gRPC or a WebSocket.");
        }
        if (!method.equals("GET") && !method.equals("HEAD")) {
            return Page.text(
                    HttpResponseStatus.METHOD_NOT_ALLOWED,
                    "A party does not serve JSON-RPC. Wallets reach it through 'morphogen gateway'; see its"
                            + " front page.");
        }
        return switch (name) {
            case "/livez" -> status(HttpResponseStatus.OK, "alive");
            case "/readyz" ->
                ready.getAsBoolean()
                        ? status(HttpResponseStatus.OK, "ready")
                        : status(HttpResponseStatus.SERVICE_UNAVAILABLE, "not ready");
            default -> new Page(HttpResponseStatus.OK, "text/html", frontPageHtml.get());
        };
    }

    /** Strangers get no reasons. */
    private static Page status(HttpResponseStatus code, String word) {
        return new Page(code, "application/json", "{\"status\":\"" + word + "\"}\n");
    }
}
