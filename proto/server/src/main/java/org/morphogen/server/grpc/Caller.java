package org.morphogen.server.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import org.morphogen.protocol.v1.Role;
import org.morphogen.server.fairness.Peer;

/**
 * Who makes the current call: somebody on this machine if the server speaks plain text, else whoever the client's certificate
 * names.
 *
 * @param roles what the caller is to the party; nothing for a stranger
 * @param name the subject of the certificate, or some words
 * @param problem why the certificate does not count; empty if it does, or if there is none
 */
public record Caller(Set<Role> roles, String name, String problem) {
    /** Anybody on this machine, who may do everything where plain text is spoken. */
    public static final Caller LOCAL = new Caller(EnumSet.allOf(Role.class), "a local caller", "");

    /** Somebody without a certificate. */
    public static final Caller STRANGER = new Caller(Set.of(), "an unauthenticated caller", "");

    private static final Context.Key<Caller> CURRENT = Context.keyWithDefault("morphogen-caller", STRANGER);

    public Caller {
        roles = Set.copyOf(roles);
    }

    /** Returns who makes the current call, from the gRPC context. */
    public static Caller current() {
        return CURRENT.get();
    }

    /** Returns whether the caller has one of these roles. */
    public boolean isOneOf(Role... wanted) {
        return Arrays.stream(wanted).anyMatch(roles::contains);
    }

    /** Returns whether the caller belongs to the party, in whatever role. */
    boolean isMember() {
        return !roles.isEmpty();
    }

    /** Returns a server interceptor that puts the caller and its {@link Peer} into the context of every call. */
    public static ServerInterceptor identifying() {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                Context context = Context.current();
                Connection connection = call.getAttributes().get(Connection.ATTRIBUTE);
                if (connection != null) {
                    context = connection.peer().in(context.withValue(CURRENT, connection.caller()));
                }
                return Contexts.interceptCall(context, call, headers, next);
            }
        };
    }
}
