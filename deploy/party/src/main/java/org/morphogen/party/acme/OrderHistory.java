package org.morphogen.party.acme;

import com.google.common.collect.Comparators;
import java.net.URL;
import java.time.Duration;
import java.time.Instant;
import org.morphogen.transport.Backoff;

/**
 * What has been ordered. It is stored as JSON, so that a process that is restarted in a loop keeps to the authority's
 * rate limits.
 *
 * @param obtainedMillis when the last certificate came
 * @param orders the number of orders since then
 * @param pause when no order may be placed
 * @param failure why the last order failed, with the remedy
 * @param finalized the URL of an order whose certificate may be issued but is not stored; else empty
 */
record OrderHistory(long obtainedMillis, int orders, Pause pause, String failure, String finalized) {
    static final OrderHistory NONE = obtained(Instant.EPOCH);
    static final Duration MAX_PAUSE = Duration.ofHours(4);

    /** An operator who corrects a mistake need not wait. Let's Encrypt allows five failed validations an hour. */
    private static final int IMMEDIATE_RETRIES = 2;

    private static final Backoff BACKOFF = new Backoff(Duration.ofMinutes(15), MAX_PAUSE);

    static OrderHistory obtained(Instant now) {
        return new OrderHistory(now.toEpochMilli(), 0, Pause.NONE, "", "");
    }

    /** Counts an order as failed before it is placed, since the process may not live to see its end. */
    OrderHistory ordering(Instant now, Duration maxPause) {
        Duration length = orders < IMMEDIATE_RETRIES
                ? Duration.ZERO
                : Comparators.min(BACKOFF.after(orders + 1 - IMMEDIATE_RETRIES), maxPause);
        return new OrderHistory(
                obtainedMillis, orders + 1, Pause.of(now, length), "The last order was interrupted.", "");
    }

    OrderHistory finalizing(URL order) {
        return new OrderHistory(obtainedMillis, orders, pause, failure, order.toString());
    }

    OrderHistory failed(String why, Instant now, Duration retryAfter) {
        Pause longer = pause.covers(now.plus(retryAfter)) ? pause : Pause.of(now, retryAfter);
        return new OrderHistory(obtainedMillis, orders, longer, why, finalized);
    }
}
