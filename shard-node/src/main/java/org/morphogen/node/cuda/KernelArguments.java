package org.morphogen.node.cuda;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Writes the struct that a GPU kernel takes as its parameter, field by field. Reused for every start of a kernel; not
 * thread-safe.
 */
public final class KernelArguments {
    private static final int BYTES = 128;
    private static final ValueLayout.OfLong ADDRESS = ValueLayout.JAVA_LONG.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfInt NUMBER = ValueLayout.JAVA_INT.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final MemorySegment bytes = Arena.ofAuto().allocate(BYTES, Long.BYTES);
    private int at;

    /** Starts a new struct of kernel parameters. */
    public KernelArguments begin() {
        at = 0;
        return this;
    }

    /** Appends an address or a 64-bit number to the kernel's parameters. */
    public KernelArguments put(long value) {
        bytes.set(ADDRESS, at, value);
        at += Long.BYTES;
        return this;
    }

    /** Appends a 32-bit number to the kernel's parameters. */
    public KernelArguments put(int value) {
        bytes.set(NUMBER, at, value);
        at += Integer.BYTES;
        return this;
    }

    /** Returns the struct of kernel parameters, padded to whole longs as a C compiler does. */
    public MemorySegment bytes() {
        return bytes.asSlice(0, (at + Long.BYTES - 1) & -Long.BYTES);
    }
}
