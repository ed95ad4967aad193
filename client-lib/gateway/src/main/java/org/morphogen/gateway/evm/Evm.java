package org.morphogen.gateway.evm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.morphogen.client.proof.BlockHeader;
import org.morphogen.gateway.rpc.Cancellation;

/** Runs calls on this machine. Thread-safe. */
public interface Evm {
    /** The state at a call's block. All is JSON as the provider's {@code evm/leaves.ts} declares it, and secret. */
    interface State {
        /** Returns the first so many of these leaves, and any others. */
        ObjectNode read(JsonNode lacks, int needed) throws InterruptedException;

        /** Returns the leaves with which the call begins. */
        default ObjectNode first() throws InterruptedException {
            return JsonNodeFactory.instance.objectNode();
        }

        /** Hears what the call has read in the end. */
        default void done(JsonNode read) {}

        /** Tells when the call is to stop. */
        default Cancellation cancellation() {
            return new Cancellation();
        }
    }

    /**
     * Answers a method that runs contracts, or {@code warmUp}.
     *
     * @param headers that of the call's block, then some of those before it
     */
    JsonNode answer(String method, JsonNode parameters, List<BlockHeader> headers, State state)
            throws InterruptedException;
}
