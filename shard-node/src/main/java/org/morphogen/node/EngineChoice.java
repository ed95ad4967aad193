package org.morphogen.node;

import org.morphogen.failure.FailureReason;
import org.morphogen.node.cuda.CudaEngine;
import org.morphogen.node.engine.EngineAvailability;
import org.morphogen.node.engine.NativeEngine;
import org.morphogen.node.engine.ScalarEngine;
import org.morphogen.node.engine.ScanEngine;
import org.morphogen.node.engine.VectorEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The scan engine that the node's settings ask for. */
public enum EngineChoice {
    /** The fastest engine that this machine can run. */
    AUTO,
    /** The engine in Java that uses the JDK's Vector API. */
    VECTOR,
    /** The engine in plain Java. */
    SCALAR,
    /** The engine in C. */
    NATIVE,
    /** The engine for NVIDIA GPUs, which keeps the chunks in their memory. */
    CUDA,
    /** The fastest engine that keeps the chunks in main memory. */
    CPU;

    private static final Logger LOG = LoggerFactory.getLogger(EngineChoice.class);
    private static final String VECTOR_MODULE = "jdk.incubator.vector";

    /**
     * Opens the scan engine and logs its name; the caller closes it. Fails with SETTINGS_INVALID if the requested
     * engine cannot run on this machine.
     *
     * @param memoryBytes memory that chunks may take
     */
    public ScanEngine open(long memoryBytes) {
        ScanEngine engine = required(find(memoryBytes));
        LOG.info("engine: {}", engine.name());
        return engine;
    }

    /**
     * Opens the scan engine, or returns why it cannot run on this machine with that much memory for chunks. AUTO and CPU
     * always return an engine.
     */
    public EngineAvailability find(long memoryBytes) {
        return switch (this) {
            case AUTO -> new EngineAvailability.Available(first(memoryBytes, CUDA, NATIVE, VECTOR));
            case CPU -> new EngineAvailability.Available(first(memoryBytes, NATIVE, VECTOR));
            case VECTOR -> findVector();
            case SCALAR -> new EngineAvailability.Available(new ScalarEngine());
            case NATIVE -> NativeEngine.find();
            case CUDA -> CudaEngine.find(memoryBytes);
        };
    }

    private static ScanEngine first(long memoryBytes, EngineChoice... choices) {
        for (EngineChoice choice : choices) {
            switch (choice.find(memoryBytes)) {
                case EngineAvailability.Available runs -> {
                    return runs.engine();
                }
                case EngineAvailability.Unavailable lacks ->
                    LOG.info("engine {} is unavailable: {}", choice.label(), lacks.reason());
            }
        }
        LOG.warn("engine: scalar, many times slower than vector; for vector add --add-modules {}.", VECTOR_MODULE);
        return new ScalarEngine();
    }

    /** Looks for the JVM's Vector API module first, since the engine's classes cannot be loaded without it. */
    private static EngineAvailability findVector() {
        return ModuleLayer.boot().findModule(VECTOR_MODULE).isPresent()
                ? new EngineAvailability.Available(new VectorEngine())
                : new EngineAvailability.Unavailable("the JVM runs without module " + VECTOR_MODULE
                        + "; start it with --add-modules " + VECTOR_MODULE + ".");
    }

    private ScanEngine required(EngineAvailability finding) {
        return switch (finding) {
            case EngineAvailability.Available runs -> runs.engine();
            case EngineAvailability.Unavailable lacks -> throw FailureReason.SETTINGS_INVALID.because(refusal(lacks));
        };
    }

    /** Returns what a node says that was asked for this engine, and cannot run it. */
    public String refusal(EngineAvailability.Unavailable lacks) {
        return "engine: " + label() + " cannot run here: " + lacks.reason() + " Or set engine: auto.";
    }

    /** Returns the name in settings files. */
    public String label() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }
}
