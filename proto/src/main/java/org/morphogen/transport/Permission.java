package org.morphogen.transport;

import io.grpc.Context;
import java.util.Optional;
import java.util.function.Consumer;

/** What lets a caller in. A server checks it again while the call is open, and ends the call once it no longer holds. */
@FunctionalInterface
public interface Permission {
    /** Where the server of the current call collects its permissions. */
    Context.Key<Consumer<Permission>> OF_CALL = Context.key("morphogen-permissions");

    /** Fails with NOT_ALLOWED unless it holds now. Any thread calls this, about once a second for each open call. */
    void check();

    /** Checks a permission now, and for as long as the current call is open. */
    static void require(Permission permission) {
        permission.check();
        Optional.ofNullable(OF_CALL.get()).ifPresent(call -> call.accept(permission));
    }
}
