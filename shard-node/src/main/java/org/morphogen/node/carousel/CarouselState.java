package org.morphogen.node.carousel;

/**
 * Counts of the queries and segments that the node scans and has scanned. They do not reveal what was queried.
 *
 * @param queries number of queries that are being scanned, or wait for it
 * @param keys number of keys of these queries
 * @param segmentsScanned segments scanned since the start; a segment shared by several queries counts once
 * @param bytesScanned size of the segments scanned since the start
 * @param keyBytesScanned the same, each segment times the keys that it was scanned with
 * @param keyBytesAnswered the part of that which went into completed queries
 * @param busySeconds time that a scanning thread has spent on segments, on average
 * @param passKeys keys with which a segment takes twice as long as a bare scan
 * @param completed queries that were scanned to the end
 * @param cancelled queries that ended early because their clients no longer waited, or were evicted
 * @param expired queries that ended early because their deadline passed
 * @param failed queries that ended early because of a defect or because the node stopped
 * @param lastQueryNanos duration of the query that completed last; 0 before the first
 */
public record CarouselState(
        int queries,
        int keys,
        long segmentsScanned,
        long bytesScanned,
        double keyBytesScanned,
        double keyBytesAnswered,
        double busySeconds,
        int passKeys,
        long completed,
        long cancelled,
        long expired,
        long failed,
        long lastQueryNanos) {}
