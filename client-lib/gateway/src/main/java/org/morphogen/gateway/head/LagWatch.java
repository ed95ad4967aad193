package org.morphogen.gateway.head;

import java.util.List;
import java.util.Optional;
import org.morphogen.client.lookup.PartyHead;
import org.morphogen.failure.MorphogenException;

/**
 * Warns of a party that shows new blocks later than the other. By doing so to one client, a party gives it a
 * {@code latest} block of its own, and can then recognise the fees of its transactions.
 */
public final class LagWatch {
    /** Less than a slot, so that a party which is always one block behind is noticed. */
    private static final long MAX_DELAY_MILLIS = 8000;

    private static final long SHOWN_MILLIS = 600_000;

    private final Parties parties;
    private Optional<Awaited> awaited = Optional.empty();
    private volatile Optional<Lag> last = Optional.empty();

    /** A block that only one party has shown. */
    private record Awaited(long number, long since) {}

    private record Lag(int party, long at) {}

    public LagWatch(Parties parties) {
        this.parties = parties;
    }

    /** Compares the parties' heads. One thread calls this periodically. */
    public void check(long nowMillis) {
        List<PartyHead> heads;
        try {
            heads = parties.heads();
        } catch (MorphogenException e) {
            // The poll of the chain head reports this.
            return;
        }
        long zero = heads.getFirst().epoch().block().number();
        long one = heads.getLast().epoch().block().number();
        if (zero == one) {
            awaited = Optional.empty();
        } else if (awaited.isEmpty() || Math.min(zero, one) >= awaited.get().number()) {
            awaited = Optional.of(new Awaited(Math.max(zero, one), nowMillis));
        } else if (nowMillis >= awaited.get().since() + MAX_DELAY_MILLIS) {
            last = Optional.of(new Lag(zero < one ? 0 : 1, nowMillis));
        }
    }

    /** Returns a warning for the user if a party has lagged recently. Thread-safe. */
    public Optional<String> warning(long nowMillis) {
        return last.filter(lag -> nowMillis < lag.at() + SHOWN_MILLIS)
                .map(lag -> "Party " + lag.party() + " shows new blocks at least " + MAX_DELAY_MILLIS / 1000
                        + " s later than the other. If it does so only to you, it can recognise your transactions by"
                        + " their fees. Send later, or inform both operators.");
    }
}
