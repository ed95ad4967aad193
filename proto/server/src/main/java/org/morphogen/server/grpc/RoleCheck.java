package org.morphogen.server.grpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.morphogen.failure.FailureReason;
import org.morphogen.protocol.v1.Callers;
import org.morphogen.protocol.v1.Role;
import org.morphogen.server.fairness.Peer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets only those call a method whose role the protocol names for it. If somebody of the party is refused a change, that
 * leaves a line in the log {@code morphogen.audit}.
 */
public final class RoleCheck implements ServerInterceptor {
    private static final Logger AUDIT = LoggerFactory.getLogger("morphogen.audit");

    private RoleCheck() {}

    /** Returns the service with this check before each of its methods; the protocol must name callers for all of them. */
    static ServerServiceDefinition guarded(ServerServiceDefinition service) {
        service.getMethods().forEach(method -> {
            if (callers(method.getMethodDescriptor()).isEmpty()) {
                throw new IllegalStateException(
                        method.getMethodDescriptor().getFullMethodName() + " has no option (callers)");
            }
        });
        return ServerInterceptors.intercept(service, new RoleCheck());
    }

    /** Returns the roles that the protocol names for a method; none means that everybody may call it. */
    static Set<Role> callers(MethodDescriptor<?, ?> method) {
        Set<Role> roles = EnumSet.noneOf(Role.class);
        if (method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema) {
            roles.addAll(schema.getMethodDescriptor().getOptions().getExtension(Callers.callers));
        }
        return roles;
    }

    /** Returns whether a method changes something; those are the ones that only operators may call. */
    public static boolean changesSomething(MethodDescriptor<?, ?> method) {
        return callers(method).equals(Set.of(Role.OPERATOR));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Caller caller = Caller.current();
        Set<Role> allowed = callers(call.getMethodDescriptor());
        if (!caller.isOneOf(allowed.toArray(Role[]::new))) {
            if (caller.isMember() && changesSomething(call.getMethodDescriptor())) {
                AUDIT.warn(
                        "{} by {} from {}: refused",
                        call.getMethodDescriptor().getBareMethodName(),
                        caller.name(),
                        Peer.current().remote());
            }
            throw FailureReason.NOT_ALLOWED.because(refusal(caller, allowed));
        }
        return next.startCall(call, headers);
    }

    private static String refusal(Caller caller, Set<Role> allowed) {
        if (caller.equals(Caller.WITHOUT_TOKEN)) {
            return "This call needs the party's token. Run it as the party's user, with --config and the admin.yaml in its folder; see tls.tokenFile.";
        }
        String wanted = allowed.stream().map(RoleCheck::text).collect(Collectors.joining(" or "));
        String own = caller.roles().stream().map(RoleCheck::text).collect(Collectors.joining(", "));
        String why = !caller.problem().isEmpty()
                ? "The certificate " + caller.name() + " " + caller.problem() + "."
                : own.isEmpty()
                        ? "No certificate was sent; see tls.certificate."
                        : "The certificate names the role " + own + ".";
        return "This call needs a certificate of this party with the role " + wanted + ". " + why;
    }

    private static String text(Role role) {
        return role.name().toLowerCase(Locale.ROOT);
    }
}
