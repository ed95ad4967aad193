package org.morphogen.gateway;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.morphogen.gateway.http.GatewayStatus;
import org.morphogen.gateway.http.WebOrigin;
import org.morphogen.gateway.methods.Subscriptions;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.gateway.rpc.RpcMethods;
import org.morphogen.transport.Endpoint;

/** Starts gateways that answer as a test says. */
final class FakeServices {
    private FakeServices() {}

    private record Status(SequencedMap<String, String> problems) implements GatewayStatus {
        @Override
        public List<String> description() {
            return List.of("The chain is <a test>.");
        }

        @Override
        public String progress() {
            return "";
        }

        @Override
        public boolean isBackingOff() {
            return problems.containsKey("backing off");
        }

        @Override
        public void resume() {
            problems.remove("backing off");
        }
    }

    static Gateway start(RpcMethods methods, Optional<String> secret, String... problems) {
        return start(methods, secret, Set.of(), problems);
    }

    static Gateway start(RpcMethods methods, Optional<String> secret, Set<WebOrigin> origins, String... problems) {
        SequencedMap<String, String> byTopic = new LinkedHashMap<>();
        Stream.of(problems).forEach(problem -> byTopic.put(problem, problem));
        Subscriptions.Source feeds = _ -> {
            throw RpcError.refused("eth_subscribe", "no");
        };
        return Gateway.start(
                new Gateway.Services(methods, feeds, new Status(byTopic), () -> {}),
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                Endpoint.parse("127.0.0.1:0"),
                secret,
                origins);
    }
}
