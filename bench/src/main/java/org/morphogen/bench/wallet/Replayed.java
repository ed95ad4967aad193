package org.morphogen.bench.wallet;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.regex.Pattern;
import org.morphogen.gateway.rpc.Hex;

/**
 * What the estimate of a real transaction gave and took.
 *
 * @param other with another build of the gateway
 * @param lacksState whether it read a slot that was not recorded
 */
public record Replayed(RecordedTransaction transaction, Estimate own, Optional<Estimate> other, boolean lacksState) {
    /** The errors that are the transaction's own, and not the gateway's. */
    private static final Pattern OF_EXECUTION = Pattern.compile(
            "execution reverted|insufficient funds|gas required exceeds|out of gas|invalid opcode|invalid jump|stack underflow");

    /** A gateway's JSON-RPC reply, and what it sent for it. */
    public record Estimate(JsonNode reply, Traffic traffic, long nodeBytes) {
        public boolean hasSucceeded() {
            return reply.has("result");
        }

        /** Returns the gas, or the error's message. */
        public String outcome() {
            return hasSucceeded()
                    ? Hex.number(reply.path("result")) + " gas"
                    : reply.at("/error/message").asText();
        }
    }

    /** Returns why the run fails, if so. */
    public Optional<String> problem() {
        if (!own.hasSucceeded() && !OF_EXECUTION.matcher(own.outcome()).find()) {
            return Optional.of(transaction.name() + " FAILED: " + own.outcome());
        }
        return other.filter(theirs -> !theirs.reply().equals(own.reply()))
                .map(theirs ->
                        transaction.name() + " DIFFERS: " + own.reply() + ", the other build: " + theirs.reply());
    }

    /** Returns whether it ran to its end on recorded state. One that reverts early would flatter the means. */
    public boolean isComplete() {
        return own.hasSucceeded() && !lacksState;
    }
}
