package org.morphogen.party.settings;

import com.google.common.base.Suppliers;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.morphogen.failure.FailureReason;
import org.morphogen.node.EngineChoice;
import org.morphogen.node.GpuRoom;
import org.morphogen.settings.ByteSize;

/** Decides whether a party keeps its rows on GPUs or in main memory. docs/operating/gpus.md has the rules. */
public final class EnginePlanner {
    private final EngineChoice asked;
    private final OptionalLong nodeMemory;
    private final PartyRecord last;
    private final Capacity host;
    private final Supplier<GpuRoom> gpus;

    /** What the party may use, and why, in sentences for its operator. */
    public record Plan(Capacity capacity, String reason) {}

    /**
     * Creates a planner that looks at the GPUs at most once, and only if it may use them.
     *
     * @param nodeMemory the node's setting {@code memory}, if the operator has set it
     * @param host the party's capacity without GPUs
     */
    public EnginePlanner(
            EngineChoice asked, OptionalLong nodeMemory, PartyRecord last, Capacity host, Supplier<GpuRoom> gpus) {
        this.asked = asked;
        this.nodeMemory = nodeMemory;
        this.last = last;
        this.host = host;
        this.gpus = Suppliers.memoize(gpus::get);
    }

    /** Plans for a snapshot of this size. Fails with SETTINGS_INVALID if the party must use GPUs, and cannot. */
    public Plan plan(long rows) {
        if (!last.published() && rows * Capacity.GROWTH > nodeMemory.orElse(Long.MAX_VALUE)) {
            throw FailureReason.SETTINGS_INVALID
                    .because("--set node.memory: too small for a snapshot of about " + text(rows) + " and its growth.")
                    .advising("Raise it, or leave it out.");
        }
        if (asked != EngineChoice.AUTO) {
            String reason = "because node.engine is " + asked.label() + ".";
            return asked == EngineChoice.CUDA ? onGpus(reason) : onCpu(reason);
        }
        if (last.published() && last.gpuBytes() != PartyRecord.NO_ENGINE) {
            return last.gpuBytes() > 0 ? onGpus("as before.") : onCpu("as before.");
        }
        GpuRoom room = gpus.get();
        if (!room.lack().isEmpty()) {
            return onCpu("because it found no usable GPU. If this machine has one: " + room.lack()
                    + " Then start it with --set node.engine=cuda.");
        }
        if (last.published()) {
            // The stored record names no engine, so the party keeps the one that its node has been choosing.
            return room.bytes() >= nodeMemory.orElse((last.memoryBytes() > 0 ? last.capacity() : host).rowBytes())
                    ? onGpus("because all of its node's memory fits there.")
                    : onCpu(
                            "because its node has more memory than the GPUs. To move it there, use --set node.engine=cuda.");
        }
        if (nodeMemory.orElse(0) > room.safeBytes()) {
            return onCpu("because node.memory exceeds the GPUs' " + text(room.safeBytes()) + ".");
        }
        long needed = (long) Math.ceil(rows * Capacity.GROWTH);
        return needed <= room.safeBytes()
                ? onGpus("because the state and its growth fit there.")
                : onCpu("because it needs " + text(needed) + " for rows, and the GPUs have room for "
                        + text(room.safeBytes()) + ".");
    }

    private Plan onCpu(String reason) {
        return new Plan(host, "The party scans on the CPU, " + reason);
    }

    private Plan onGpus(String reason) {
        GpuRoom room = gpus.get();
        if (!room.lack().isEmpty()) {
            throw FailureReason.SETTINGS_INVALID
                    .because("The party's engine is cuda, but " + room.lack())
                    .advising("See docs/operating/gpus.md. To scan in main memory, use --set node.engine=cpu.");
        }
        long bytes = nodeMemory.orElse(room.safeBytes());
        if (bytes > room.bytes()) {
            throw FailureReason.SETTINGS_INVALID
                    .because("--set node.memory: the GPUs have room for only " + text(room.safeBytes()) + ".")
                    .advising("Omit it to use the available GPU memory.");
        }
        Capacity capacity = new Capacity(host.memoryBytes(), bytes, host.diskBytes());
        return new Plan(
                capacity,
                "The party scans on " + (room.gpus() == 1 ? "the GPU" : room.gpus() + " GPUs") + ", " + reason
                        + " It has " + text(nodeMemory.orElse(capacity.rowBytes())) + " for rows"
                        + (nodeMemory.isPresent() ? ", as set by node.memory." : "."));
    }

    private static String text(long bytes) {
        return new ByteSize(bytes).display();
    }
}
