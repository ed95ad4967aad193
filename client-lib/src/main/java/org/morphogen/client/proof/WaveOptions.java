package org.morphogen.client.proof;

/**
 * How a {@link Wave} is sent.
 *
 * @param onBranchKeysSent runs as the last message of the first round trip leaves, a moment that the parties see anyway. Most
 *     of the wave's upload is then on its way, so another wave may follow. It must return at once
 * @param isCover whether the caller's later waves leave whatever this one finds. The wave then takes fewer folds, with which
 *     a leaf is more often left for the next wave
 */
public record WaveOptions(Runnable onBranchKeysSent, boolean isCover) {
    public static final WaveOptions DEFAULT = new WaveOptions(() -> {}, false);
    public static final WaveOptions COVER = new WaveOptions(() -> {}, true);
}
