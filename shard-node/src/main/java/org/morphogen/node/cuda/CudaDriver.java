package org.morphogen.node.cuda;

import static jcuda.driver.CUdevice_attribute.CU_DEVICE_ATTRIBUTE_COMPUTE_CAPABILITY_MAJOR;
import static jcuda.driver.CUdevice_attribute.CU_DEVICE_ATTRIBUTE_COMPUTE_CAPABILITY_MINOR;
import static jcuda.driver.CUdevice_attribute.CU_DEVICE_ATTRIBUTE_MAX_SHARED_MEMORY_PER_BLOCK_OPTIN;
import static jcuda.driver.CUdevice_attribute.CU_DEVICE_ATTRIBUTE_MAX_SHARED_MEMORY_PER_MULTIPROCESSOR;
import static jcuda.driver.CUdevice_attribute.CU_DEVICE_ATTRIBUTE_MULTIPROCESSOR_COUNT;
import static jcuda.driver.CUfunction_attribute.CU_FUNC_ATTRIBUTE_MAX_DYNAMIC_SHARED_SIZE_BYTES;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import jcuda.LogLevel;
import jcuda.Pointer;
import jcuda.driver.CUcontext;
import jcuda.driver.CUdevice;
import jcuda.driver.CUdeviceptr;
import jcuda.driver.CUevent;
import jcuda.driver.CUevent_flags;
import jcuda.driver.CUfunction;
import jcuda.driver.CUjit_option;
import jcuda.driver.CUmodule;
import jcuda.driver.CUresult;
import jcuda.driver.CUstream;
import jcuda.driver.CUstream_flags;
import jcuda.driver.JCudaDriver;

/**
 * An open GPU with the program that runs on it, a module of kernels. This is the only class that calls JCuda. Memory
 * addresses are the driver's own; the numbers of streams and events are valid only for the object that returned them.
 *
 * <p>Thread-safe, except that no method may be called during or after {@link #close}. A method that takes a stream only
 * queues its work: the GPU does the work in the stream's order, and the memory that the work uses, pinned memory
 * included, must stay valid until then. Closing frees everything that was not freed.
 *
 * <p>Failures are thrown as {@link CudaFailure}. Queued work that fails makes a later call fail, most often
 * {@link #await}.
 */
public final class CudaDriver implements AutoCloseable {
    /**
     * The oldest NVIDIA driver that works, that of CUDA 13.0: older ones do not know PTX 9.0, the language version of
     * the compiled kernels.
     */
    private static final int OLDEST_DRIVER = 13_000;

    /** The oldest compute capability of a GPU that works, 8.0: older GPUs lack instructions that the kernels use. */
    private static final int OLDEST_MAJOR = 8;

    private static final int JIT_LOG_BYTES = 8 << 10;

    private final CUdevice device;
    private final CUcontext context;
    private final CUmodule module = new CUmodule();
    private final Map<String, Kernel> kernels = new ConcurrentHashMap<>();
    private final HandleTable<CUstream> streams = new HandleTable<>("stream");
    private final HandleTable<CUevent> events = new HandleTable<>("event");
    private final ThreadLocal<LaunchParameters> parametersOfThread = ThreadLocal.withInitial(LaunchParameters::new);
    private volatile Optional<CudaFailure> fatal = Optional.empty();
    private volatile boolean closed;

    private CudaDriver(CUdevice device, CUcontext context) {
        this.device = device;
        this.context = context;
    }

    /** Finds the GPUs that the kernels can run on. Never fails; takes some tenths of a second for each GPU. */
    public static GpuAvailability find() {
        return whyUnavailable()
                .<GpuAvailability>map(GpuAvailability.Unavailable::new)
                .orElseGet(CudaDriver::findAll);
    }

    /**
     * Opens a GPU.
     *
     * @param index the driver's number of the GPU, as in {@link GpuProperties#index}
     * @param ptx the kernels as PTX text, which the driver compiles for this GPU
     * @throws CudaFailure if there is no such GPU or it rejects the kernels
     */
    public static CudaDriver open(int index, byte[] ptx) {
        whyUnavailable().ifPresent(reason -> {
            throw new IllegalStateException(reason);
        });
        CUdevice device = device(index);
        CUcontext context = new CUcontext();
        checked(JCudaDriver.cuDevicePrimaryCtxRetain(context, device), "cuDevicePrimaryCtxRetain");
        CudaDriver driver = new CudaDriver(device, context);
        try {
            driver.load(ptx);
        } catch (RuntimeException e) {
            release(device, e);
            throw e;
        }
        return driver;
    }

    /** Returns how many bytes of GPU memory no process uses now. */
    public long freeBytes() {
        enter();
        long[] free = new long[1];
        check(JCudaDriver.cuMemGetInfo(free, new long[1]), "cuMemGetInfo");
        return free[0];
    }

    /** Allocates GPU memory of more than 0 bytes, aligned to 256 bytes. Its content is undefined. */
    public long allocate(long bytes) {
        enter();
        Device memory = new Device(0);
        check(JCudaDriver.cuMemAlloc(memory, bytes), "cuMemAlloc");
        return memory.address();
    }

    /** Frees GPU memory that {@link #allocate} returned. Waits until the GPU has finished all work queued so far. */
    public void free(long address) {
        enter();
        check(JCudaDriver.cuMemFree(new Device(address)), "cuMemFree");
    }

    /** Allocates pinned host memory of more than 0 bytes, which every GPU can copy from and to. */
    @SuppressWarnings("restricted")
    public MemorySegment allocatePinned(long bytes) {
        enter();
        Host memory = new Host(0);
        check(JCudaDriver.cuMemHostAlloc(memory, bytes, JCudaDriver.CU_MEMHOSTALLOC_PORTABLE), "cuMemHostAlloc");
        return MemorySegment.ofAddress(memory.address()).reinterpret(bytes);
    }

    /**
     * Frees pinned host memory that {@link #allocatePinned} returned. Nothing may use the memory any more, running
     * copies included.
     */
    public void freePinned(MemorySegment pinned) {
        enter();
        check(JCudaDriver.cuMemFreeHost(host(pinned)), "cuMemFreeHost");
    }

    /** Opens a stream: a queue of GPU work that is independent of all others. */
    public long newStream() {
        return newStream(0);
    }

    /** Opens a stream with high priority: as soon as the GPU has room, its work starts before that of other streams. */
    public long newUrgentStream() {
        enter();
        int[] greatest = new int[1];
        check(JCudaDriver.cuCtxGetStreamPriorityRange(new int[1], greatest), "cuCtxGetStreamPriorityRange");
        return newStream(greatest[0]);
    }

    private long newStream(int priority) {
        CUstream stream = new CUstream();
        enter();
        check(
                JCudaDriver.cuStreamCreateWithPriority(stream, CUstream_flags.CU_STREAM_NON_BLOCKING, priority),
                "cuStreamCreateWithPriority");
        return streams.add(stream);
    }

    /** Closes a stream. The GPU still does the work that the stream already has. */
    public void closeStream(long stream) {
        CUstream closed = streams.remove(stream);
        enter();
        check(JCudaDriver.cuStreamDestroy(closed), "cuStreamDestroy");
    }

    /** Waits until the GPU has finished all work queued in the stream so far. Fails if any of it failed. */
    public void await(long stream) {
        enter();
        check(JCudaDriver.cuStreamSynchronize(streams.get(stream)), "cuStreamSynchronize");
    }

    /** Queues a copy of all of {@code pinned}, which is pinned host memory, to GPU memory. */
    public void copyToDevice(long to, MemorySegment pinned, long stream) {
        enter();
        check(
                JCudaDriver.cuMemcpyHtoDAsync(new Device(to), host(pinned), pinned.byteSize(), streams.get(stream)),
                "cuMemcpyHtoDAsync");
    }

    /** Queues a copy from GPU memory that fills all of {@code pinned}, which is pinned host memory. */
    public void copyToHost(MemorySegment pinned, long from, long stream) {
        enter();
        check(
                JCudaDriver.cuMemcpyDtoHAsync(host(pinned), new Device(from), pinned.byteSize(), streams.get(stream)),
                "cuMemcpyDtoHAsync");
    }

    /** Queues a copy within the GPU's memory, between ranges that do not overlap. */
    public void copyOnDevice(long to, long from, long bytes, long stream) {
        enter();
        check(
                JCudaDriver.cuMemcpyDtoDAsync(new Device(to), new Device(from), bytes, streams.get(stream)),
                "cuMemcpyDtoDAsync");
    }

    public void zero(long address, long bytes, long stream) {
        enter();
        check(
                JCudaDriver.cuMemsetD8Async(new Device(address), (byte) 0, bytes, streams.get(stream)),
                "cuMemsetD8Async");
    }

    /**
     * Queues the start of a kernel, a function on the GPU that takes one struct by value.
     *
     * @param gridX number of blocks, at least 1
     * @param gridY number of blocks, 1 to 65,535
     * @param threads threads of a block, at most 1,024
     * @param sharedBytes dynamic shared memory of a block
     * @param parameters the struct's bytes, at most {@value LaunchParameters#MAX_BYTES}; copied before this method
     *     returns
     */
    public void launch(
            String kernel, int gridX, int gridY, int threads, int sharedBytes, long stream, MemorySegment parameters) {
        CUfunction function = withSharedMemory(kernel, sharedBytes);
        CUstream queue = streams.get(stream);
        LaunchParameters struct = parametersOfThread.get();
        struct.set(parameters);
        enter();
        int result = JCudaDriver.cuLaunchKernel(
                function, gridX, gridY, 1, threads, 1, 1, sharedBytes, queue, null, struct.extra);
        if (result != CUresult.CUDA_SUCCESS) {
            throw failed(result, "cuLaunchKernel", "kernel " + kernel);
        }
    }

    /**
     * Creates a CUDA event, which marks a point in a stream's work. It can be recorded any number of times, in any
     * stream; only the last recording counts.
     */
    public long newEvent() {
        enter();
        CUevent event = new CUevent();
        check(JCudaDriver.cuEventCreate(event, CUevent_flags.CU_EVENT_DEFAULT), "cuEventCreate");
        return events.add(event);
    }

    /**
     * Records the CUDA event in a stream: the GPU reaches the event when it has done all work that the stream has so
     * far.
     */
    public void record(long event, long stream) {
        enter();
        check(JCudaDriver.cuEventRecord(events.get(event), streams.get(stream)), "cuEventRecord");
    }

    /**
     * Waits until the GPU reaches the point at which the CUDA event was last recorded. Returns at once if the event was
     * never recorded.
     */
    public void awaitEvent(long event) {
        enter();
        check(JCudaDriver.cuEventSynchronize(events.get(event)), "cuEventSynchronize");
    }

    /** Returns the milliseconds between two CUDA events that the GPU has both reached. */
    public float elapsedMillis(long begin, long end) {
        enter();
        float[] millis = new float[1];
        check(JCudaDriver.cuEventElapsedTime(millis, events.get(begin), events.get(end)), "cuEventElapsedTime");
        return millis[0];
    }

    public void closeEvent(long event) {
        CUevent closed = events.remove(event);
        enter();
        check(JCudaDriver.cuEventDestroy(closed), "cuEventDestroy");
    }

    /** Returns the first failure after which this process can no longer use the GPU; empty if there was none. */
    public Optional<CudaFailure> fatalFailure() {
        return fatal;
    }

    /** Closes the GPU and frees its memory. Ignores errors if the GPU has failed before. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        int entered = JCudaDriver.cuCtxSetCurrent(context);
        int unloaded = entered == CUresult.CUDA_SUCCESS ? JCudaDriver.cuModuleUnload(module) : entered;
        closed = true;
        int released = JCudaDriver.cuDevicePrimaryCtxRelease(device);
        if (fatal.isEmpty()) {
            check(unloaded, "cuModuleUnload");
            check(released, "cuDevicePrimaryCtxRelease");
        }
    }

    private static Optional<String> whyUnavailable() {
        return DriverLibrary.load(() -> {
            JCudaDriver.setLogLevel(LogLevel.LOG_QUIET);
            JCudaDriver.setExceptionsEnabled(false);
        });
    }

    private static GpuAvailability findAll() {
        try {
            int[] version = new int[1];
            checked(JCudaDriver.cuDriverGetVersion(version), "cuDriverGetVersion");
            if (version[0] < OLDEST_DRIVER) {
                return new GpuAvailability.Unavailable("the NVIDIA driver supports only CUDA " + version[0] / 1000 + "."
                        + version[0] % 1000 / 10 + "; install a driver for CUDA 13.0 or newer.");
            }
            int started = JCudaDriver.cuInit(0);
            if (started == CUresult.CUDA_ERROR_NO_DEVICE) {
                return new GpuAvailability.Unavailable(
                        "the NVIDIA driver finds no GPU; nvidia-smi lists the available GPUs.");
            }
            checked(started, "cuInit");
            return usable();
        } catch (CudaFailure e) {
            return new GpuAvailability.Unavailable(
                    "the NVIDIA driver failed to initialize (" + e.getMessage() + "); run nvidia-smi for details.");
        }
    }

    private static GpuAvailability usable() {
        int[] count = new int[1];
        checked(JCudaDriver.cuDeviceGetCount(count), "cuDeviceGetCount");
        List<GpuProperties> gpus = new ArrayList<>();
        List<String> leftOut = new ArrayList<>();
        for (int index = 0; index < count[0]; index++) {
            try {
                GpuProperties facts = facts(index);
                if (facts.computeMajor() >= OLDEST_MAJOR) {
                    gpus.add(facts);
                } else {
                    leftOut.add("GPU " + index + " (" + facts.name() + ") has compute capability "
                            + facts.computeMajor() + "." + facts.computeMinor() + "; 8.0 or higher is required.");
                }
            } catch (CudaFailure e) {
                leftOut.add("GPU " + index + " cannot be used: " + e.getMessage() + ".");
            }
        }
        if (gpus.isEmpty()) {
            return new GpuAvailability.Unavailable(
                    leftOut.isEmpty()
                            ? "the NVIDIA driver finds no GPU; nvidia-smi lists the available GPUs."
                            : String.join(" ", leftOut));
        }
        return new GpuAvailability.Available(gpus, leftOut);
    }

    private static GpuProperties facts(int index) {
        CUdevice device = device(index);
        byte[] name = new byte[256];
        checked(JCudaDriver.cuDeviceGetName(name, name.length, device), "cuDeviceGetName");
        long[] bytes = new long[1];
        checked(JCudaDriver.cuDeviceTotalMem(bytes, device), "cuDeviceTotalMem");
        return new GpuProperties(
                index,
                text(name),
                attribute(device, CU_DEVICE_ATTRIBUTE_COMPUTE_CAPABILITY_MAJOR),
                attribute(device, CU_DEVICE_ATTRIBUTE_COMPUTE_CAPABILITY_MINOR),
                attribute(device, CU_DEVICE_ATTRIBUTE_MULTIPROCESSOR_COUNT),
                attribute(device, CU_DEVICE_ATTRIBUTE_MAX_SHARED_MEMORY_PER_BLOCK_OPTIN),
                attribute(device, CU_DEVICE_ATTRIBUTE_MAX_SHARED_MEMORY_PER_MULTIPROCESSOR),
                bytes[0],
                freeBytes(device));
    }

    /** Reads how much of a GPU's memory is free. Opens a temporary context, since CUDA reports it only within one. */
    private static long freeBytes(CUdevice device) {
        CUcontext context = new CUcontext();
        checked(JCudaDriver.cuDevicePrimaryCtxRetain(context, device), "cuDevicePrimaryCtxRetain");
        try {
            checked(JCudaDriver.cuCtxSetCurrent(context), "cuCtxSetCurrent");
            long[] free = new long[1];
            checked(JCudaDriver.cuMemGetInfo(free, new long[1]), "cuMemGetInfo");
            return free[0];
        } finally {
            checked(JCudaDriver.cuCtxSetCurrent(new CUcontext()), "cuCtxSetCurrent");
            checked(JCudaDriver.cuDevicePrimaryCtxRelease(device), "cuDevicePrimaryCtxRelease");
        }
    }

    private static CUdevice device(int index) {
        CUdevice device = new CUdevice();
        checked(JCudaDriver.cuInit(0), "cuInit");
        checked(JCudaDriver.cuDeviceGet(device, index), "cuDeviceGet");
        return device;
    }

    private static int attribute(CUdevice device, int attribute) {
        int[] value = new int[1];
        checked(JCudaDriver.cuDeviceGetAttribute(value, attribute, device), "cuDeviceGetAttribute");
        return value[0];
    }

    private int attribute(CUfunction function, int attribute) {
        int[] value = new int[1];
        enter();
        check(JCudaDriver.cuFuncGetAttribute(value, attribute, function), "cuFuncGetAttribute");
        return value[0];
    }

    private static void release(CUdevice device, RuntimeException failure) {
        int released = JCudaDriver.cuDevicePrimaryCtxRelease(device);
        if (released != CUresult.CUDA_SUCCESS) {
            failure.addSuppressed(new CudaFailure(released, name(released), "cuDevicePrimaryCtxRelease", ""));
        }
    }

    /**
     * Makes this GPU the one that CUDA calls of the current operating system thread go to. Call nothing that may block
     * between this method and the CUDA call that needs it, since a virtual thread may continue on another operating
     * system thread.
     */
    private void enter() {
        if (closed) {
            throw new IllegalStateException("the GPU is closed");
        }
        check(JCudaDriver.cuCtxSetCurrent(context), "cuCtxSetCurrent");
    }

    private void load(byte[] ptx) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment text = arena.allocate(ptx.length + 1L);
            MemorySegment.copy(ptx, 0, text, ValueLayout.JAVA_BYTE, 0, ptx.length);
            MemorySegment log = arena.allocate(JIT_LOG_BYTES);
            MemorySegment values = arena.allocate(ValueLayout.JAVA_LONG, 2);
            values.setAtIndex(ValueLayout.JAVA_LONG, 0, log.address());
            values.setAtIndex(ValueLayout.JAVA_LONG, 1, JIT_LOG_BYTES);
            int[] options = {CUjit_option.CU_JIT_ERROR_LOG_BUFFER, CUjit_option.CU_JIT_ERROR_LOG_BUFFER_SIZE_BYTES};
            enter();
            int result = JCudaDriver.cuModuleLoadDataEx(module, host(text), options.length, options, host(values));
            if (result != CUresult.CUDA_SUCCESS) {
                byte[] jitLog = log.toArray(ValueLayout.JAVA_BYTE);
                throw failed(result, "cuModuleLoadDataEx", text(jitLog).strip().replaceAll("\\s*\\n\\s*", "; "));
            }
        }
    }

    /**
     * Returns the kernel, after allowing it {@code sharedBytes} of dynamic shared memory: the driver's default limit is
     * lower than the GPU's.
     */
    private CUfunction withSharedMemory(String name, int sharedBytes) {
        Kernel kernel = kernel(name);
        if (sharedBytes > kernel.allowedBytes) {
            synchronized (kernel) {
                if (sharedBytes > kernel.allowedBytes) {
                    enter();
                    check(
                            JCudaDriver.cuFuncSetAttribute(
                                    kernel.function, CU_FUNC_ATTRIBUTE_MAX_DYNAMIC_SHARED_SIZE_BYTES, sharedBytes),
                            "cuFuncSetAttribute");
                    kernel.allowedBytes = sharedBytes;
                }
            }
        }
        return kernel.function;
    }

    private Kernel kernel(String name) {
        Kernel known = kernels.get(name);
        return known != null ? known : kernels.computeIfAbsent(name, this::loadKernel);
    }

    private Kernel loadKernel(String name) {
        CUfunction function = new CUfunction();
        enter();
        int result = JCudaDriver.cuModuleGetFunction(function, module, name);
        if (result != CUresult.CUDA_SUCCESS) {
            throw failed(result, "cuModuleGetFunction", "kernel " + name);
        }
        return new Kernel(function, attribute(function, CU_FUNC_ATTRIBUTE_MAX_DYNAMIC_SHARED_SIZE_BYTES));
    }

    private void check(int result, String call) {
        if (result != CUresult.CUDA_SUCCESS) {
            throw failed(result, call, "");
        }
    }

    private CudaFailure failed(int result, String call, String detail) {
        CudaFailure failure = new CudaFailure(result, name(result), call, detail);
        if (failure.isFatal() && fatal.isEmpty()) {
            fatal = Optional.of(failure);
        }
        return failure;
    }

    private static void checked(int result, String call) {
        if (result != CUresult.CUDA_SUCCESS) {
            throw new CudaFailure(result, name(result), call, "");
        }
    }

    private static String name(int result) {
        String name = CUresult.stringFor(result);
        return name.startsWith("CUDA_") || name.startsWith("JCUDA_") ? name : "unknown to JCuda";
    }

    private static Host host(MemorySegment memory) {
        if (!memory.isNative()) {
            throw new IllegalArgumentException("GPU copies require pinned host memory");
        }
        return new Host(memory.address());
    }

    /** Decodes a C string, which ends at its first zero byte. */
    private static String text(byte[] characters) {
        int length = 0;
        while (length < characters.length && characters[length] != 0) {
            length++;
        }
        return new String(characters, 0, length, StandardCharsets.UTF_8);
    }

    private static final class Kernel {
        final CUfunction function;
        /** Dynamic shared memory that the driver allows the kernel; it only grows. */
        volatile int allowedBytes;

        Kernel(CUfunction function, int allowedBytes) {
            this.function = function;
            this.allowedBytes = allowedBytes;
        }
    }

    /** An address in GPU memory. JCuda's own class can neither be created from an address nor return one. */
    private static final class Device extends CUdeviceptr {
        private static final CUdeviceptr ZERO = new CUdeviceptr();

        Device(long address) {
            super(ZERO, address);
        }

        long address() {
            return getNativePointer() + getByteOffset();
        }
    }

    /** An address in host memory, in the form that JCuda takes. */
    private static final class Host extends Pointer {
        Host(long address) {
            super(address);
        }

        long address() {
            return getNativePointer() + getByteOffset();
        }
    }

    /**
     * One thread's buffer for a kernel's parameters, which are one struct. The driver finds the struct and its size
     * through five words behind it, and copies the struct.
     */
    private static final class LaunchParameters {
        static final int MAX_BYTES = 4096;
        private static final int SIZE_AT = MAX_BYTES;
        private static final int WORDS_AT = MAX_BYTES + 16;
        private static final int WORDS = 5;
        private static final int BUFFER_POINTER = 1;
        private static final int BUFFER_SIZE = 2;

        final Pointer extra;
        private final MemorySegment memory = Arena.ofAuto().allocate(WORDS_AT + WORDS * 8L, 16);

        LaunchParameters() {
            MemorySegment words = memory.asSlice(WORDS_AT);
            words.setAtIndex(ValueLayout.JAVA_LONG, 0, BUFFER_POINTER);
            words.setAtIndex(ValueLayout.JAVA_LONG, 1, memory.address());
            words.setAtIndex(ValueLayout.JAVA_LONG, 2, BUFFER_SIZE);
            words.setAtIndex(ValueLayout.JAVA_LONG, 3, memory.address() + SIZE_AT);
            extra = new Host(words.address());
        }

        void set(MemorySegment parameters) {
            long bytes = parameters.byteSize();
            if (bytes > MAX_BYTES) {
                throw new IllegalArgumentException("a kernel takes at most " + MAX_BYTES + " bytes of parameters");
            }
            MemorySegment.copy(parameters, 0, memory, 0, bytes);
            memory.set(ValueLayout.JAVA_LONG, SIZE_AT, bytes);
        }
    }
}
