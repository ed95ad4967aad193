package org.morphogen.gateway.methods;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.Optional;
import org.morphogen.gateway.blocks.HeaderJson;
import org.morphogen.gateway.head.NamedBlocks;
import org.morphogen.gateway.history.Filter;
import org.morphogen.gateway.history.History;
import org.morphogen.gateway.history.LogFilter;
import org.morphogen.gateway.rpc.Parameters;
import org.morphogen.gateway.rpc.RpcError;
import org.morphogen.gateway.rpc.RpcMethods;
import org.morphogen.runtime.lifecycle.MonotonicClock;

/**
 * The JSON-RPC filter methods, such as eth_newFilter. This is the last handler, so it rejects any other method.
 * Thread-safe.
 */
public final class FilterMethods implements RpcMethods {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final int MAX_FILTERS = 256;
    /** A filter expires if it is not polled for this long, as in geth. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);

    private final NamedBlocks names;
    private final History history;
    private final Cache<String, Filter> installed;

    public FilterMethods(NamedBlocks names, History history, MonotonicClock clock) {
        this.names = names;
        this.history = history;
        this.installed = CacheBuilder.newBuilder()
                .expireAfterAccess(IDLE_TIMEOUT)
                .ticker(new Ticker() {
                    @Override
                    public long read() {
                        return clock.nanos();
                    }
                })
                .build();
    }

    @Override
    public JsonNode answer(String method, Parameters parameters) throws InterruptedException {
        JsonNode first = parameters.at(0);
        return switch (method) {
            case "eth_newBlockFilter" ->
                install(Filter.ofHeaders(
                        history, header -> JSON.textNode(header.block().hash().toString())));
            case "eth_newFilter" -> install(Filter.ofLogs(history.require(method), LogFilter.of(first)));
            case "eth_getFilterChanges" ->
                JSON.arrayNode().addAll(find(first).changes(names.head(), parameters.tryReserve()));
            case "eth_getFilterLogs" ->
                JSON.arrayNode()
                        .addAll(history.require(method)
                                .blocks()
                                .logs(find(first).logs().orElseThrow(FilterMethods::notFound)));
            case "eth_uninstallFilter" -> JSON.booleanNode(installed.asMap().remove(first.asText()) != null);
            case "eth_subscribe", "eth_unsubscribe" -> throw RpcError.refused(method, "it needs a WebSocket.");
            case "eth_sendTransaction", "eth_sign", "eth_signTransaction" ->
                throw RpcError.refused(method, "the gateway has no keys. Sign in the wallet.");
            default -> throw RpcError.refused(method, "the gateway answers only what it can verify privately.");
        };
    }

    /** Opens the event source (newHeads or logs) for an eth_subscribe request. */
    public Filter ofSubscription(Parameters parameters) throws InterruptedException {
        JsonNode logs = Parameters.isAbsent(parameters.at(1)) ? JSON.objectNode() : parameters.at(1);
        return switch (parameters.at(0).asText()) {
            case "newHeads" -> Filter.ofHeaders(history, HeaderJson::of);
            case "logs" -> Filter.ofLogs(history.require("eth_subscribe"), LogFilter.of(logs));
            default -> throw RpcError.refused("eth_subscribe", "only newHeads and logs subscriptions are supported.");
        };
    }

    private synchronized JsonNode install(Filter filter) {
        installed.cleanUp();
        if (installed.size() >= MAX_FILTERS) {
            throw RpcError.failed("There are " + MAX_FILTERS + " filters already. Uninstall some.");
        }
        String id = Filter.newId();
        installed.put(id, filter);
        return JSON.textNode(id);
    }

    private Filter find(JsonNode id) {
        return Optional.ofNullable(installed.getIfPresent(id.asText())).orElseThrow(FilterMethods::notFound);
    }

    /** Client libraries match this exact message to reinstall an expired filter. */
    private static RpcError notFound() {
        return RpcError.failed("filter not found");
    }
}
