package org.morphogen.coordinator.feed;

/** An Ethereum node's answer to one JSON-RPC call. */
sealed interface RpcAnswer<T> {
    /** The result of a successful call. */
    record Result<T>(T value) implements RpcAnswer<T> {}

    /** The error with which the node refused a call. */
    record Refusal<T>(long code, String message) implements RpcAnswer<T> {
        private static final long METHOD_NOT_FOUND = -32601;
        private static final long METHOD_NOT_SUPPORTED = -32004;

        String explained() {
            return "error " + code + ", '" + message + "'";
        }

        boolean isMethodUnknown() {
            return code == METHOD_NOT_FOUND || code == METHOD_NOT_SUPPORTED;
        }
    }
}
