package org.morphogen.bench.wallet;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.morphogen.transport.Endpoint;

/** A node, by its port for clients and the one that has its metrics. */
public record MeteredNode(int party, Endpoint clients, Endpoint monitoring) {
    private static final Pattern QUERIES = Pattern.compile("(?m)^morphogen_queries_total\\{.*\"answered\".*} (\\S+)$");

    /** Returns its work and its queries so far, without bytes. */
    public Usage usage() throws IOException {
        String page = page();
        return new Usage(0, 0, sum(named("morphogen_scanned_key_bytes_total"), page), Math.round(sum(QUERIES, page)));
    }

    /** Returns the sum of a metric over its labels. */
    public double metric(String name) throws IOException {
        return sum(named(name), page());
    }

    private String page() throws IOException {
        try (InputStream metrics =
                URI.create("http://" + monitoring + "/metrics").toURL().openStream()) {
            return new String(metrics.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static Pattern named(String name) {
        return Pattern.compile("(?m)^" + name + "(?:\\{.*})? (\\S+)$");
    }

    private static double sum(Pattern metric, String page) {
        return metric.matcher(page)
                .results()
                .mapToDouble(found -> Double.parseDouble(found.group(1)))
                .sum();
    }
}
