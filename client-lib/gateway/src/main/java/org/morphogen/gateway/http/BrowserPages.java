package org.morphogen.gateway.http;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.util.Fields;
import org.eclipse.jetty.util.UrlEncoded;
import org.morphogen.gateway.dashboard.Dashboard;
import org.morphogen.gateway.disk.UrlSecret;
import org.morphogen.gateway.rpc.Cancellation;
import org.morphogen.runtime.metrics.Health;
import org.morphogen.runtime.metrics.MonitoringPage;

/** Serves the dashboard and its forms, the health probes, and the Prometheus metrics. Thread-safe. */
public final class BrowserPages {
    private static final String OWNER_PREFIX = "/dashboard/";
    private static final String NOT_THE_OWNER =
            "Open the dashboard URL that the gateway printed. It changes with each start.\n";

    private final Dashboard dashboard;
    private final PrometheusMeterRegistry registry;
    private final Health health;
    private final String ownerPath = OWNER_PREFIX + UrlSecret.random();

    public BrowserPages(Dashboard dashboard, PrometheusMeterRegistry registry) {
        this.dashboard = dashboard;
        this.registry = registry;
        this.health = new Health(List::of, dashboard.status()::problems);
    }

    /** Returns the secret path, below the RPC URL, at which the dashboard has pending transactions too. */
    public String ownerPath() {
        return ownerPath;
    }

    MonitoringPage get(String path) {
        if (path.equals("/") || isOwner(path)) {
            return MonitoringPage.html(dashboard.page(isOwner(path)));
        }
        if (path.equals("/metrics")) {
            return new MonitoringPage(HttpStatus.OK_200, "text/plain; version=0.0.4; charset=utf-8", registry.scrape());
        }
        return Optional.ofNullable(health.pages().get(path))
                .map(Supplier::get)
                .orElseGet(() -> plain(
                        HttpStatus.NOT_FOUND_404, isDashboard(path) ? NOT_THE_OWNER : "The dashboard is" + " at /.\n"));
    }

    /** Does what a form of the dashboard asks for. A form without fields ends a back-off. */
    MonitoringPage post(String path, byte[] body, Cancellation cancellation) throws InterruptedException {
        Fields form = new Fields();
        try {
            String text = new String(body, StandardCharsets.UTF_8);
            UrlEncoded.decodeUtf8To(text, 0, text.length(), form);
        } catch (IllegalArgumentException e) {
            return plain(HttpStatus.BAD_REQUEST_400, "The form is malformed. Reload the page.\n");
        }
        String hash = form.getValue("forget");
        String address = form.getValue("address");
        if (!isOwner(path) && (hash != null || !path.equals("/"))) {
            return plain(HttpStatus.FORBIDDEN_403, NOT_THE_OWNER);
        }
        if (hash != null) {
            return MonitoringPage.html(dashboard.forget(hash));
        }
        if (address != null) {
            return MonitoringPage.html(dashboard.lookUp(address, isOwner(path), cancellation));
        }
        if (body.length > 0) {
            return plain(HttpStatus.BAD_REQUEST_400, "The dashboard has no such form. Reload the page.\n");
        }
        dashboard.status().resume();
        return plain(HttpStatus.SEE_OTHER_303, "");
    }

    /** Returns whether a path is a health probe. Unlike the metrics, probes do not reveal when a wallet is active. */
    boolean isProbe(String path) {
        return health.pages().containsKey(path);
    }

    static boolean isDashboard(String path) {
        return path.equals("/") || path.startsWith(OWNER_PREFIX);
    }

    private boolean isOwner(String path) {
        return MessageDigest.isEqual(path.getBytes(StandardCharsets.UTF_8), ownerPath.getBytes(StandardCharsets.UTF_8));
    }

    private static MonitoringPage plain(int status, String text) {
        return new MonitoringPage(status, "text/plain", text);
    }
}
