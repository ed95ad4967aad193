package org.morphogen.bench.sizing;

/**
 * A server's speed, with all of its cores at work.
 *
 * @param bytesPerNano its memory bandwidth, which is also GB a second
 * @param keyBytesPerNano its arithmetic in full batches: bytes times keys
 */
public record SimulatedServer(double bytesPerNano, double keyBytesPerNano) {
    /** Two fast workers stand for any number of cores, since more would only make a simulation slower. */
    static final int WORKERS = 2;

    private static final double SEGMENT_NANOS = 2e6;

    /** Returns a segment's size, such that a worker reads it in about the time that a real core takes for a real one. */
    long segmentBytes() {
        return (long) (SEGMENT_NANOS * bytesPerNano / WORKERS);
    }

    /** Returns one worker's time for a segment. Reading and arithmetic overlap in part. */
    long nanos(long bytes, int keysPerRow) {
        return (long) (WORKERS * Math.hypot(bytes / bytesPerNano, bytes / keyBytesPerNano * keysPerRow));
    }
}
