package org.morphogen.node.epoch;

import java.util.Optional;
import java.util.OptionalLong;
import org.morphogen.settings.ByteSize;

/**
 * Limits for the memory and disk space that the epochs of a generation take.
 *
 * @param windowEpochs number of epochs that can be queried, head included; at least 1
 * @param memory heap for deltas, shared by the node's generations; the window gets shorter to stay within it
 * @param logBytes growth of the delta log within which every chunk is written again; if empty, it follows from the
 *     bytes held
 * @param written counts what the node's generations write
 * @param watch called after each step of changing epochs and chunks, so that tests can simulate a crash there
 */
public record EpochSettings(
        int windowEpochs, DeltaMemory memory, OptionalLong logBytes, WrittenBytes written, CrashPointListener watch) {
    private static final int MAX_EPOCHS = 65_536;

    public EpochSettings {
        if (windowEpochs < 1 || windowEpochs > MAX_EPOCHS) {
            throw new IllegalArgumentException("windowEpochs: must be 1 to " + MAX_EPOCHS);
        }
        if (logBytes.orElse(1) < 1) {
            throw new IllegalArgumentException("deltaLog: must be positive");
        }
    }

    /** Creates settings with fixed limits for each generation. */
    public EpochSettings(int windowEpochs, long windowBytes, long logBytes, CrashPointListener watch) {
        this(
                windowEpochs,
                DeltaMemory.perGeneration(windowBytes),
                OptionalLong.of(logBytes),
                new WrittenBytes(),
                watch);
    }

    /** Returns the limits of one node. Absent ones follow from this JVM's heap and from the bytes held. */
    public static EpochSettings of(int windowEpochs, Optional<ByteSize> windowMemory, Optional<ByteSize> deltaLog) {
        return new EpochSettings(
                windowEpochs,
                windowMemory
                        .map(size -> DeltaMemory.perGeneration(size.bytes()))
                        .orElseGet(() -> DeltaMemory.ofHeap(Runtime.getRuntime().maxMemory())),
                deltaLog.stream().mapToLong(ByteSize::bytes).findFirst(),
                new WrittenBytes(),
                CrashPointListener.NONE);
    }

    /** Returns the default limits. */
    public static EpochSettings standard() {
        return of(128, Optional.empty(), Optional.empty());
    }
}
