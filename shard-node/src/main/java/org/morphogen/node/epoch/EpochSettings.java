package org.morphogen.node.epoch;

/**
 * Limits for the memory and disk space that the epochs of a generation take.
 *
 * @param windowEpochs number of epochs that can be queried, head included; at least 1
 * @param windowBytes maximum size of the window's deltas in memory; the window gets shorter to stay below
 * @param logBytes size of deltas on disk beyond which the chunks are written to disk again, so that older deltas can be
 *     deleted
 * @param watch called after each step of changing epochs and chunks, so that tests can simulate a crash there
 */
public record EpochSettings(int windowEpochs, long windowBytes, long logBytes, CrashPointListener watch) {
    private static final int MAX_EPOCHS = 65_536;

    public EpochSettings {
        if (windowEpochs < 1 || windowEpochs > MAX_EPOCHS) {
            throw new IllegalArgumentException("windowEpochs: 1 to " + MAX_EPOCHS);
        }
        if (windowBytes < 1 || logBytes < 1) {
            throw new IllegalArgumentException("windowMemory and deltaLog: more than nothing");
        }
    }

    /** Returns the default limits. */
    public static EpochSettings standard() {
        return new EpochSettings(128, 320L << 20, 256L << 20, CrashPointListener.NONE);
    }
}
