package org.morphogen.server.web;

import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.morphogen.server.grpc.OpenCalls;
import org.morphogen.transport.BearerToken;

/**
 * The calls that web pages can make. Thread-safe.
 *
 * @param party the party that the server belongs to
 * @param methods by their full names
 * @param openCalls limits the calls of all clients together
 * @param executor runs the services' code
 */
record WebCalls(int party, Map<String, ServerMethodDefinition<?, ?>> methods, OpenCalls openCalls, Executor executor) {
    WebCalls {
        methods = Map.copyOf(methods);
    }

    boolean has(String method) {
        return methods.containsKey(method);
    }

    /** Begins a call on a connection that has become a WebSocket; returns what reads the client's messages from now on. */
    WebConnection begin(Channel connection, String method, Optional<String> token) {
        Metadata headers = new Metadata();
        token.ifPresent(sent -> BearerToken.put(headers, sent));
        ServerMethodDefinition<?, ?> called = methods.get(method);
        if (called == null) {
            throw new IllegalArgumentException(method + " is not for browsers");
        }
        return WebCall.begin(connection, called, headers, this);
    }
}
