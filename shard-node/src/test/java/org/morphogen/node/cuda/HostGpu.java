package org.morphogen.node.cuda;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/**
 * A CUDA driver that interprets PTX on the processor, with controls for tests. It has devices only between {@link #with}
 * and {@link #close}. A process has a single such driver, so only one test at a time can use it.
 *
 * <pre>{@code
 * try (HostGpu gpus = HostGpu.with(1, 64 << 20)) { ... }
 * }</pre>
 */
public final class HostGpu implements AutoCloseable {
    private static final String LIBRARY = "host/libcuda.so.1";
    private static final Linker LINKER = Linker.nativeLinker();
    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG;
    private static final MemoryLayout TEXT = ValueLayout.ADDRESS;

    private HostGpu() {}

    /**
     * Creates {@code devices} devices with {@code bytesEach} bytes of memory and compute capability 9.0. Skips the test
     * where the build could not make the driver.
     */
    public static HostGpu with(int devices, long bytesEach) {
        Assumptions.assumeTrue(
                isThere(), "the build found no C++ compiler, so there is no CUDA driver for the processor");
        HostGpu gpus = new HostGpu();
        call("reset", FunctionDescriptor.ofVoid());
        call("devices", FunctionDescriptor.ofVoid(INT, LONG), devices, bytesEach);
        return gpus;
    }

    /** Whether the build made the driver. */
    static boolean isThere() {
        return HostGpu.class.getResource(LIBRARY) != null;
    }

    public void setComputeCapability(int device, int major, int minor) {
        call("compute_capability", FunctionDescriptor.ofVoid(INT, INT, INT), device, major, minor);
    }

    public void setMultiprocessors(int device, int count) {
        call("multiprocessors", FunctionDescriptor.ofVoid(INT, INT), device, count);
    }

    /** Sets the driver's version, e.g. 13000 for CUDA 13.0, which is the default. */
    public void setDriverVersion(int version) {
        call("driver_version", FunctionDescriptor.ofVoid(INT), version);
    }

    /**
     * Makes one call fail without doing anything.
     *
     * @param function CUDA's name of the function, e.g. cuMemAlloc, or "execute" for the work of a stream: copying,
     *     zeroing, a kernel
     * @param nth which call fails, counted from now on; 1 is the next
     * @param result the call's result, a CUresult
     */
    public void fail(String function, int nth, int result) {
        try (Arena arena = Arena.ofConfined()) {
            call("fail", FunctionDescriptor.ofVoid(TEXT, INT, INT), arena.allocateFrom(function), nth, result);
        }
    }

    /** Makes every call that uses the device fail with {@code result} from now on. */
    public void lose(int device, int result) {
        call("lose", FunctionDescriptor.ofVoid(INT, INT), device, result);
    }

    /** Sets whether kernels compute anything. If not, they succeed without doing anything. */
    public void compute(boolean now) {
        call("compute", FunctionDescriptor.ofVoid(INT), now ? 1 : 0);
    }

    /** Stops streams from starting new work until {@link #resume}. */
    public void pause() {
        call("pause", FunctionDescriptor.ofVoid(INT), 1);
    }

    public void resume() {
        call("pause", FunctionDescriptor.ofVoid(INT), 0);
    }

    /**
     * Returns a count. Existing now: device-memory (allocations), device-bytes, pinned-memory, streams, events,
     * modules, contexts. Since this object was created: leaks (what contexts still had when they were released),
     * launches, "launches KERNEL", bytes-to-device, bytes-to-host, bytes-on-device.
     */
    public long count(String what) {
        try (Arena arena = Arena.ofConfined()) {
            long count = (long) call("count", FunctionDescriptor.of(LONG, TEXT), arena.allocateFrom(what));
            if (count < 0) {
                throw new IllegalArgumentException("the driver does not count " + what);
            }
            return count;
        }
    }

    /**
     * Returns the work that streams got since the last call, in order, one line each: copies and zeroings with their
     * bytes, kernels with grid, block and shared memory. The first call returns nothing and starts the recording.
     */
    @SuppressWarnings("restricted")
    public List<String> journal() {
        MemorySegment text = (MemorySegment) call("journal", FunctionDescriptor.of(TEXT));
        return text.reinterpret(Long.MAX_VALUE).getString(0).lines().toList();
    }

    /**
     * Returns what the driver found wrong since the last call, or an empty text. The text has more details than a
     * result.
     */
    @SuppressWarnings("restricted")
    public String problem() {
        MemorySegment text = (MemorySegment) call("complaint", FunctionDescriptor.of(TEXT));
        return text.reinterpret(Long.MAX_VALUE).getString(0);
    }

    /** Fails if memory, streams, events, modules or contexts are left, or were left when a context was released. */
    public void assertNothingIsLeft() {
        for (String what :
                new String[] {"device-memory", "pinned-memory", "streams", "events", "modules", "contexts", "leaks"}) {
            if (count(what) != 0) {
                throw new AssertionError(what + ": " + count(what) + " left");
            }
        }
        String problem = problem();
        if (!problem.isEmpty()) {
            throw new AssertionError("the driver complains: " + problem);
        }
    }

    /** Waits for the streams, and then resets the driver. */
    @Override
    public void close() {
        call("reset", FunctionDescriptor.ofVoid());
    }

    @SuppressWarnings("restricted")
    private static Object call(String name, FunctionDescriptor signature, Object... arguments) {
        MethodHandle function =
                LINKER.downcallHandle(Library.SYMBOLS.findOrThrow("morphogen_host_gpu_" + name), signature);
        try {
            return function.invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException(name, e);
        }
    }

    /** Loads the library once, before JCuda looks for one of the same name, so that JCuda uses this one. */
    private static final class Library {
        @SuppressWarnings("restricted")
        static final SymbolLookup SYMBOLS = SymbolLookup.libraryLookup(file(), Arena.global());

        private static Path file() {
            URL library = HostGpu.class.getResource(LIBRARY);
            if (library == null) {
                throw new IllegalStateException("not built");
            }
            try {
                return Path.of(library.toURI());
            } catch (URISyntaxException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
