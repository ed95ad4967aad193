package org.morphogen.deploy.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.TreeMap;
import org.morphogen.client.lookup.QueryObserver;
import org.morphogen.protocol.v1.QueryRequest;
import org.morphogen.transport.Endpoint;

/** Counts what party 0 gets from a gateway, by size. */
final class SeenByParty implements QueryObserver {
    private final Map<Integer, Integer> requests = new TreeMap<>();

    @Override
    public synchronized void beforeSending(int party, Endpoint node, QueryRequest request) {
        if (party == 0) {
            requests.merge(request.getSerializedSize(), 1, Integer::sum);
        }
    }

    private synchronized Map<Integer, Integer> take() {
        Map<Integer, Integer> taken = new TreeMap<>(requests);
        requests.clear();
        return taken;
    }

    /** Returns how many requests of each size a wallet's question causes, until the gateway with this dashboard is quiet again. */
    Map<Integer, Integer> during(URI dashboard, Runnable question) {
        awaitQuiet(dashboard);
        take();
        question.run();
        awaitQuiet(dashboard);
        return take();
    }

    private static void awaitQuiet(URI dashboard) {
        HttpRequest metrics =
                HttpRequest.newBuilder(URI.create(dashboard + "/metrics")).build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            await().ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> http.send(metrics, HttpResponse.BodyHandlers.ofString())
                            .body()
                            .contains("morphogen_gateway_asking 0"));
        }
    }

    /** Checks that both are waves of one shape. Their number is left to the traces: a busy machine can lengthen a burst. */
    static void assertSameShape(Map<Integer, Integer> one, Map<Integer, Integer> other) {
        int ofOne = one.values().stream().mapToInt(Integer::intValue).sum();
        int ofOther = other.values().stream().mapToInt(Integer::intValue).sum();
        assertThat(one).isNotEmpty();
        assertThat(times(one, ofOther)).isEqualTo(times(other, ofOne));
    }

    private static Map<Integer, Integer> times(Map<Integer, Integer> counts, int factor) {
        Map<Integer, Integer> product = new TreeMap<>();
        counts.forEach((size, count) -> product.put(size, count * factor));
        return product;
    }
}
