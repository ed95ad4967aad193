package org.morphogen.client.proof;

import org.morphogen.failure.FailureReason;

/**
 * How many places a wave has. It is all that the parties see of it; dummy keys fill the places that are free.
 *
 * @param accounts 1 to 128; or 0 with slots and no codes, and then each slot's account must be {@link Wave#known known}
 * @param slots 0 to 256
 * @param codes 0 to 16; with any, the wave has a third round trip
 */
public record WaveShape(int accounts, int slots, int codes) {
    public WaveShape {
        int minAccounts = slots > 0 && codes == 0 ? 0 : 1;
        if (accounts < minAccounts || accounts > 128 || slots < 0 || slots > 256 || codes < 0 || codes > 16) {
            throw FailureReason.REQUEST_INVALID.because(
                    "shape: must have 1 to 128 accounts, at most 256 slots and at most 16 codes; or only slots.");
        }
    }
}
