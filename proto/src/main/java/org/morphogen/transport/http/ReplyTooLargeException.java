package org.morphogen.transport.http;

import java.io.IOException;
import java.io.Serial;

/** A node's reply exceeds a bound. The message is a clause that names the bound, and nothing of the reply. */
public final class ReplyTooLargeException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    public ReplyTooLargeException(String clause) {
        super(clause);
    }
}
