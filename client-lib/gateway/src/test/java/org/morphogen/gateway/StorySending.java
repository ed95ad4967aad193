package org.morphogen.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.morphogen.failure.FailureReason;
import org.morphogen.gateway.history.PendingTransactions;
import org.morphogen.gateway.history.Relay;
import org.morphogen.hash.Hex;

/** The steps of a story that concern what becomes of the user's transactions. */
final class StorySending {
    private final AtomicInteger lookups = new AtomicInteger();
    private volatile JsonNode reply = JsonNodeFactory.instance.objectNode().putNull("result");

    /** Returns a relay that answers eth_getTransactionByHash as the story says. */
    Relay.Node relay(JsonNode settings, Relay.Node others) {
        return Relay.Node.at(
                settings.path("fallback").asText(),
                (method, parameters) ->
                        method.equals("eth_getTransactionByHash") ? lookUp() : others.reply(method, parameters));
    }

    private JsonNode lookUp() {
        lookups.incrementAndGet();
        if (reply.isTextual()) {
            throw FailureReason.UNAVAILABLE.because("Away.");
        }
        return reply;
    }

    void play(JsonNode step, PendingTransactions pending, Path folder) {
        JsonNode value = step.elements().next();
        switch (step.fieldNames().next()) {
            case "relayLookup" -> reply = value;
            case "relayLookups" -> assertThat(lookups).hasValue(value.asInt());
            case "forget" ->
                pending.forget(Hex.hash(value))
                        .ifPresent(text -> assertThat(pending.notices()).startsWith(text));
            case "pending" ->
                assertThat(pending.list())
                        .extracting(one -> one.nonce().intValue())
                        .isEqualTo(value.valueStream().map(JsonNode::asInt).toList());
            case "notice" ->
                assertThat(pending.notices().stream().findFirst().orElse("")).containsPattern(value.asText());
            case "storedTransactions" ->
                assertThat(folder.resolve("private/sent-1").toFile().list()).hasSize(value.asInt());
            default -> throw new IllegalArgumentException("no step: " + step);
        }
    }
}
