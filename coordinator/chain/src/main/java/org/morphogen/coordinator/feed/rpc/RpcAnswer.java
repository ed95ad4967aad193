package org.morphogen.coordinator.feed.rpc;

import java.util.Optional;

/** An execution client's answer to one JSON-RPC call. */
public sealed interface RpcAnswer<T> {
    /** Returns the result; empty if the call was refused. */
    default Optional<T> result() {
        return this instanceof Result<T>(T value) ? Optional.of(value) : Optional.empty();
    }

    /** Whether the call was refused because the execution client does not serve its method. */
    default boolean isMethodUnknown() {
        return false;
    }

    /** The result of a successful call. */
    record Result<T>(T value) implements RpcAnswer<T> {}

    /** The error with which the execution client refused a call. */
    record Refusal<T>(long code, String message) implements RpcAnswer<T> {
        private static final long METHOD_NOT_FOUND = -32601;
        private static final long METHOD_NOT_SUPPORTED = -32004;

        public String explained() {
            return "error " + code + ", '" + message + "'";
        }

        @Override
        public boolean isMethodUnknown() {
            return code == METHOD_NOT_FOUND || code == METHOD_NOT_SUPPORTED;
        }
    }
}
