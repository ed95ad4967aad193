package org.morphogen.server.grpc;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts, for the metrics, the connections, calls and requests that this process refused or evicted in order to
 * protect other callers. Thread-safe.
 */
public final class RefusalCounters {
    /** What was refused, and why. */
    public enum Refusal {
        /** A connection was closed, since too many are open. */
        CONNECTION,
        /** A call was refused or ended, since too many are open. */
        CALL,
        /** A call was ended: too many bytes waited for the client to read or complete them. */
        BYTES,
        /** A call was ended: the client took too long to read an answer or to complete a message. */
        TIME,
        /** A message was too long or did not parse. */
        MESSAGE,
        /** A query or a plain read was refused, since too many are in progress. */
        QUERY,
        /** A snapshot file was refused, since too many are being sent. */
        FILE,
        /** A query was refused, since its caller has exceeded the rate that the operator allows. */
        RATE,
        /** A connection from a trusted proxy was closed, since it did not begin with a header of the PROXY protocol. */
        PROXY_HEADER
    }

    private static final Map<Refusal, LongAdder> COUNTS = new ConcurrentHashMap<>();

    private RefusalCounters() {}

    public static void count(Refusal refusal) {
        counter(refusal).increment();
    }

    /** Returns the number of refusals of this kind since the process started. */
    public static long total(Refusal refusal) {
        return counter(refusal).sum();
    }

    private static LongAdder counter(Refusal refusal) {
        return COUNTS.computeIfAbsent(refusal, ignored -> new LongAdder());
    }
}
