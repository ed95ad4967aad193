package org.morphogen.server.web;

import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.netty.channel.Channel;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.morphogen.server.grpc.OpenCall;
import org.morphogen.server.grpc.OpenCalls;
import org.morphogen.transport.BearerToken;
import org.morphogen.transport.Limits;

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

    /** Returns whether the method exists and takes one request. A stream of them needs a connection's flow control. */
    boolean mayShare(String method) {
        ServerMethodDefinition<?, ?> called = methods.get(method);
        return called != null && called.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    /** Returns what reads a new WebSocket that is one call. */
    WebConnection single(Channel channel, String method, Optional<String> token) {
        OpenCall counted = newCount(method);
        return new WebConnection(
                channel, counted, Limits.MAX_REQUEST_BYTES, own -> begin(channel, method, token, counted, own));
    }

    /** Returns what reads a new WebSocket that calls share. Its messages are too short to count; each call counts. */
    WebConnection shared(Channel channel, Optional<String> token) {
        return new WebConnection(
                channel,
                newCount(""),
                Limits.MAX_SHARED_BYTES,
                connection -> SharedCalls.start(channel, connection, this, token));
    }

    OpenCall newCount(String method) {
        return openCalls.newServerStreamTracer(method, new Metadata());
    }

    WebConnection.Receiver begin(
            Channel channel, String method, Optional<String> token, OpenCall counted, CallTransport transport) {
        Metadata headers = new Metadata();
        token.ifPresent(sent -> BearerToken.put(headers, sent));
        ServerMethodDefinition<?, ?> called = methods.get(method);
        if (called == null) {
            throw new IllegalArgumentException(method + " is not for browsers");
        }
        return WebCall.begin(channel, called, headers, counted, transport, executor);
    }
}
