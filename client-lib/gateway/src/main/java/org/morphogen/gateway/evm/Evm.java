package org.morphogen.gateway.evm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.morphogen.client.proof.BlockHeader;

/** Runs calls on this machine. Thread-safe. */
public interface Evm {
    /** The state at a call's block. All is JSON as the provider's {@code evm/leaves.ts} declares it, and secret. */
    interface State {
        /** Returns the leaves with which the call begins. */
        ObjectNode first() throws InterruptedException;

        /** Returns the first of these leaves, and any others. */
        ObjectNode read(JsonNode lacks) throws InterruptedException;

        /** Hears what the call has read in the end. */
        void done(JsonNode read);
    }

    /**
     * Answers eth_call, eth_estimateGas or eth_createAccessList.
     *
     * @param headers that of the call's block, then some of those before it
     */
    JsonNode answer(String method, JsonNode parameters, List<BlockHeader> headers, State state)
            throws InterruptedException;
}
