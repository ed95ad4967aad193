package org.morphogen.gateway.http;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.morphogen.server.metrics.Health;
import org.morphogen.server.metrics.MonitoringPage;

/** Serves the status page, the liveness and readiness probes, and the Prometheus metrics. Thread-safe. */
public final class BrowserPages {
    private static final int OK = 200;

    private final GatewayStatus status;
    private final Supplier<URI> url;
    private final PrometheusMeterRegistry registry;
    private final Health health;

    /** @param url the RPC URL that the status page shows */
    public BrowserPages(GatewayStatus status, Supplier<URI> url, PrometheusMeterRegistry registry) {
        this.status = status;
        this.url = url;
        this.registry = registry;
        this.health = new Health(List::of, () -> List.copyOf(status.problems().values()));
    }

    /** Returns the page at a path, or empty if there is none. */
    public Optional<MonitoringPage> find(String path) {
        return switch (path) {
            case "/" -> Optional.of(MonitoringPage.html(welcome()));
            case "/metrics" ->
                Optional.of(new MonitoringPage(OK, "text/plain; version=0.0.4; charset=utf-8", registry.scrape()));
            default -> Optional.ofNullable(health.pages().get(path)).map(Supplier::get);
        };
    }

    /** Returns whether a path is a health probe. Unlike the metrics, probes do not reveal when a wallet is active. */
    boolean isProbe(String path) {
        return health.pages().containsKey(path);
    }

    /** Resumes PIR lookups that were paused after a corrupt response. Called by the status page's button. */
    public void resume() {
        status.resume();
    }

    private String welcome() {
        Collection<String> problems = status.problems().values();
        return """
                <!doctype html>
                <html lang="en">
                <meta charset="utf-8">
                <meta name="viewport" content="width=device-width">
                <meta http-equiv="refresh" content="12">
                <title>Morphogen gateway</title>
                <style>
                  :root { color-scheme: light dark; }
                  body { max-width: 40rem; margin: 3rem auto; padding: 0 1rem; font: 1rem/1.5 system-ui, sans-serif; }
                  p { overflow-wrap: anywhere; }
                  code { font-size: 1.1em; }
                  .state { border-left: .3rem solid #2a9d4a; padding-left: 1rem; }
                  .state.problem { border-color: #d4442e; }
                </style>
                <h1>Morphogen gateway</h1>
                <p>Wallets on this computer read Ethereum here. Unless the two parties collude, neither learns which accounts and
                tokens are read through this gateway. It cannot hide what a wallet sends elsewhere.</p>
                <div class="state %s">
                <p><strong>%s</strong> %s</p>
                %s
                </div>
                %s
                <h2>First, check what your wallet tells its maker</h2>
                <p>On mainnet, MetaMask and Rabby send your addresses to their makers, whatever the RPC URL. The balances that they
                show then come from there, without a proof.</p>
                <ul>
                <li>In MetaMask, turn off "Basic functionality", the simulation of transactions, security alerts and Smart
                Transactions, and remove all other networks. Users have reported requests to the maker even then.</li>
                <li>For Rabby, no such switch is known: balances and simulations come from its maker. Only the reads of dapps
                become private.</li>
                <li>Programs such as viem and cast send their calls to the URL that you give them.</li>
                </ul>
                <h2>Use it</h2>
                <p>In your wallet, add a network or change the RPC URL of this chain to <code>%s</code>.</p>
                <h2>Who learns what</h2>
                <ul>
                <li>Each party: your IP address unless a proxy hides it, your list of public contracts, and, unless there is cover
                traffic, when you read and roughly how much. Not what.</li>
                <li>An upstream, if you have named one: which ranges of old blocks you look at, and the contracts of --public-logs.
                Three ranges can identify you.</li>
                <li>A source of headers, if you have named one: that you follow the chain, and which ranges of old blocks you look at.</li>
                <li>A relay: your transactions.</li>
                <li>Your wallet's maker: whatever the wallet sends it, which can be your addresses, your transactions and your IP
                address.</li>
                </ul>
                </html>
                """.formatted(
                problems.isEmpty() ? "" : "problem",
                problems.isEmpty() ? "Ready. Both parties answer." : "Not ready.",
                escaped(status.progress()),
                paragraphs(problems)
                        + (status.isBackingOff() ? "<form method=\"post\"><button>Go on now</button></form>" : ""),
                paragraphs(status.description()),
                escaped(url.get().toString()));
    }

    private static String paragraphs(Collection<String> texts) {
        return texts.stream().map(one -> "<p>" + escaped(one) + "</p>").collect(Collectors.joining("\n"));
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }
}
