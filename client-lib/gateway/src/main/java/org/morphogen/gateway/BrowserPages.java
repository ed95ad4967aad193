package org.morphogen.gateway;

import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.failure.MorphogenException;
import org.morphogen.server.metrics.Health;
import org.morphogen.server.metrics.MonitoringPage;

/**
 * What browsers and monitoring read: a page that says what this is, whether the gateway runs and whether it can answer, and
 * metrics. Thread-safe.
 */
final class BrowserPages {
    private static final int OK = 200;

    private final Supplier<List<PartyHead>> heads;
    private final Supplier<URI> url;
    private final List<String> lacks;
    private final PrometheusMeterRegistry registry;
    /** A gateway listens only once it has reached the parties, so whoever asks finds it started. */
    private final Health health = new Health(List::of, this::problems);

    /**
     * Creates the pages.
     *
     * @param heads how far both parties are
     * @param url the address for wallets
     * @param lacks what wallets cannot do, a sentence for each thing
     */
    BrowserPages(
            Supplier<List<PartyHead>> heads, Supplier<URI> url, List<String> lacks, PrometheusMeterRegistry registry) {
        this.heads = heads;
        this.url = url;
        this.lacks = lacks;
        this.registry = registry;
    }

    /** Returns the page at a path, or empty if there is none. */
    Optional<MonitoringPage> find(String path) {
        return switch (path) {
            case "/" -> Optional.of(MonitoringPage.html(welcome()));
            case "/metrics" ->
                Optional.of(new MonitoringPage(OK, "text/plain; version=0.0.4; charset=utf-8", registry.scrape()));
            default -> Optional.ofNullable(health.pages().get(path)).map(Supplier::get);
        };
    }

    /** Returns why the gateway cannot answer; nothing while both parties do. */
    private List<String> problems() {
        try {
            var _ = heads.get();
            return List.of();
        } catch (MorphogenException e) {
            return List.of(e.explain());
        }
    }

    private String state() {
        try {
            return "Both parties answer. " + blocks(heads.get());
        } catch (MorphogenException e) {
            return e.explain();
        }
    }

    private static String blocks(List<PartyHead> heads) {
        return heads.stream()
                .map(head -> "Party " + head.party() + " is at block "
                        + head.epoch().block().number() + ".")
                .collect(Collectors.joining(" "));
    }

    private String welcome() {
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
                  code { font-size: 1.1em; }
                </style>
                <h1>Morphogen gateway</h1>
                <p>Wallets on this computer read Ethereum here. Nobody learns which accounts and tokens they look at.</p>
                <p><strong>%s</strong></p>
                <h2>Use it</h2>
                <p>In your wallet, add a network or change the RPC URL of Ethereum to <code>%s</code>.</p>
                %s
                <p>What this hides, and what it cannot hide, is in Morphogen's documentation, docs/wallets.md.</p>
                </html>
                """.formatted(
                        escaped(state()),
                        escaped(url.get().toString()),
                        lacks.stream().map(one -> "<p>" + escaped(one) + "</p>").collect(Collectors.joining("\n")));
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }
}
