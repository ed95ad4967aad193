package org.morphogen.bench.wallet;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.morphogen.transport.Endpoint;

/** A node, by its port for clients and the one that has its metrics. */
public record MeteredNode(int party, Endpoint clients, Endpoint monitoring) {
    private static final Pattern WORK = Pattern.compile("(?m)^morphogen_scanned_key_bytes_total(?:\\{.*})? (\\S+)$");
    private static final Pattern QUERIES = Pattern.compile("(?m)^morphogen_queries_total\\{.*\"answered\".*} (\\S+)$");

    /** Returns its work and its queries so far, without bytes. */
    public Usage usage() throws IOException {
        try (InputStream metrics =
                URI.create("http://" + monitoring + "/metrics").toURL().openStream()) {
            String page = new String(metrics.readAllBytes(), StandardCharsets.UTF_8);
            return new Usage(0, 0, sum(WORK, page), Math.round(sum(QUERIES, page)));
        }
    }

    private static double sum(Pattern metric, String page) {
        return metric.matcher(page)
                .results()
                .mapToDouble(found -> Double.parseDouble(found.group(1)))
                .sum();
    }
}
