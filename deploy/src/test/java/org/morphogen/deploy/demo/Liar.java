package org.morphogen.deploy.demo;

import java.util.function.Supplier;
import org.morphogen.transport.Endpoint;

/** The demo's party that spoils every answer, for tests of other packages. It takes the place of party 1. */
public final class Liar implements AutoCloseable {
    private final LyingParty party;

    /** Starts to listen before this coordinator of party 1 and its nodes. */
    public Liar(Endpoint honest, Supplier<Endpoint> freeEndpoint) {
        party = new LyingParty(1, honest, freeEndpoint);
    }

    /** Returns the endpoint that clients take for a coordinator of party 1. */
    public Endpoint coordinator() {
        return party.coordinator();
    }

    @Override
    public void close() {
        party.close();
    }
}
