package org.morphogen.transport.http;

import java.io.IOException;
import java.io.Serial;

/** The proxy's tunnel could not be opened, so the request was never sent. The message is meant for the user. */
public final class NoTunnelException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    public NoTunnelException(String message, Throwable cause) {
        super(message, cause);
    }
}
