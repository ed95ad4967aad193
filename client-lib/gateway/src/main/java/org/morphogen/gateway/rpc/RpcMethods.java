package org.morphogen.gateway.rpc;

import com.fasterxml.jackson.databind.JsonNode;

/** A handler of JSON-RPC methods. */
@FunctionalInterface
public interface RpcMethods {
    /**
     * Answers a call.
     *
     * @throws RpcError if the method is refused, or its parameters cannot be used
     */
    JsonNode answer(String method, Parameters parameters) throws InterruptedException;
}
