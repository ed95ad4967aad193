package org.morphogen.node.engine;

/**
 * The scan engine in Java with the Vector API. Create it only where the JVM has module jdk.incubator.vector, without
 * which this class cannot be loaded.
 */
public final class VectorEngine implements HostEngine {
    private final int vectorBytes;
    private final boolean lookups;

    /** Creates a scan engine with vectors of the width that the JVM prefers on this machine. */
    public VectorEngine() {
        this(VectorHardware.detect().vectorBytes());
    }

    /**
     * Creates a scan engine with vectors of {@code vectorBytes} bytes. It scans eight keys at a time with lookup tables
     * if the width is 64 and the machine looks up 64 bytes in one instruction.
     *
     * @param vectorBytes 64, 32 or 16, no more than the machine has
     */
    public VectorEngine(int vectorBytes) {
        this(vectorBytes, vectorBytes == 64 && VectorHardware.detect().bytePermute());
    }

    VectorEngine(int vectorBytes, boolean lookups) {
        this.vectorBytes = vectorBytes;
        this.lookups = lookups;
    }

    @Override
    public String name() {
        return "vector";
    }

    @Override
    public ScanKernel newKernel() {
        return new VectorKernel(SingleKeyScan.of(vectorBytes), lookups);
    }

    /** Returns the vectors' width and whether the engine uses lookup tables, for tests and logs. */
    @Override
    public String toString() {
        return "vector, " + vectorBytes + " bytes" + (lookups ? " with lookups" : "");
    }
}
