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
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.Role;
import org.morphogen.server.fairness.Peer;
import org.morphogen.transport.BearerToken;
import org.morphogen.transport.Permission;

/**
 * Who makes the current call: somebody on this machine if the server speaks plain text, else whoever the client's certificate
 * names.
 *
 * @param roles what the caller is to the party; nothing for a stranger
 * @param name the subject of the certificate, or some words
 * @param problem why the certificate does not count; empty if it does, or if there is none
 */
public record Caller(Set<Role> roles, String name, String problem) {
    /** Somebody on this machine, who may do everything where plain text is spoken: with the token, if there is one. */
    public static final Caller LOCAL = new Caller(EnumSet.allOf(Role.class), "a local caller", "");

    /** Somebody without a certificate. */
    public static final Caller STRANGER = new Caller(Set.of(), "an unauthenticated caller", "");

    /** Somebody on this machine who has not sent the token that the server requires. */
    static final Caller WITHOUT_TOKEN = new Caller(Set.of(), "a local caller without the token", "");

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

    private void requireRolesOf(Caller earlier) {
        if (!roles.containsAll(earlier.roles)) {
            throw FailureReason.NOT_ALLOWED.because("The caller has lost its role.");
        }
    }

    /** Returns a server interceptor that puts the caller and its {@link Peer} into the context of every call. A call ends when its caller loses a role. */
    public static ServerInterceptor identifying() {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                Context context = Context.current();
                Connection connection = call.getAttributes().get(Connection.ATTRIBUTE);
                if (connection != null) {
                    String token = BearerToken.of(headers).orElse("");
                    Caller caller = connection.caller(token);
                    if (caller.isMember()) {
                        Permission.require(() -> connection.caller(token).requireRolesOf(caller));
                    }
                    context = connection.peer().in(context.withValue(CURRENT, caller));
                }
                return Contexts.interceptCall(context, call, headers, next);
            }
        };
    }
}
