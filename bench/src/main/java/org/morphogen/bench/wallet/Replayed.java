package org.morphogen.bench.wallet;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.morphogen.hash.Hex;

/**
 * What the estimate of a real transaction gave and took.
 *
 * @param other with another build of the gateway
 * @param again with another amount, after a restart of this build's gateway
 * @param lacksState whether it read a slot that was not recorded
 */
public record Replayed(
        RecordedTransaction transaction,
        Estimate own,
        Optional<Estimate> other,
        Optional<Estimate> again,
        boolean lacksState) {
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
        Optional<Estimate> failed = Stream.concat(Stream.of(own), again.stream())
                .filter(one -> !one.hasSucceeded()
                        && !OF_EXECUTION.matcher(one.outcome()).find())
                .findFirst();
        if (failed.isPresent()) {
            return Optional.of(transaction.name() + " FAILED: " + failed.get().outcome());
        }
        return other.filter(theirs -> !theirs.reply().equals(own.reply()))
                .map(theirs ->
                        transaction.name() + " DIFFERS: " + own.reply() + ", the other build: " + theirs.reply());
    }

    /** Returns the estimate after the restart as a replay of its own, unless the other amount made it fail. */
    public Optional<Replayed> afterRestart() {
        return again.filter(Estimate::hasSucceeded)
                .map(one -> new Replayed(transaction, one, Optional.empty(), Optional.empty(), lacksState));
    }

    /** Returns whether it ran to its end on recorded state. One that reverts early would flatter the means. */
    public boolean isComplete() {
        return own.hasSucceeded() && !lacksState;
    }
}
